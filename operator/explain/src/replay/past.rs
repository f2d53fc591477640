//! What the old proxy did with a request according to its log, and whether a replayed outcome is the same.

use std::sync::Arc;

use postern_dataplane::dry_run::replay::{Field, Outcome};
use smol_str::SmolStr;

use super::names::{Names, of_istio, plain};
use crate::diff::pair::Differences;
use crate::logs::{Logged, Proxy, Record};

pub(super) const BACKEND: Field = Field::Named("backend");
pub(super) const LOCATION: Field = Field::Named("redirect target");
/// The reasons in Postern's log that stand for a faulty client or an outage. The reasons are strings, since any release may have
/// written the log.
const ACCIDENTS: &[&str] = &[
    "auth_failed",
    "backend_limit",
    "backend_tls",
    "buffer_full",
    "client_silent",
    "client_too_slow",
    "connect",
    "connection_limit",
    "head_too_large",
    "idle",
    "loop",
    "malformed_request",
    "misdirected",
    "no_endpoint",
    "overload",
    "provider_unavailable",
    "rate_limit_failed",
    "retry_budget",
    "timeout",
    "upstream",
];

/// How an outcome compares with the logged outcome.
#[derive(Clone, Debug, Eq, Hash, PartialEq)]
pub(super) enum Likeness {
    Same,
    Different,
    /// Only the path that the backend gets, or the target of the redirect, is different.
    OtherTarget,
    /// The outcome is the same, but the new rule treats the request in another way than the old rule.
    Changed(Arc<Differences>),
    Lacks(Field),
    /// The old manifests do not show how the request was treated.
    Unexamined,
}

impl Likeness {
    pub(super) fn differs(&self) -> bool {
        matches!(self, Self::Different | Self::OtherTarget | Self::Changed(_))
    }

    pub(super) fn agrees_with(&self, other: &Self) -> bool {
        self == other || self.differs() && other.differs()
    }
}

/// The logged outcome.
pub(super) struct Past<'a> {
    pub(super) record: &'a Record<'a>,
    /// Whether a backend or its cache got the request; `None` if the log does not say.
    pub(super) was_forwarded: Option<bool>,
    /// The backend's name as the old proxy has logged it.
    name: Option<&'a str>,
    /// The backends of the manifests that the logged name can stand for; `None` for any.
    backends: Option<&'a [SmolStr]>,
    /// Whether the backend is an ExternalName Service.
    pub(super) is_alias: bool,
}

impl<'a> Past<'a> {
    pub(super) fn new(record: &'a Record<'a>, names: &'a Names) -> Self {
        const NONE: &[SmolStr] = &[];
        let name = record.canary.value().or(record.backend.value()).map(|name| &**name);
        let was_forwarded = match (&record.endpoint, &record.backend_status) {
            _ if record.is_cached => Some(true),
            // ingress-nginx logs its own 404 page as a local `upstream-default-backend`, which does not count as forwarding.
            (Logged::Value(address), _) => {
                Some(name != Some("upstream-default-backend") || !address.starts_with("127.0.0.1:"))
            }
            (Logged::Unknown, Logged::Value(_)) => Some(true),
            (Logged::Absent, _) | (_, Logged::Absent) => Some(false),
            _ if name.is_some() && matches!(record.status, Some(100..300 | 304)) => Some(true),
            _ => None,
        };
        let backends = name.and_then(|name| names.backends(name));
        let is_alias = backends.is_none() && name.is_some_and(|name| names.is_alias(name));
        let backends = backends.or_else(|| (!is_alias && is_service(record.proxy, name?)).then_some(NONE));
        let backends = backends.or_else(|| names.backends(record.endpoint.value()?));
        Self { record, was_forwarded, name, backends, is_alias }
    }

    /// Returns the best name of the backend that got the request.
    pub(super) fn backend(&self) -> Option<&'a str> {
        let only = self.backends.filter(|backends| backends.len() == 1).and_then(<[SmolStr]>::first);
        (self.was_forwarded == Some(true))
            .then(|| only.map(SmolStr::as_str).or(self.name).unwrap_or("a backend"))
    }

    /// Returns whether the response can have been a refusal of the proxy, or its redirect to a login.
    pub(super) fn may_be_refusal(&self) -> bool {
        self.was_forwarded != Some(true) && !matches!(self.record.status, Some(100..=301 | 304 | 308 | 404))
    }

    pub(super) fn compare(&self, outcome: &Outcome) -> Likeness {
        let record = self.record;
        match (outcome, self.was_forwarded) {
            (Outcome::Closed, _) | (Outcome::Reply { .. }, Some(true)) => Likeness::Different,
            (Outcome::Forward { backend, times_out, .. }, Some(true)) => {
                self.compare_exchange(backend, *times_out)
            }
            (Outcome::Forward { times_out: true, .. }, None) if !self.has_timed_out() => Likeness::Different,
            (Outcome::Forward { .. }, None) => Likeness::Lacks(BACKEND),
            (Outcome::Reply { .. }, _) if record.status.is_none() => Likeness::Lacks(Field::Named("status")),
            (Outcome::Reply { status, location, .. }, _) if record.status == Some(*status) => {
                match record.location.value().zip(location.as_ref()) {
                    Some((old, new)) if !self.is_same_location(old, new) => Likeness::OtherTarget,
                    // The log does not say whether the request was forwarded, so the logged status may have come from a backend.
                    _ if self.was_forwarded.is_none() => Likeness::Lacks(BACKEND),
                    None if location.is_some() => Likeness::Lacks(LOCATION),
                    _ => Likeness::Same,
                }
            }
            // The refusal of a gRPC call has the status 200.
            (Outcome::Reply { reason: reason @ Some(_), .. }, _)
                if record.status == Some(200) && record.reason.as_deref() == *reason =>
            {
                Likeness::Same
            }
            _ if self.has_failed_by_accident() => Likeness::Lacks(Field::Named("cause of the failure")),
            _ => Likeness::Different,
        }
    }

    /// Returns whether a faulty or impatient client, or an outage, explains the response. Neither depends on the configuration.
    fn has_failed_by_accident(&self) -> bool {
        match self.record.status {
            // A failed gRPC call has the status 200 too.
            Some(200) => self.record.reason.as_deref().is_some_and(|reason| ACCIDENTS.contains(&reason)),
            status => matches!(status, Some(0 | 400 | 408 | 414 | 421 | 431 | 494..=499 | 501..=505 | 508)),
        }
    }

    fn has_timed_out(&self) -> bool {
        self.record.status == Some(504) || matches!(self.record.reason.as_deref(), Some("timeout" | "idle"))
    }

    fn compare_exchange(&self, backend: &str, times_out: bool) -> Likeness {
        let backend = &*plain(backend);
        match (self.backends, self.has_timed_out(), times_out) {
            (Some(backends), ..) if !backends.iter().any(|known| known.as_str() == backend) => {
                Likeness::Different
            }
            (_, false, true) => Likeness::Different,
            (_, true, false) => Likeness::Lacks(Field::DURATION),
            (Some(backends), ..) if backends.len() == 1 => Likeness::Same,
            _ => Likeness::Lacks(BACKEND),
        }
    }

    /// Returns whether two redirect targets are equal. A bare path equals a URL with that path on the request's host. Queries are
    /// compared only if the log has the query of the request.
    fn is_same_location(&self, old: &str, new: &str) -> bool {
        let is_relative = old.starts_with('/') || new.starts_with('/');
        let [old, new] = [old, new].map(|location| {
            let after_host = location.split_once("://").zip(self.record.host.as_deref());
            let path = after_host.and_then(|((_, rest), host)| rest.strip_prefix(host));
            let location = path.filter(|_| is_relative).unwrap_or(location);
            location
                .split_once('?')
                .filter(|_| self.record.query == Logged::Unknown)
                .map_or(location, |(url, _)| url)
        });
        old == new
    }
}

/// Returns whether a name identifies a Service and its port, so that a name which the manifests lack stands for none of their
/// backends.
fn is_service(proxy: Proxy, name: &str) -> bool {
    let has_port = |name: &str| name.rsplit('-').next().is_some_and(|port| port.parse::<u16>().is_ok());
    match proxy {
        Proxy::Postern => true,
        Proxy::IngressNginx => has_port(name),
        Proxy::Traefik => name.strip_suffix("@kubernetes").is_some_and(has_port),
        Proxy::Envoy => of_istio(name).is_some(),
        Proxy::Nginx => false,
    }
}
