//! Routes: attachments to listeners, matches and actions.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::milliseconds;
use crate::{
    AppProtocol, BackendKey, Filter, Guards, Hostname, ListenerName, Retry, Scheme, SessionPersistence,
};

/// A route attached to at least one listener of the Gateway.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Route {
    /// `metadata.creationTimestamp` in seconds since 1970; the older route wins a tie. Files without one count as 0.
    pub created: i64,
    /// The listeners it is attached to, each once.
    pub attachments: Vec<Attachment>,
    /// The rules, in the order of the object.
    pub rules: Vec<RouteRule>,
}

/// The attachment of a route to a listener.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Attachment {
    /// The listener.
    pub listener: ListenerName,
    /// The route's own hostnames that intersect the listener's; empty if the route has none, which matches every host of
    /// the listener.
    ///
    /// They are kept as written, not as the intersection, since precedence counts the characters of the route's hostname.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hostnames: Vec<Hostname>,
}

/// One rule of a route.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RouteRule {
    /// The rule's index in the object, which counts rules that were not translated.
    pub index: usize,
    /// The rule's name, if the user gave one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The matches, any of which is enough. Never empty.
    pub matches: Vec<RouteMatch>,
    /// The action for requests that match.
    pub action: RuleAction,
    /// The AccessPolicies of the route and of this rule. Those of the listener come before them.
    #[serde(default, skip_serializing_if = "Guards::is_empty")]
    pub guards: Guards,
}

impl RouteRule {
    /// Returns the names of the headers that its matches read, in lower case. Some may be there twice.
    pub fn matched_headers(&self) -> impl Iterator<Item = &String> {
        self.matches.iter().flat_map(|wanted| &wanted.headers).map(|header| &header.name)
    }

    /// Returns its filters, and then those of its backendRefs.
    pub fn all_filters(&self) -> impl Iterator<Item = &Filter> + Clone {
        self.filters().iter().chain(self.backend_refs().iter().flat_map(|backend| &backend.filters))
    }

    /// Returns its own filters. A rule that fails has none.
    pub fn filters(&self) -> &[Filter] {
        if let RuleAction::Forward { filters, .. } = &self.action { filters } else { &[] }
    }

    /// Returns its backendRefs. A rule that fails has none.
    pub fn backend_refs(&self) -> &[BackendRef] {
        if let RuleAction::Forward { backends, .. } = &self.action { backends } else { &[] }
    }

    /// Returns whether a filter replaces the prefix that a match has matched.
    pub(crate) fn replaces_prefix(&self) -> bool {
        self.all_filters().any(Filter::replaces_prefix)
    }

    /// Returns whether it answers every request with a redirect to https, and tells no other server about it.
    pub fn only_redirects_to_https(&self) -> bool {
        let RuleAction::Forward { filters, backends, .. } = &self.action else { return false };
        let redirects = |it: &Filter| match it {
            Filter::RequestRedirect(to) => to.scheme == Some(Scheme::Https),
            // A path that it does not match gets 500, since the rule has no backends.
            Filter::RegexRedirect(to) => to.is_to_https(),
            _ => false,
        };
        let changes_headers = |it: &Filter| {
            matches!(
                it,
                Filter::RequestHeaderModifier(_) | Filter::ResponseHeaderModifier(_) | Filter::Cors(_)
            )
        };
        backends.is_empty()
            && filters.iter().any(redirects)
            && filters.iter().all(|it| redirects(it) || changes_headers(it))
    }

    /// Returns whether the rule itself has a CORS filter, which answers preflight requests.
    pub fn answers_preflights(&self) -> bool {
        self.filters().iter().any(|filter| matches!(filter, Filter::Cors(_)))
    }

    /// Returns the backends that it sends requests to, those of its filters included. Some may be there twice.
    pub fn backends(&self) -> impl Iterator<Item = &BackendKey> {
        let targets = self.backend_refs().iter().filter_map(|backend| backend.target.backend());
        self.all_filters().filter_map(Filter::backend).chain(targets)
    }
}

/// The action of a rule.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum RuleAction {
    /// Runs the filters and forwards to one of the backends, chosen by weight. Without backends, or if all weights are
    /// zero, the answer is 500.
    Forward {
        /// The filters of the rule, in order. A redirect ends the request.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        filters: Vec<Filter>,
        /// The backends, in the order of the object.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        backends: Vec<BackendRef>,
        /// The timeouts.
        #[serde(default)]
        timeouts: Timeouts,
        /// When a request that failed is sent again; `None` if only where that is always safe.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        retry: Option<Retry>,
    },
    /// Answers 500. A rule that cannot be honored keeps its matches: dropping it would hand its requests to another rule.
    Fail(Fault),
}

/// The reason why something that the user wrote is not served.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Fault {
    /// The API's reason, for example `BackendNotFound`.
    pub reason: String,
    /// A sentence for its author.
    pub message: String,
}

impl Fault {
    /// Returns whether a backend does not exist, as opposed to a mistake in the reference to it.
    pub fn is_missing_backend(&self) -> bool {
        self.reason == "BackendNotFound"
    }
}

/// Conditions on a request; all of them must hold.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RouteMatch {
    /// The path.
    pub path: PathMatch,
    /// The method, in upper case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The headers: each name once, in lower case.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<HeaderMatch>,
    /// The query parameters: each name once, case-sensitive.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub query: Vec<HeaderMatch>,
}

/// A condition on the path of a request.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", content = "value", deny_unknown_fields)]
pub enum PathMatch {
    /// The whole path, case-sensitive.
    Exact(String),
    /// Whole segments from the start, case-sensitive; a trailing slash makes no difference.
    PathPrefix(String),
    /// A regular expression for the whole path (anchored at both ends).
    RegularExpression(String),
}

impl Default for PathMatch {
    fn default() -> Self {
        Self::PathPrefix("/".into())
    }
}

/// A condition on a header or a query parameter.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(from = "FlatMatch", into = "FlatMatch")]
pub struct HeaderMatch {
    /// The name.
    pub name: String,
    /// The condition on the value.
    pub value: ValueMatch,
}

/// A condition on a value.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", content = "value", deny_unknown_fields)]
pub enum ValueMatch {
    /// Equal, case-sensitive.
    Exact(String),
    /// A regular expression for the whole value (anchored at both ends).
    RegularExpression(String),
}

/// The JSON form of a [`HeaderMatch`]. `flatten` would accept unknown fields.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct FlatMatch {
    name: String,
    r#type: MatchType,
    value: String,
}

#[derive(Serialize, Deserialize)]
enum MatchType {
    Exact,
    RegularExpression,
}

impl From<FlatMatch> for HeaderMatch {
    fn from(FlatMatch { name, r#type, value }: FlatMatch) -> Self {
        let value = match r#type {
            MatchType::Exact => ValueMatch::Exact(value),
            MatchType::RegularExpression => ValueMatch::RegularExpression(value),
        };
        Self { name, value }
    }
}

impl From<HeaderMatch> for FlatMatch {
    fn from(HeaderMatch { name, value }: HeaderMatch) -> Self {
        let (r#type, value) = match value {
            ValueMatch::Exact(value) => (MatchType::Exact, value),
            ValueMatch::RegularExpression(value) => (MatchType::RegularExpression, value),
        };
        Self { name, r#type, value }
    }
}

/// A weighted backend reference.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BackendRef {
    /// The target.
    pub target: Target,
    /// The protocol spoken to the target.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// The weight: the share of requests is `weight` over the sum of all weights of the rule.
    pub weight: u32,
    /// Filters for requests to this backend, which run after the rule's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<Filter>,
    /// How clients stay on one endpoint of the target; `None` leaves it to the backend.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session_persistence: Option<SessionPersistence>,
}

/// The target of a backendRef.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Target {
    /// A backend of this [`crate::Config`].
    Backend(BackendKey),
    /// A reference that is not permitted or cannot be resolved: it keeps its weight, and its requests are answered 500 or its
    /// connections closed.
    Invalid(Fault),
}

impl Target {
    /// Returns the backend, unless the reference is invalid.
    pub fn backend(&self) -> Option<&BackendKey> {
        match self {
            Self::Backend(key) => Some(key),
            Self::Invalid(_) => None,
        }
    }
}

/// The timeouts of a rule. `None` is one that the rule does not set, and [`Timeouts::UNLIMITED`] one that it disables with `0s`.
///
/// A rule that sets one decides how long its backends may take. Without any, the idle timeout of the data plane does.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Timeouts {
    /// The whole exchange with the client, from the request's head to the last byte of the response.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub request: Option<Duration>,
    /// One exchange with a backend, a retry being a new one.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub backend_request: Option<Duration>,
    /// Stands in for a field of the next version, in tests of two versions.
    #[cfg(feature = "next")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idle: Option<u64>,
}

impl Timeouts {
    /// Stands for a disabled timeout: the largest number of milliseconds that every reader of JSON keeps exact.
    ///
    /// Older data planes would refuse a field for it, and would take zero for a timeout that expires at once. They serve this as
    /// the long time that it is.
    pub const UNLIMITED: Duration = Duration::from_millis((1 << 53) - 1);

    /// Returns whether the rule sets or disables a timeout.
    #[inline]
    pub fn is_set(&self) -> bool {
        self.request.is_some() || self.backend_request.is_some()
    }

    /// Returns how long the rule lets a backend take for a response; `None` if it does not say.
    pub fn shortest(&self) -> Option<Duration> {
        self.request.into_iter().chain(self.backend_request).min()
    }
}
