//! Finds the AccessPolicies that admit every account of an identity provider at which anyone can register.

use postern_api::types::{AccessPolicySpec, ExternalFailure};

use crate::risks::{Risk, RiskKind};

/// Issuers that all customers of a provider share, without the scheme and a trailing slash. Per-tenant issuers differ.
const PUBLIC_ISSUERS: &[&str] = &[
    "accounts.google.com",
    "agent.buildkite.com",
    "api.login.yahoo.com",
    "app.terraform.io",
    "appleid.apple.com",
    "codeberg.org",
    "discord.com",
    "gitlab.com",
    "huggingface.co",
    "id.twitch.tv/oauth2",
    // The tenant of all personal Microsoft accounts.
    "login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0",
    "login.microsoftonline.com/common/v2.0",
    "login.microsoftonline.com/consumers/v2.0",
    "login.microsoftonline.com/organizations/v2.0",
    "login.salesforce.com",
    "oauth2.sigstore.dev/auth",
    "orcid.org",
    "slack.com",
    "token.actions.githubusercontent.com",
    "www.facebook.com",
    "www.linkedin.com/oauth",
];

/// Claims for which a stranger can get any wanted value, such as the name of a branch in a repository of their own.
const UNSELECTIVE_CLAIMS: &[&str] = &[
    "aud",
    "azp",
    "email_verified",
    "environment",
    "event_name",
    "iss",
    "name",
    "ref",
    "ref_protected",
    "ref_type",
    "workflow",
];

/// Returns a warning for each authentication method with a public issuer, unless rules on claims or an authorization service
/// choose among its accounts.
pub(super) fn risks(spec: &AccessPolicySpec) -> Vec<Risk> {
    let allowed = spec.authorization.as_ref().and_then(|rules| rules.allow.as_ref());
    let chooses_accounts = allowed.is_some_and(|rules| {
        rules
            .iter()
            .all(|rule| rule.claims.iter().any(|claim| !UNSELECTIVE_CLAIMS.contains(&claim.name.as_str())))
    });
    if chooses_accounts
        || spec.external.as_ref().is_some_and(|service| service.on_failure != Some(ExternalFailure::Allow))
    {
        return Vec::new();
    }
    let methods = spec.authentication.iter().flat_map(|methods| &methods.any_of).enumerate();
    let risks = methods.filter_map(|(index, method)| {
        let of_jwt = method.jwt.as_ref().map(|jwt| ("jwt", &jwt.issuer));
        let (field, issuer) = of_jwt.or(method.oidc.as_ref().map(|oidc| ("oidc", &oidc.issuer)))?;
        let bare = issuer.to_ascii_lowercase();
        PUBLIC_ISSUERS.contains(&bare.trim_start_matches("https://").trim_end_matches('/')).then(|| Risk {
            path: format!("spec.authentication.anyOf[{index}].{field}.issuer"),
            fact: format!("anyone can get an account at the issuer `{issuer}`, and the policy admits all of its accounts"),
            hint: "give every rule of `authorization.allow` a condition on a claim that names your users, such as `hd`, `email` or \
                   `repository`",
            kind: RiskKind::PublicIssuer,
        })
    });
    risks.collect()
}
