//! TrafficPolicies, and the listeners and routes that they are attached to.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{BackendChoice, ComputedHeader, ErrorAction, ErrorResponse};
use crate::model::milliseconds;
use crate::{BackendKey, Config, HeaderModifier, Retry, RouteName, Timeouts};

/// The name of a policy: `NAMESPACE/NAME` for one that is an object.
pub type PolicyName = String;

/// The policies that have the same target and section, in order of precedence.
pub type PolicyLevel = Vec<PolicyName>;

/// The settings of one TrafficPolicy. `None` is a setting that it leaves to other policies.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct TrafficPolicy {
    /// The settings that policies at lower levels cannot change.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub enforce: Vec<TrafficField>,
    /// Whether it targets a GatewayClass. Headers that it enforces then come after the filters of rules.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_of_class: bool,
    /// The timeouts of rules that set none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeouts: Option<DefaultTimeouts>,
    /// The retries of rules that do not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<DefaultRetry>,
    /// The largest request body in bytes; 0 is no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_body: Option<u64>,
    /// How many bytes of a request body are read before a backend is contacted; 0 is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_buffer: Option<u64>,
    /// Whether `request_buffer` skips the bodies whose length is announced. It belongs to that setting.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub buffers_only_without_length: bool,
    /// The compression of responses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compression: Option<Compression>,
    /// Changes of the headers of all responses. The filters of rules come after them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub response_headers: Option<HeaderModifier>,
    /// Whether `remove` of `response_headers` has a prefix, as in `x-user-*`. This field makes data planes
    /// refuse the policy if they would take the prefix for a name.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_header_patterns: bool,
    /// Further changes, which follow `response_headers` and belong to that setting.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub computed_headers: Vec<ComputedHeader>,
    /// Replacements for error responses. The first that matches applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error_responses: Option<Vec<ErrorResponse>>,
    /// Failover and sessions among backendRefs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub balancing: Option<BackendChoice>,
    /// Whether backends get a request in its client's version of HTTP.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub use_client_protocol: Option<bool>,
    /// The cache of responses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cache: Option<ResponseCache>,
    /// Routing by the model that a body names. Only that of a listener has an effect, since it comes before a rule is selected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub model_routing: Option<ModelRouting>,
}

/// The requests whose body names a model, which rules can then match as the header [`Self::HEADER`].
///
/// Every request of the listener loses the header that its client has sent.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ModelRouting {
    /// The path prefixes of these requests.
    pub paths: Vec<String>,
}

impl ModelRouting {
    /// The header that gets the model, in lower case. The Inference Extension's body-based router uses the same.
    pub const HEADER: &str = "x-gateway-model-name";
}

/// A setting of a [`TrafficPolicy`], which is inherited as a whole.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum TrafficField {
    /// `timeouts`
    Timeouts,
    /// `retry`
    Retry,
    /// `requestBody`
    RequestBody,
    /// `requestBuffer`
    RequestBuffer,
    /// `compression`
    Compression,
    /// `responseHeaders`
    ResponseHeaders,
    /// `errorResponses`
    ErrorResponses,
    /// `balancing`
    Balancing,
    /// `useClientProtocol`
    UseClientProtocol,
    /// `cache`
    Cache,
    /// `modelRouting`
    ModelRouting,
}

/// The timeouts of a policy. [`Timeouts::UNLIMITED`] is one that it disables.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct DefaultTimeouts {
    /// The timeouts that a rule could set as well.
    pub of_rule: Timeouts,
    /// How long neither side may send anything; `None` leaves it to `of_rule` and the data plane.
    #[serde(skip_serializing_if = "Option::is_none", with = "milliseconds::optional")]
    pub idle: Option<Duration>,
}

/// The retries of a policy.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub enum DefaultRetry {
    /// As for a rule without `retry`.
    Off,
    /// As for a rule with this `retry`.
    On(Retry),
}

/// Which responses are compressed, and how.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Compression {
    /// The encodings in order of preference. Without any, nothing is compressed.
    pub encodings: Vec<Encoding>,
    /// The smallest `Content-Length` that is compressed.
    pub min_bytes: u64,
    /// The media types in lower case: `TYPE/SUBTYPE`, `TYPE/*`, `TYPE/*+SUFFIX` or `*/*`.
    pub types: Vec<String>,
    /// The clients that get no gzip.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_gzip: Option<UserAgents>,
}

/// Which responses are cached. The default is none.
#[derive(Clone, Debug, Default, Eq, Hash, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ResponseCache {
    /// The largest body that is stored, in bytes; 0 turns the cache off.
    pub max_object: u64,
    /// The lifetime of responses that state none, for requests without credentials and cookies. Never zero.
    #[serde(
        rename = "defaultTTL",
        default,
        skip_serializing_if = "Option::is_none",
        with = "milliseconds::optional"
    )]
    pub default_ttl: Option<Duration>,
    /// The longest time for which a response is used without asking the backend.
    #[serde(
        rename = "maxTTL",
        default,
        skip_serializing_if = "Option::is_none",
        with = "milliseconds::optional"
    )]
    pub max_ttl: Option<Duration>,
    /// The names of the cookies that are removed from requests which use the cache. A `*` at the end stands for any rest.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ignore_cookies: Vec<String>,
    /// Exists only to be changed, since a change of any field drops the stored responses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generation: Option<i64>,
}

/// Some clients, by regular expressions for their whole `User-Agent`.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UserAgents {
    /// The one that has to match.
    pub user_agent: String,
    /// The one that must not match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub except: Option<String>,
}

/// A content coding.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Encoding {
    /// Zstandard (RFC 8878)
    Zstd,
    /// Brotli (RFC 7932)
    #[serde(rename = "br")]
    Brotli,
    /// gzip (RFC 1952)
    Gzip,
}

/// The TrafficPolicies that target a route or its rules.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct RoutePolicies {
    /// Those for the whole route.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub route: PolicyLevel,
    /// Those for single rules, by [`RouteRule::index`](crate::RouteRule::index).
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub rules: BTreeMap<usize, PolicyLevel>,
    /// The rules whose own `retry` has no attempts, so that they inherit none. The route itself cannot say that: its rules have no
    /// `retry` then.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub without_retries: Vec<usize>,
}

impl TrafficField {
    /// All settings, in the order of the API.
    pub const ALL: [Self; 11] = [
        Self::Timeouts,
        Self::Retry,
        Self::RequestBody,
        Self::RequestBuffer,
        Self::Compression,
        Self::ResponseHeaders,
        Self::ErrorResponses,
        Self::Balancing,
        Self::UseClientProtocol,
        Self::Cache,
        Self::ModelRouting,
    ];

    /// Returns the name of its field in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Timeouts => "timeouts",
            Self::Retry => "retry",
            Self::RequestBody => "requestBody",
            Self::RequestBuffer => "requestBuffer",
            Self::Compression => "compression",
            Self::ResponseHeaders => "responseHeaders",
            Self::ErrorResponses => "errorResponses",
            Self::Balancing => "balancing",
            Self::UseClientProtocol => "useClientProtocol",
            Self::Cache => "cache",
            Self::ModelRouting => "modelRouting",
        }
    }
}

impl TrafficPolicy {
    /// Returns whether it has a value for a setting.
    pub fn sets(&self, field: TrafficField) -> bool {
        match field {
            TrafficField::Timeouts => self.timeouts.is_some(),
            TrafficField::Retry => self.retry.is_some(),
            TrafficField::RequestBody => self.request_body.is_some(),
            TrafficField::RequestBuffer => self.request_buffer.is_some(),
            TrafficField::Compression => self.compression.is_some(),
            TrafficField::ResponseHeaders => self.response_headers.is_some(),
            TrafficField::ErrorResponses => self.error_responses.is_some(),
            TrafficField::Balancing => self.balancing.is_some(),
            TrafficField::UseClientProtocol => self.use_client_protocol.is_some(),
            TrafficField::Cache => self.cache.is_some(),
            TrafficField::ModelRouting => self.model_routing.is_some(),
        }
    }

    /// Returns the services that provide its error pages.
    pub fn backends(&self) -> impl Iterator<Item = &BackendKey> {
        self.error_responses.iter().flatten().filter_map(|response| match &response.action {
            ErrorAction::Service { backend, .. } => Some(backend),
            ErrorAction::Bodies(_) | ErrorAction::Redirect(_) => None,
        })
    }
}

impl Compression {
    /// The smallest `Content-Length` that is compressed, unless the policy says.
    pub const DEFAULT_MIN_BYTES: u64 = 1024;
    /// The media types that are compressed, unless the policy says.
    pub const DEFAULT_TYPES: [&str; 13] = [
        "text/*",
        "application/json",
        "application/*+json",
        "application/x-ndjson",
        "application/javascript",
        "application/x-javascript",
        "application/xml",
        "application/*+xml",
        "application/yaml",
        "application/wasm",
        "image/svg+xml",
        "font/otf",
        "font/ttf",
    ];
}

impl ResponseCache {
    /// The largest body that is stored, unless the policy says.
    pub const DEFAULT_MAX_OBJECT: u64 = 1024 * 1024;
    /// The most that a policy can say.
    pub const LARGEST_MAX_OBJECT: u64 = 1024 * 1024 * 1024;

    /// Returns whether anything is cached.
    pub fn is_on(&self) -> bool {
        self.max_object > 0
    }

    /// Returns whether `ignore_cookies` names a cookie, which is given as it stands between the semicolons of its header.
    pub fn ignores(&self, cookie: &[u8]) -> bool {
        let Some(end) = cookie.iter().position(|byte| *byte == b'=') else { return false };
        let name = cookie[..end].trim_ascii();
        self.ignore_cookies.iter().any(|entry| match entry.strip_suffix('*') {
            Some(start) => name.starts_with(start.as_bytes()),
            None => name == entry.as_bytes(),
        })
    }
}

impl Encoding {
    /// All encodings, in the default order of preference.
    pub const ALL: [Self; 3] = [Self::Zstd, Self::Brotli, Self::Gzip];

    /// Returns its name in `Content-Encoding`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Zstd => "zstd",
            Self::Brotli => "br",
            Self::Gzip => "gzip",
        }
    }
}

impl Config {
    /// Returns the `modelRouting` that a listener inherits.
    pub fn model_routing(&self, listener: &str) -> Option<&ModelRouting> {
        let found = crate::inherit(self.traffic_levels(listener, None), |name| {
            let policy = self.traffic_policies.get(name)?;
            Some((policy.model_routing.as_ref()?, policy.enforce.contains(&TrafficField::ModelRouting)))
        });
        found.map(|found| found.value)
    }

    /// Returns the levels of TrafficPolicies for the requests of a listener, from the highest to the lowest, as
    /// [`inherit`](crate::inherit) takes them. `rule` is a route and the index of its rule, or `None` for requests that match no rule.
    pub fn traffic_levels(
        &self,
        listener: &str,
        rule: Option<(&RouteName, usize)>,
    ) -> impl Iterator<Item = &PolicyLevel> + Clone {
        let of_listener = self.listener_policies.get(listener).map_or(&[][..], |levels| levels.as_slice());
        let of_route = rule.and_then(|(route, index)| Some((self.route_policies.get(route)?, index)));
        let of_rule = of_route.and_then(|(policies, index)| policies.rules.get(&index));
        of_listener.iter().chain(of_route.map(|(policies, _)| &policies.route)).chain(of_rule)
    }
}
