//! The differences of a Gateway between two versions, as data.

use std::collections::BTreeSet;

use postern_compare::Undecided;
use postern_config::{BackendKey, Port};
use serde::Serialize;

use super::access::AccessChange;
use super::fields;
use super::limits::LimitChange;
use super::reach::Reach;
use super::trust::TrustChange;
use crate::describe::policy::Setting;
use crate::describe::sample::Sample;

/// What changes at one Gateway.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct GatewayView {
    /// The Gateway, as `namespace/name`.
    pub gateway: String,
    /// What changes for all requests of a listener, whichever rule takes the requests.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub listeners: Vec<ListenerChange>,
    /// The changes of routing, in the order of hosts and rules.
    pub changes: Vec<Change>,
    /// The settings of policies that change, in the order of the API.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<SettingChange>,
    /// The changes of protection by AccessPolicies.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access: Vec<AccessChange>,
    /// The limits of RateLimitPolicies that are added, removed or changed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<LimitChange>,
    /// The changes of backend TLS, of CA bundles, and of the parameters that decide about client addresses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trust: Vec<TrustChange>,
    /// All other changes: of parameters, addresses, telemetry, certificates, and the destinations of backends.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<TrustChange>,
    /// Hosts that may have further changes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undecided: Vec<UndecidedHosts>,
}

/// What changes between the listeners that take the same hosts.
#[derive(Serialize)]
pub struct ListenerChange {
    /// The port of the listeners.
    pub port: Port,
    /// The hostname of the listeners, or `*` for all hosts.
    pub hostname: String,
    /// What the old listener does. Absent if no listener took the hosts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old: Option<Vec<String>>,
    /// What the new listener does. Absent if no listener takes the hosts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new: Option<Vec<String>>,
    /// Whether the listener's own checks may admit more.
    #[serde(skip)]
    pub may_weaken: bool,
}

/// Requests or connections whose answer changes in the same way.
#[derive(Serialize)]
pub struct Change {
    /// The hostname of the route.
    pub hostname: String,
    /// What took the requests or connections before.
    pub old: Taken,
    /// What takes the requests or connections now.
    pub new: Taken,
    /// Why the requests or connections are handled differently now.
    pub because: String,
    /// One example for each match of the rules.
    pub examples: Vec<Example>,
    /// The number of logged requests that the change concerns, if there is a log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requests: Option<u64>,
    /// Whether the change only adds or removes a rule that Postern generates for Ingresses, next to changes of users' rules.
    #[serde(rename = "isFolded", skip_serializing_if = "std::ops::Not::not")]
    pub is_folded: bool,
    /// Whether the requests may get past a redirect to HTTPS, a filter or a refusal, or around the checks of a backend.
    #[serde(skip)]
    pub may_weaken: bool,
    /// The namespaces of the old and the new route, and of the backends of their rules.
    #[serde(skip)]
    pub(super) namespaces: BTreeSet<String>,
}

/// A setting that changes in the same way for some rules or backends.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SettingChange {
    /// The name of the setting's field in the API.
    pub name: &'static str,
    /// The old setting. Absent if it was not set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old: Option<Setting>,
    /// The new setting. Absent if it is not set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new: Option<Setting>,
    /// The requests or connections that the change concerns.
    #[serde(flatten)]
    pub reach: Reach,
    /// The backends for which a setting of a BackendPolicy changes.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub backends: BTreeSet<BackendKey>,
}

/// A rule or route, and what it answers.
#[derive(Debug, Eq, PartialEq, Serialize)]
pub struct Taken {
    /// The rule or route. Absent if none takes the requests or connections.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// What the rule or route does: its backends or response, filters, timeouts and so on.
    pub answer: Vec<String>,
}

/// A request or connection that is answered differently.
#[derive(Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Example {
    /// An HTTP request.
    Request(Sample),
    /// A connection or a datagram.
    Connection {
        /// The listener port.
        port: Port,
        /// The server name, if connections begin with TLS.
        #[serde(skip_serializing_if = "Option::is_none")]
        server_name: Option<String>,
    },
}

/// Hosts whose requests could not all be compared.
#[derive(Serialize)]
pub struct UndecidedHosts {
    /// The listener port.
    pub port: Port,
    /// The hostname, possibly a wildcard, whose requests could not all be compared.
    pub hostname: String,
    /// Why the requests could not be compared.
    pub because: String,
}

impl GatewayView {
    /// Leaves out the changes that concern only the routes of other namespaces.
    pub(super) fn keep_routes_of(&mut self, namespace: &str) {
        let concerns = |reach: &Reach| reach.namespaces.is_empty() || reach.namespaces.contains(namespace);
        self.changes.retain(|change| change.namespaces.contains(namespace));
        self.settings.retain(|change| concerns(&change.reach));
        self.access.retain(|change| concerns(&change.reach));
        self.limits.retain(|change| concerns(&change.reach));
    }

    /// Returns whether nothing changes.
    pub(super) fn is_empty(&self) -> bool {
        self.listeners.is_empty()
            && self.changes.is_empty()
            && self.settings.is_empty()
            && self.access.is_empty()
            && self.limits.is_empty()
            && self.trust.is_empty()
            && self.others.is_empty()
            && self.undecided.is_empty()
    }
}

impl Change {
    /// Adds how the requests get around the checks of a backend, if they do.
    pub(super) fn add_bypass(&mut self, bypass: Option<String>) {
        if let Some(bypass) = bypass {
            self.because += &format!("; {bypass}");
            self.may_weaken = true;
        }
    }

    /// Returns whether two changes differ only in their examples.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (&self.hostname, &self.old, &self.new) == (&other.hostname, &other.old, &other.new)
    }
}

impl SettingChange {
    /// Returns the old and the new value for people, with the fields that tell them apart if their descriptions do not.
    pub fn sides(&self) -> [String; 2] {
        [(&self.old, &self.new), (&self.new, &self.old)].map(|(setting, other)| {
            let Some(setting) = setting else { return "not set".into() };
            let mut parts = setting.described.description.clone();
            if let Some(other) = other.as_ref().filter(|other| other.described.description == parts) {
                let [own, others] = [setting, other].map(|setting| fields::of(&setting.described.value, ""));
                parts.extend(own.difference(&others).cloned());
            }
            format!("{}, from {}", parts.join("; "), setting.origin())
        })
    }
}

impl Taken {
    /// Creates the answer for requests or connections that no rule or route takes.
    pub(super) fn nothing(answer: &str) -> Self {
        Self { by: None, answer: vec![answer.into()] }
    }
}

impl UndecidedHosts {
    /// Describes hosts that were not compared.
    pub(super) fn new(Undecided { port, hostname, obstacle }: &Undecided) -> Self {
        Self { port: *port, hostname: hostname.clone(), because: obstacle.to_string() }
    }
}
