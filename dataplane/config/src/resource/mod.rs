//! Keyed resources: the units in which a configuration is sent, served and refused.

mod refusal;
mod version;

use std::convert::Infallible;
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::de::Error;
use serde::{Deserialize, Serialize};

pub use self::refusal::Refusal;
pub use self::version::{Digest, Inventory, MAX_RESOURCE_SIZE, TOO_LARGE, Version, VersionedConfig};
use crate::model::monitoring::{IngressMetrics, RouteOrigin};
use crate::{
    AccessLogSettings, AccessPolicy, AttachedLimits, Authority, AuthorityKey, Backend, BackendKey,
    BackendSettings, Balancing, Certificate, CertificateKey, Config, DomainLogin, HiddenClients, Http3,
    IdentityHeaders, KeyExchangeGroup, Layer4Route, Listener, ListenerName, LogLevel, MetricsSettings,
    PodZones, PolicyLevel, PolicyName, RateLimitPolicy, Route, RouteLimits, RouteName, RoutePolicies,
    SessionKey, SessionKeyName, SharedMap, TicketKeys, Tracing, TracingName, TrafficPolicy,
    with_secrets_exposed,
};

/// Changes to a configuration. No key occurs twice, so the order does not matter.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Delta {
    /// Resources that are new or different.
    pub set: Vec<Resource>,
    /// Resources that are gone.
    pub removed: Vec<ResourceKey>,
}

/// Defines [`ResourceKey`] and [`Resource`], and how a [`Config`] holds them, from one line for each kind.
macro_rules! resources {
    ($($prefix:literal => $kind:ident($key:ty, $content:ty) in $field:ident,)+) => {
        /// The key of a resource, unique in its Gateway and printed as `KIND/NAME`.
        #[derive(Clone, Debug, Eq, Hash, Ord, PartialEq, PartialOrd, Serialize, Deserialize)]
        #[serde(from = "String", into = "String")]
        pub enum ResourceKey {
            $(#[doc = concat!("Printed as `", $prefix, "/NAME`.")] $kind($key),)+
            /// The key of a resource that only other versions know, as it was received.
            Unknown(String),
        }

        /// A resource with its key.
        #[derive(Clone, Debug, Eq, PartialEq)]
        pub enum Resource {
            $(#[doc = concat!("An entry of `Config::", stringify!($field), "`.")] $kind($key, Arc<$content>),)+
        }

        impl Config {
            /// Returns the changes that turn this configuration into `newer`.
            pub fn diff(&self, newer: &Self) -> Delta {
                let mut delta = Delta::default();
                $(diff(&mut delta, &self.$field, &newer.$field, ResourceKey::$kind, Resource::$kind);)+
                delta
            }

            /// Applies changes.
            pub fn apply(&mut self, delta: Delta) {
                for key in &delta.removed {
                    match key {
                        $(ResourceKey::$kind(key) => drop(self.$field.remove(key)),)+
                        ResourceKey::Unknown(_) => {}
                    }
                }
                for resource in delta.set {
                    match resource {
                        $(Resource::$kind(key, content) => drop(self.$field.insert(key, content)),)+
                    }
                }
            }

            /// Returns the resource with this key.
            pub fn resource(&self, key: &ResourceKey) -> Option<Resource> {
                Some(match key {
                    $(ResourceKey::$kind(key) => {
                        Resource::$kind(key.clone(), Arc::clone(self.$field.get(key)?))
                    })+
                    ResourceKey::Unknown(_) => return None,
                })
            }
        }

        impl Resource {
            /// Returns the key.
            pub fn key(&self) -> ResourceKey {
                match self {
                    $(Self::$kind(key, _) => ResourceKey::$kind(key.clone()),)+
                }
            }

            /// Returns the content as JSON, with the values of its secrets; equal contents give equal text.
            pub fn body(&self) -> String {
                self.serialize().0
            }

            /// Returns whether the content has a [`Secret`](crate::Secret). This costs as much as [`Self::body`].
            pub fn holds_secret(&self) -> bool {
                self.serialize().1
            }

            fn serialize(&self) -> (String, bool) {
                with_secrets_exposed(|| {
                    let text = match self {
                        $(Self::$kind(_, content) => serde_json::to_string(content),)+
                    };
                    text.expect("our types serialize")
                })
            }

            /// Parses a body, all of whose fields have to be known.
            pub(crate) fn from_body(key: &ResourceKey, body: &[u8]) -> serde_json::Result<Self> {
                Ok(match key {
                    $(ResourceKey::$kind(key) => Self::$kind(key.clone(), Arc::new(serde_json::from_slice(body)?)),)+
                    ResourceKey::Unknown(_) => return Err(Error::custom("its kind is not supported")),
                })
            }
        }

        impl fmt::Display for ResourceKey {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$kind(key) => write!(f, concat!($prefix, "/{}"), key),)+
                    Self::Unknown(text) => f.write_str(text),
                }
            }
        }

        impl FromStr for ResourceKey {
            type Err = Infallible;

            fn from_str(text: &str) -> Result<Self, Infallible> {
                let key = match text.split_once('/') {
                    $(Some(($prefix, name)) if !name.is_empty() => name.parse().ok().map(Self::$kind),)+
                    _ => None,
                };
                Ok(key.unwrap_or_else(|| Self::Unknown(text.into())))
            }
        }
    };
}

resources! {
    "listener" => Listener(ListenerName, Listener) in listeners,
    "listener-groups" => ListenerGroups(ListenerName, Vec<KeyExchangeGroup>) in listener_groups,
    "wildcard-certificates" => WildcardCertificates(ListenerName, Vec<CertificateKey>) in wildcard_certificates,
    "route" => Route(RouteName, Route) in routes,
    "layer4-route" => Layer4Route(RouteName, Layer4Route) in layer4_routes,
    "backend" => Backend(BackendKey, Backend) in backends,
    "certificate" => Certificate(CertificateKey, Certificate) in certificates,
    "authority" => Authority(AuthorityKey, Authority) in authorities,
    "session-key" => SessionKey(SessionKeyName, SessionKey) in session_keys,
    "ticket-keys" => TicketKeys(String, TicketKeys) in ticket_keys,
    "tracing" => Tracing(TracingName, Tracing) in tracing,
    "log-level" => LogLevel(String, LogLevel) in log_level,
    "access-log" => AccessLog(String, AccessLogSettings) in access_log,
    "metrics" => Metrics(String, MetricsSettings) in metrics,
    "balancing" => Balancing(BackendKey, Balancing) in balancing,
    "zones" => Zones(String, PodZones) in zones,
    "backend-settings" => BackendSettings(BackendKey, BackendSettings) in backend_settings,
    "traffic-policy" => TrafficPolicy(PolicyName, TrafficPolicy) in traffic_policies,
    "listener-policies" => ListenerPolicies(ListenerName, Vec<PolicyLevel>) in listener_policies,
    "route-policies" => RoutePolicies(RouteName, RoutePolicies) in route_policies,
    "access-policy" => AccessPolicy(PolicyName, AccessPolicy) in access_policies,
    "hidden-clients" => HiddenClients(String, HiddenClients) in hidden_clients,
    "identity-headers" => IdentityHeaders(RouteName, Vec<IdentityHeaders>) in identity_headers,
    "domain-login" => DomainLogin(PolicyName, DomainLogin) in domain_logins,
    "rate-limit-policy" => RateLimitPolicy(PolicyName, RateLimitPolicy) in rate_limit_policies,
    "listener-limits" => ListenerLimits(ListenerName, Vec<AttachedLimits>) in listener_limits,
    "route-limits" => RouteLimits(RouteName, RouteLimits) in route_limits,
    "ingress-metrics" => IngressMetrics(String, IngressMetrics) in ingress_metrics,
    "route-origin" => RouteOrigin(RouteName, RouteOrigin) in route_origins,
    "http3" => Http3(String, Http3) in http3,
}

impl Delta {
    /// Returns whether there is nothing to change.
    pub fn is_empty(&self) -> bool {
        self.set.is_empty() && self.removed.is_empty()
    }
}

fn diff<K: Clone + Ord, V: PartialEq>(
    delta: &mut Delta,
    old: &SharedMap<K, Arc<V>>,
    new: &SharedMap<K, Arc<V>>,
    key: fn(K) -> ResourceKey,
    resource: fn(K, Arc<V>) -> Resource,
) {
    for change in old.changes(new) {
        match change.new {
            Some(value) => delta.set.push(resource(change.key.clone(), Arc::clone(value))),
            None => delta.removed.push(key(change.key.clone())),
        }
    }
}

impl From<String> for ResourceKey {
    fn from(text: String) -> Self {
        let Ok(key) = text.parse();
        key
    }
}

impl From<ResourceKey> for String {
    fn from(key: ResourceKey) -> Self {
        key.to_string()
    }
}
