//! The verdict on each kind of risk and each finding of `lint`: a served sample refuses the request that the guard was meant to
//! refuse, or there is a ground for serving it. The matches have no wildcard, so a new kind does not compile without a verdict.

mod samples;
mod site;

use postern_explain::lint::FindingKind;
use postern_translate::RiskKind;

use self::Verdict::{AdmitsNothing, Asked, GatewayApi, Refuses};

enum Verdict {
    /// The function serves a sample, and asserts what is refused and what still passes.
    Refuses(fn()),
    /// The user has asked for it explicitly, with this.
    Asked(&'static str),
    /// The Gateway API or Kubernetes requires it, with this rule.
    GatewayApi(&'static str),
    /// No request passes that a guard was meant to refuse.
    AdmitsNothing,
}

fn of_risk(kind: RiskKind) -> Verdict {
    match kind {
        RiskKind::MatchedHeader => Refuses(samples::match_on_a_written_header),
        RiskKind::UnwrittenHeader => Refuses(samples::rule_on_a_later_header),
        RiskKind::WidenedPattern => Refuses(samples::patterns_that_deny),
        RiskKind::EmailSuffix => Refuses(samples::email_suffix),
        RiskKind::HiddenAddress => Refuses(samples::hidden_address),
        RiskKind::HiddenExemption => Refuses(samples::hidden_exemption),
        RiskKind::SkippedChecks => Refuses(samples::rules_for_a_whole_gateway),
        RiskKind::NoRequests => Refuses(samples::login_for_tcp),
        RiskKind::NoIdentity => Refuses(samples::claims_without_a_login),
        RiskKind::VariableInCondition => Refuses(samples::variable_in_a_condition),
        RiskKind::VariableInValue => Refuses(samples::variable_in_a_key),

        RiskKind::Bypass | RiskKind::Cleartext => GatewayApi("the most specific match takes a request"),
        RiskKind::NarrowPattern => {
            GatewayApi("the matches of routes are literal; in `allow` and `exempt`, less passes")
        }

        RiskKind::UnknownMethod => Asked("the name of an extension method"),
        RiskKind::AddressHeader => Asked("a condition on that header"),
        RiskKind::OptionalGrpcService => Asked("`onFailure: Allow`"),
        RiskKind::ForeignAddress => {
            Asked("`externalTrafficPolicy: Cluster`, an own Service, `mode: Audit` or the drop-in")
        }
        RiskKind::NothingReplaced => Asked("a policy without a check below a `replaceable` one"),
        RiskKind::PublicIssuer => Asked("that issuer, without a rule on claims"),

        RiskKind::RedirectLoop | RiskKind::BlockedChallenges => AdmitsNothing,
    }
}

fn of_finding(kind: FindingKind) -> Vec<Verdict> {
    vec![match kind {
        FindingKind::Risk => return RiskKind::ALL.iter().copied().map(of_risk).collect(),
        FindingKind::Status => Refuses(samples::policy_without_a_check),
        FindingKind::ForeignGuard => Refuses(samples::foreign_guard),
        FindingKind::UnmetRequirement => Refuses(samples::unmet_requirement),
        FindingKind::SkippedChecks => Refuses(samples::rules_for_a_whole_gateway),
        FindingKind::UnwrittenHeader => Refuses(samples::rules_on_each_others_headers),
        FindingKind::NoAudience => Refuses(samples::token_for_another_application),
        FindingKind::RemovedIdentity => Refuses(samples::forged_identity),
        FindingKind::DecidingDefault => Refuses(samples::client_of_a_trusted_proxy),

        FindingKind::MissingTarget => GatewayApi("a policy affects only the targets that it names"),
        FindingKind::SecondDefinition => {
            GatewayApi("a name has one object, and the last definition is applied")
        }
        FindingKind::UnlistedHeaders => GatewayApi("an empty `allowedResponseHeaders` means all headers"),
        FindingKind::ClaimedModel => GatewayApi("a header match reads the header of the request"),
        FindingKind::Unreached | FindingKind::Tie => GatewayApi("the order of precedence of matches"),

        FindingKind::WideExemption | FindingKind::ExemptHost => Asked("`exempt` or `trustedAddresses`"),
        FindingKind::CleartextCredentials => Asked("a login on an HTTP listener"),
        FindingKind::ReplacedCredential => Asked("a rule and a service for one header, at one level"),
        FindingKind::AuditedHeader => Asked("`mode: Audit`"),
        FindingKind::LiftedLogin => Asked("`replaceable`"),
        FindingKind::OverruledDenial => Asked("a narrower network in `allow`"),
        FindingKind::UncheckedBody => Asked("`onLarger: SendPrefix`"),
        FindingKind::OptionalLogin => Asked("`onFailure: Allow`"),
        FindingKind::ReusedAdmission => Asked("`cache.ignore: [Path]`"),
        FindingKind::LimitByPort => Asked("`client.port` in the key"),
        FindingKind::UnverifiedBackend => Asked("`verify: None`"),
        FindingKind::ExposedStandby => Asked("`fallback`"),
        FindingKind::SharedResponses => Asked("`defaultTTL`"),

        FindingKind::OtherAuthority
        | FindingKind::DeniedIdentity
        | FindingKind::BrokenLogin
        | FindingKind::CoarseLimit
        | FindingKind::UnappliedKey
        | FindingKind::LostChallenges
        | FindingKind::NoBackend
        | FindingKind::UncoveredHost
        | FindingKind::NoEffect
        | FindingKind::SideEffect => AdmitsNothing,
    }]
}

#[test]
fn every_kind_of_risk_and_finding_refuses_its_request_or_has_a_ground() {
    // Threads let one run show all samples that fail.
    std::thread::scope(|scope| {
        for kind in FindingKind::ALL {
            for verdict in of_finding(*kind) {
                match verdict {
                    Refuses(sample) => _ = scope.spawn(sample),
                    Asked(ground) | GatewayApi(ground) => {
                        assert!(!ground.is_empty(), "{kind:?} needs a ground")
                    }
                    AdmitsNothing => {}
                }
            }
        }
    });
}
