//! Words what each AccessPolicy has decided.

use std::net::IpAddr;
use std::sync::Arc;

use http::StatusCode;
use serde::{Deserialize, Serialize};

use crate::codec::fault::Fault;
use crate::guards::authentication::Verified;
use crate::guards::login::OwnPath;
use crate::guards::{Chain, Policy};
use crate::pipeline::Waiver;

/// What a policy makes of a request or a connection. Of several verdicts, the last one in this order is the overall one.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Verdict {
    /// An exemption matches.
    Exempt,
    /// A lower policy takes its place.
    Replaced,
    /// It only counts and logs.
    Audit,
    /// Another policy has refused the request before.
    NotReached,
    /// All checks that apply pass.
    #[default]
    Admitted,
    /// The other checks pass, and the address of the client is not given.
    DependsOnAddress,
    /// The other checks pass, and an authorization service is asked.
    DependsOnService,
    /// Its login answers the request, which is for the callback or the logout.
    AnsweredByLogin,
    /// It asks for credentials, and the request has no valid ones.
    CredentialsRequired,
    /// A check fails, or the policy is invalid.
    Refused,
}

/// The verdict of one policy.
#[derive(Clone, Debug, Serialize)]
pub struct Judgment {
    /// The policy, as `namespace/name`.
    pub policy: String,
    /// What it makes of the request.
    pub verdict: Verdict,
    /// The status of its refusal; for an audit, the one that it would have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The reason of the refusal, as in the access log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<&'static str>,
    /// The details, without a full stop. They may be empty.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub because: String,
}

impl Judgment {
    /// Creates a verdict that is no refusal.
    pub fn new(policy: &str, verdict: Verdict, because: impl Into<String>) -> Self {
        Self { policy: policy.into(), verdict, status: None, reason: None, because: because.into() }
    }
}

/// The verdicts of the policies in force, while they are checked.
#[derive(Default)]
pub(super) struct Verdicts {
    policies: Box<[Arc<Policy>]>,
    /// One for each of the policies.
    pub(super) judgments: Vec<Judgment>,
    client: Option<IpAddr>,
    /// Why the policy that is being checked is going to refuse the credentials or the request.
    pub(super) cause: String,
}

impl Verdicts {
    pub(super) fn new(chain: &Chain, client: Option<IpAddr>, is_exempt: impl Fn(&Policy) -> bool) -> Self {
        let verdict = |policy: &Policy| if is_exempt(policy) { Verdict::Exempt } else { Verdict::NotReached };
        let judgments = chain.policies.iter().map(|policy| Judgment::new(&policy.name, verdict(policy), ""));
        Self {
            policies: chain.policies.clone(),
            judgments: judgments.collect(),
            client,
            cause: String::new(),
        }
    }

    /// Does what [`Policy::screen`] does, and logs nothing. An address that is not known is admitted if any is.
    pub(super) fn screen(&self, policy: &Policy) -> Result<(), Fault> {
        let allowed = policy.settings.addresses.as_ref().and_then(|list| list.allow.as_ref());
        match self.client {
            _ if policy.fault.is_some() => Err(Fault::InvalidPolicy),
            Some(client) => policy.screen(client),
            None if allowed.is_some_and(Vec::is_empty) => Err(Fault::AddressDenied),
            None => Ok(()),
        }
    }

    pub(super) fn waive(&mut self, waiver: Waiver) {
        let because = match waiver {
            Waiver::Preflight => "a CORS preflight needs no credentials",
            Waiver::RedirectToHttps => "a redirect to HTTPS needs no credentials",
            Waiver::NothingToCheck => "",
        };
        for (index, policy) in self.policies.clone().iter().enumerate() {
            if self.judgments[index].verdict == Verdict::NotReached {
                self.pass(policy, policy.settings.addresses.is_some(), because.into());
            }
        }
    }

    pub(super) fn admit(&mut self, policy: &Policy, verified: Option<&Verified>) {
        let user = verified.map(|client| &client.subject).filter(|user| !user.is_empty());
        let reads_address = policy.checks.depends_on_address();
        match (
            self.client.filter(|client| verified.is_none() && policy.checks.trusts(*client)),
            policy
                .settings
                .external
                .as_ref()
                .filter(|_| !policy.settings.external_is_alternative || verified.is_none()),
        ) {
            (Some(client), _) => self.pass(policy, reads_address, format!("{client} is trusted")),
            (None, Some(service)) => {
                let failure = if policy.settings.external_fails_open {
                    ", and the request passes if that fails"
                } else {
                    ""
                };
                self.set(
                    policy,
                    Verdict::DependsOnService,
                    format!("{} is asked{failure}", service.backend()),
                );
            }
            (None, None) => {
                self.pass(policy, reads_address, user.map_or(String::new(), |user| format!("as {user}")))
            }
        }
    }

    pub(super) fn send_to_service(&mut self, policy: &Policy) {
        let prefix = policy.settings.external_prefix.as_deref().unwrap_or_default();
        self.set(policy, Verdict::DependsOnService, format!("its service gets all requests below {prefix}"));
    }

    pub(super) fn answer(&mut self, policy: &Policy, path: OwnPath) {
        let because = match path {
            OwnPath::Callback => "the callback completes a login that this browser has begun",
            OwnPath::Logout => "the logout ends the session, with 200 if there is nowhere to redirect to",
        };
        let judgment = Judgment::new(&policy.name, Verdict::AnsweredByLogin, because);
        self.record(policy, Judgment { status: Some(StatusCode::FOUND.into()), ..judgment });
    }

    pub(super) fn refuse(&mut self, policy: &Policy, status: Option<StatusCode>, reason: &'static str) {
        let is = |fault: Fault| fault.reason() == reason;
        let cause = std::mem::take(&mut self.cause);
        let because = match (&policy.fault, self.client) {
            (Some(fault), _) => fault.clone(),
            (_, Some(client)) if is(Fault::AddressDenied) => format!("{client} is not allowed"),
            _ if is(Fault::AddressDenied) => "no address is allowed".into(),
            _ if is(Fault::CsrfDenied) => "the request comes from another origin".into(),
            (_, None) if is(Fault::Unauthenticated) && !policy.settings.trusted_addresses.is_empty() => {
                cause + "; set --client to check for a trusted address"
            }
            _ => cause,
        };
        let verdict =
            if is(Fault::Unauthenticated) { Verdict::CredentialsRequired } else { Verdict::Refused };
        let judgment = Judgment::new(&policy.name, verdict, because);
        self.record(policy, Judgment { status: status.map(u16::from), reason: Some(reason), ..judgment });
    }

    fn pass(&mut self, policy: &Policy, reads_address: bool, because: String) {
        match self.client.is_none() && reads_address {
            true => self.set(policy, Verdict::DependsOnAddress, "set --client to check one".into()),
            false => self.set(policy, Verdict::Admitted, because),
        }
    }

    /// Gives a policy a verdict that has no response.
    fn set(&mut self, policy: &Policy, verdict: Verdict, because: String) {
        self.record(policy, Judgment::new(&policy.name, verdict, because));
    }

    fn record(&mut self, policy: &Policy, judgment: Judgment) {
        let verdict = if policy.settings.audits { Verdict::Audit } else { judgment.verdict };
        if let Some(known) = self.judgments.iter_mut().find(|known| known.policy == judgment.policy) {
            *known = Judgment { verdict, ..judgment };
        }
    }
}
