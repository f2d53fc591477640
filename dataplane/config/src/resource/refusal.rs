//! Resources that cannot be served, and those that fail in their place.
//!
//! A field may restrict what a resource allows, so ignoring one that is unknown could serve more than its author permits.
//! Dropping the resource could as well, since its requests would fall to a less specific listener or to another route. So
//! the replacement claims what the resource claims, and serves nothing.

use std::sync::Arc;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Error, Map, Value};

use crate::{
    AccessPolicy, Backend, Certificate, Config, Fault, Guards, Layer4Route, Limit, Listener, Port,
    PrivateKey, Protocol, RateLimitPolicy, Resource, ResourceKey, ResponseCache, Route, RouteMatch,
    RouteRule, RuleAction, TrafficField, TrafficPolicy,
};

/// Why a resource is refused, and what to serve in its place.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Refusal {
    /// The reason. It quotes no secret.
    pub message: String,
    /// The resource to serve instead; `None` if the previous one is as safe, or if nothing of the kind can be served.
    pub replacement: Option<Resource>,
}

type Object = Map<String, Value>;

/// The name of the TrafficPolicy that stands in for those of a refused list. No object can have it.
const REFUSED_POLICIES: &str = "(refused)";

impl Refusal {
    /// Refuses a body that could not be parsed.
    fn new(key: &ResourceKey, body: &[u8], error: &Error) -> Self {
        let object = || serde_json::from_slice::<Object>(body).unwrap_or_default();
        let replaced_by = |replacement| (describe(error), Some(replacement));
        let (message, replacement) = match key {
            ResourceKey::Listener(name) => {
                let object = object();
                let hostname = field(&object, "hostname");
                let port = field(&object, "port").unwrap_or(Port::from(0));
                let listener = Listener::new(port, Protocol::Reserved, hostname);
                replaced_by(Resource::Listener(name.clone(), listener.into()))
            }
            // The previous groups may no longer be allowed.
            ResourceKey::ListenerGroups(name) => {
                replaced_by(Resource::ListenerGroups(name.clone(), Arc::default()))
            }
            ResourceKey::WildcardCertificates(name) => {
                replaced_by(Resource::WildcardCertificates(name.clone(), Arc::default()))
            }
            ResourceKey::Route(name) => {
                let (route, message) = refuse_route(object());
                (message, Some(Resource::Route(name.clone(), route.into())))
            }
            ResourceKey::Layer4Route(name) => {
                let object = object();
                let created = field(&object, "created").unwrap_or(i64::MAX);
                let attachments = field(&object, "attachments").unwrap_or_default();
                let route =
                    Layer4Route { created, attachments, backends: Vec::new(), guards: Guards::default() };
                replaced_by(Resource::Layer4Route(name.clone(), route.into()))
            }
            ResourceKey::Backend(key) => {
                replaced_by(Resource::Backend(key.clone(), Backend::default().into()))
            }
            // serde quotes values, and here they include a private key.
            ResourceKey::Certificate(_) => ("the certificate cannot be parsed".into(), None),
            ResourceKey::SessionKey(_) => ("the key cannot be parsed".into(), None),
            ResourceKey::DomainLogin(_) => ("the login cannot be parsed".into(), None),
            ResourceKey::TicketKeys(_) => ("the keys cannot be parsed".into(), None),
            ResourceKey::Authority(key) => replaced_by(Resource::Authority(key.clone(), Arc::default())),
            // All endpoints serve then. The previous preferences may name too few of those that there are now.
            ResourceKey::Balancing(key) => replaced_by(Resource::Balancing(key.clone(), Arc::default())),
            ResourceKey::Zones(key) => replaced_by(Resource::Zones(key.clone(), Arc::default())),
            // The previous policy may admit what this one refuses. Other messages may quote a password hash.
            ResourceKey::AccessPolicy(name) => {
                let message = Some(describe(error)).filter(|message| message.starts_with("unknown field"));
                let message = message.unwrap_or_else(|| "the policy cannot be parsed".into());
                let object = object();
                let policy = AccessPolicy {
                    audits: field(&object, "audits").unwrap_or_default(),
                    written_headers: field(&object, "writtenHeaders").unwrap_or_default(),
                    ..AccessPolicy::failing(refused(&message))
                };
                (message, Some(Resource::AccessPolicy(name.clone(), policy.into())))
            }
            // Settings protect no access. The previous ones are closer to what their author wants than the defaults are.
            // `Config::turn_off_caches_of` has the exception.
            ResourceKey::BackendSettings(_)
            | ResourceKey::TrafficPolicy(_)
            | ResourceKey::ListenerPolicies(_)
            | ResourceKey::RoutePolicies(_) => (describe(error), None),
            // The previous ones protect more than none would.
            ResourceKey::HiddenClients(_)
            | ResourceKey::IdentityHeaders(_)
            | ResourceKey::RateLimitPolicy(_)
            | ResourceKey::ListenerLimits(_)
            | ResourceKey::RouteLimits(_) => (describe(error), None),
            // No request depends on them.
            ResourceKey::Tracing(_) | ResourceKey::AccessLog(_) => {
                // Other messages may quote a header for the collector.
                let message = Some(describe(error)).filter(|message| message.starts_with("unknown field"));
                (message.unwrap_or_else(|| "the settings cannot be parsed".into()), None)
            }
            ResourceKey::Metrics(_)
            | ResourceKey::Http3(_)
            | ResourceKey::IngressMetrics(_)
            | ResourceKey::RouteOrigin(_)
            | ResourceKey::LogLevel(_)
            | ResourceKey::Unknown(_) => (describe(error), None),
        };
        Self { message, replacement }
    }
}

impl Resource {
    /// Parses the body of the resource with this key.
    ///
    /// Fails if this version does not know all of its fields: one that is ignored could have protected a backend.
    pub fn parse(key: &ResourceKey, body: &[u8]) -> Result<Self, Refusal> {
        match Self::from_body(key, body).map_err(|error| Refusal::new(key, body, &error))? {
            // A parsed list has room for at least four elements, and most lists of a route have one. A copy has no spare room.
            Self::Route(name, route) => Ok(Self::Route(name, Route::clone(&route).into())),
            other => Ok(other),
        }
    }

    /// Returns a resource that claims the same, and fails with this message.
    pub(crate) fn failing(&self, message: &str) -> Self {
        match self {
            Self::Listener(name, listener) => {
                let listener = Listener::new(listener.port, Protocol::Reserved, listener.hostname.clone());
                Self::Listener(name.clone(), listener.into())
            }
            Self::Route(name, route) => {
                let mut route = Route::clone(route);
                for rule in &mut route.rules {
                    rule.action = fail(message);
                }
                Self::Route(name.clone(), route.into())
            }
            Self::Layer4Route(name, route) => {
                let route = Layer4Route { backends: Vec::new(), ..Layer4Route::clone(route) };
                Self::Layer4Route(name.clone(), route.into())
            }
            Self::ListenerGroups(key, _) => Self::ListenerGroups(key.clone(), Arc::default()),
            Self::WildcardCertificates(key, _) => Self::WildcardCertificates(key.clone(), Arc::default()),
            Self::Backend(key, _) => Self::Backend(key.clone(), Arc::default()),
            Self::Certificate(key, _) => {
                let certificate = Certificate { chain: String::new(), key: PrivateKey::new("") };
                Self::Certificate(key.clone(), certificate.into())
            }
            Self::Authority(key, _) => Self::Authority(key.clone(), Arc::default()),
            Self::Balancing(key, _) => Self::Balancing(key.clone(), Arc::default()),
            Self::Zones(key, _) => Self::Zones(key.clone(), Arc::default()),
            Self::BackendSettings(key, _) => Self::BackendSettings(key.clone(), Arc::default()),
            Self::TrafficPolicy(key, policy) => Self::TrafficPolicy(key.clone(), restrictions(policy).into()),
            Self::ListenerPolicies(key, _) => Self::ListenerPolicies(key.clone(), Arc::default()),
            Self::RoutePolicies(key, _) => Self::RoutePolicies(key.clone(), Arc::default()),
            Self::RateLimitPolicy(key, policy) => {
                let mut policy = RateLimitPolicy::clone(policy);
                for limit in &mut policy.limits {
                    (limit.matches, limit.exempt_addresses, limit.key) = Default::default();
                    limit.quota = Limit::INVALID;
                }
                Self::RateLimitPolicy(key.clone(), policy.into())
            }
            Self::ListenerLimits(key, _) => Self::ListenerLimits(key.clone(), Arc::default()),
            Self::RouteLimits(key, _) => Self::RouteLimits(key.clone(), Arc::default()),
            Self::IdentityHeaders(key, _) => Self::IdentityHeaders(key.clone(), Arc::default()),
            Self::RouteOrigin(key, _) => Self::RouteOrigin(key.clone(), Arc::default()),
            Self::AccessPolicy(name, policy) => {
                let (audits, written_headers) = (policy.audits, policy.written_headers.clone());
                let policy =
                    AccessPolicy { audits, written_headers, ..AccessPolicy::failing(refused(message)) };
                Self::AccessPolicy(name.clone(), policy.into())
            }
            // They claim nothing, and are never large.
            Self::SessionKey(..)
            | Self::HiddenClients(..)
            | Self::Http3(..)
            | Self::IngressMetrics(..)
            | Self::DomainLogin(..)
            | Self::TicketKeys(..)
            | Self::Tracing(..)
            | Self::LogLevel(..)
            | Self::AccessLog(..)
            | Self::Metrics(..) => self.clone(),
        }
    }
}

impl ResourceKey {
    /// Returns the listener or route whose policies this resource lists, and which must not be served without them.
    pub(crate) fn policy_target(&self) -> Option<Self> {
        match self {
            Self::ListenerPolicies(name) | Self::ListenerLimits(name) => Some(Self::Listener(name.clone())),
            Self::RoutePolicies(name) | Self::RouteLimits(name) | Self::IdentityHeaders(name) => {
                Some(Self::Route(name.clone()))
            }
            _ => None,
        }
    }
}

impl Config {
    /// Turns off the cache wherever a `refused` resource may have done that: for the targets of a TrafficPolicy, and for a listener
    /// or route whose list of policies may name a new one.
    pub fn turn_off_caches_of<'k>(&mut self, refused: impl Iterator<Item = &'k ResourceKey>) {
        if self.traffic_policies.values().all(|policy| policy.cache.is_none()) {
            return;
        }
        for key in refused {
            let name = match key {
                ResourceKey::TrafficPolicy(name) => name.clone(),
                ResourceKey::ListenerPolicies(listener) => {
                    let mut levels = self.listener_policies.get(listener).cloned().unwrap_or_default();
                    Arc::make_mut(&mut levels).insert(0, vec![REFUSED_POLICIES.into()]);
                    self.listener_policies.insert(listener.clone(), levels);
                    REFUSED_POLICIES.into()
                }
                ResourceKey::RoutePolicies(route) => {
                    let mut policies = self.route_policies.get(route).cloned().unwrap_or_default();
                    Arc::make_mut(&mut policies).route.insert(0, REFUSED_POLICIES.into());
                    self.route_policies.insert(route.clone(), policies);
                    REFUSED_POLICIES.into()
                }
                _ => continue,
            };
            let previous = self.traffic_policies.get(&name).map(|policy| TrafficPolicy::clone(policy));
            self.traffic_policies.insert(name, Arc::new(without_cache(previous.unwrap_or_default())));
        }
    }
}

/// Returns only the settings of a policy that protect: those for request bodies and their models, and an exemption from the cache.
fn restrictions(policy: &TrafficPolicy) -> TrafficPolicy {
    let bodies = TrafficPolicy {
        enforce: policy.enforce.clone(),
        request_body: policy.request_body,
        request_buffer: policy.request_buffer,
        buffers_only_without_length: policy.buffers_only_without_length,
        model_routing: policy.model_routing.clone(),
        ..TrafficPolicy::default()
    };
    if policy.cache.is_some() { without_cache(bodies) } else { bodies }
}

fn without_cache(mut policy: TrafficPolicy) -> TrafficPolicy {
    policy.cache = Some(ResponseCache::default());
    if !policy.enforce.contains(&TrafficField::Cache) {
        policy.enforce.push(TrafficField::Cache);
    }
    policy
}

/// Returns the route with failing rules in place of those that cannot be parsed, and the reasons.
fn refuse_route(mut object: Object) -> (Route, String) {
    let rules = match object.insert("rules".into(), Value::Array(Vec::new())) {
        Some(Value::Array(rules)) => rules,
        _ => Vec::new(),
    };
    // An unknown field outside of the rules may restrict all of them.
    let (mut route, problem) = match Route::deserialize(Value::Object(object.clone())) {
        Ok(route) => (route, None),
        Err(error) => {
            let created = field(&object, "created").unwrap_or(i64::MAX);
            let attachments = field(&object, "attachments").unwrap_or_default();
            (Route { created, attachments, rules: Vec::new() }, Some(describe(&error)))
        }
    };
    let mut messages: Vec<String> = problem.iter().cloned().collect();
    for (index, value) in rules.iter().enumerate() {
        let rule = match &problem {
            Some(problem) => Err(problem.clone()),
            None => RouteRule::deserialize(value).map_err(|error| {
                let message = describe(&error);
                messages.push(format!("rule {index}: {message}"));
                message
            }),
        };
        route.rules.push(rule.unwrap_or_else(|message| failing_rule(index, value, &message)));
    }
    (route, messages.join("; "))
}

/// Returns a rule that fails the requests that an unsupported rule matches, and more if its matches are not understood.
fn failing_rule(position: usize, rule: &Value, message: &str) -> RouteRule {
    let object = rule.as_object().cloned().unwrap_or_default();
    let matches = object.get("matches").and_then(Value::as_array).into_iter().flatten();
    let path_only = |value: &Value| RouteMatch {
        path: value.as_object().and_then(|object| field(object, "path")).unwrap_or_default(),
        ..RouteMatch::default()
    };
    let mut matches: Vec<_> =
        matches.map(|value| RouteMatch::deserialize(value).unwrap_or_else(|_| path_only(value))).collect();
    if matches.is_empty() {
        matches.push(RouteMatch::default());
    }
    let index = field(&object, "index").unwrap_or(position);
    RouteRule {
        index,
        name: field(&object, "name"),
        matches,
        action: fail(message),
        guards: Guards::default(),
    }
}

fn fail(message: &str) -> RuleAction {
    RuleAction::Fail(refused(message))
}

fn refused(message: &str) -> Fault {
    Fault { reason: "RefusedByDataPlane".into(), message: message.into() }
}

/// Returns a field, if it is there and can be parsed.
fn field<T: DeserializeOwned>(object: &Object, name: &str) -> Option<T> {
    T::deserialize(object.get(name)?).ok()
}

/// Returns the message without the position in the JSON and the list of known fields.
fn describe(error: &Error) -> String {
    let message = error.to_string();
    let message = message.split(" at line ").next().unwrap_or_default();
    let known = if message.starts_with("unknown ") { message.find(", expected") } else { None };
    message[..known.unwrap_or(message.len())].into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn traffic_policy_that_is_too_large_keeps_its_body_limit_and_the_cache_off() {
        let policy = without_cache(TrafficPolicy { request_body: Some(5), ..TrafficPolicy::default() });
        let policy = Resource::TrafficPolicy("shop/own".into(), policy.into());
        assert_eq!(policy.failing("too large"), policy);
    }

    #[test]
    fn rate_limit_policy_that_is_too_large_fails_all_requests() {
        let policy = |exempt_addresses, quota| {
            let (name, matches, key) = Default::default();
            let limit = Limit {
                name,
                matches,
                exempt_addresses,
                key,
                ipv4_prefix: 32,
                ipv6_prefix: 64,
                quota,
                max_keys: 1,
            };
            let policy = RateLimitPolicy { limits: vec![limit], ..RateLimitPolicy::default() };
            Resource::RateLimitPolicy("shop/own".into(), policy.into())
        };
        let large = policy(vec!["10.0.0.0/8".into()], crate::Quota::Concurrent(5));
        assert_eq!(large.failing("too large"), policy(Vec::new(), Limit::INVALID));
    }
}
