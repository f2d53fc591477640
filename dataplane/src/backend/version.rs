//! One version of a backend: its endpoints and settings in one configuration, and what each layer keeps for it.

use std::hash::BuildHasher as _;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use postern_config::{BackendKey, BackendKind, BackendSettings, ExternalHostname, ProxyProtocol, Transport};

use super::admission::Capacity;
use super::endpoints::health::EjectionPolicy;
use super::endpoints::{Endpoint, find};
use super::lineage::{Latest, Lineage};
use super::picker::Picker;
use super::selection::algorithm::Selection;
use super::selection::persistence::Persistence;
use super::selection::preference::Preference;
use super::selection::prefix::Prefix;
use super::selection::retry_budget::RetryBudget;
use crate::net::LogLimits;
use crate::telemetry::traces::request::Callee;
use crate::tls::EndpointTls;

/// A Service port with its current endpoints.
#[derive(Debug)]
pub(crate) struct Backend {
    /// Its key as text, for logs and metrics.
    pub(crate) name: Arc<str>,
    pub(crate) lineage: Arc<Lineage>,
    /// How many versions were published up to this one.
    pub(super) generation: u64,
    /// Set when it is outdated. Whoever still holds it can then find the last version, even after that has been withdrawn.
    pub(super) successor: OnceLock<Arc<Latest>>,
    /// The host of an XBackend, which forward authentication names in `Host`.
    pub(crate) external_hostname: Option<ExternalHostname>,
    pub(super) transport: Transport,
    /// The limit on retries, if there is one. Kept across configuration changes as long as it stays the same.
    pub(crate) retry_budget: Option<Arc<RetryBudget>>,
    pub(super) endpoints: Box<[Arc<Endpoint>]>,
    /// Which of the endpoints are chosen first; `None` if all are equal.
    pub(super) preference: Option<Box<Preference>>,
    /// How an endpoint is chosen; `None` takes the less busy of two.
    pub(super) selection: Option<Box<Selection>>,
    /// Whether it is an InferencePool, or has the algorithm `Prefix`.
    pub(crate) serves_models: bool,
    /// Its part of the placements, if it has that algorithm.
    pub(crate) prefix: Option<Prefix>,
    pub(crate) picker: Option<Arc<Picker>>,
    /// How to speak TLS with the endpoints; `None` speaks cleartext.
    pub(crate) tls: Option<Arc<EndpointTls>>,
    /// How clients stay on one of the endpoints, unless the backendRef says it.
    pub(crate) persistence: Option<Arc<Persistence>>,
    /// Its counts and connections, if its settings have `limits` or `connection`.
    pub(crate) capacity: Option<Arc<Capacity>>,
    /// The version of the PROXY protocol header that begins each connection.
    pub(crate) proxy_protocol: Option<ProxyProtocol>,
    /// What BackendPolicies say about it; `None` if there are none.
    pub(crate) settings: Option<Arc<BackendSettings>>,
    /// Its standby in the same state; `None` also if it has to fail closed.
    pub(crate) standby: Option<BackendIndex>,
    /// Whether the configuration forbids all traffic to it.
    pub(crate) has_fault: bool,
    pub(super) ejection: EjectionPolicy,
    /// Limits the warnings about endpoints that fail. Kept across configuration changes.
    pub(super) health_log: Arc<LogLimits>,
}

/// The index of a backend in the state that it was compiled for.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct BackendIndex(pub(crate) usize);

/// How long a model server may be silent. It sends nothing before the end of a response that is not streamed, and the client libraries
/// of OpenAI and Anthropic wait as long.
const MODEL_IDLE: Duration = Duration::from_secs(600);

/// Leads to the latest version of a backend, and keeps none alive.
#[derive(Clone, Default)]
pub(super) struct WeakBackend(Weak<Lineage>);

impl WeakBackend {
    pub(super) fn of(backend: &Backend) -> Self {
        Self(Arc::downgrade(&backend.lineage))
    }

    /// Returns the latest version; `None` if the backend has left the configuration, and no request holds it.
    pub(super) fn upgrade(&self) -> Option<Arc<Backend>> {
        self.0.upgrade()?.version()
    }
}

impl Backend {
    pub(crate) fn new(
        key: &BackendKey,
        endpoints: impl IntoIterator<Item = Arc<Endpoint>>,
        tls: Option<Arc<EndpointTls>>,
        retry_budget: Option<Arc<RetryBudget>>,
        persistence: Option<Arc<Persistence>>,
        proxy_protocol: Option<ProxyProtocol>,
    ) -> Self {
        let name: Arc<str> = key.to_string().into();
        Self {
            lineage: Arc::new(Lineage::new(Arc::clone(&name))),
            name,
            generation: 0,
            successor: OnceLock::new(),
            external_hostname: None,
            transport: key.port.transport,
            retry_budget,
            endpoints: endpoints.into_iter().collect(),
            preference: None,
            selection: None,
            serves_models: key.kind == BackendKind::InferencePool,
            prefix: None,
            picker: None,
            tls,
            persistence,
            capacity: None,
            proxy_protocol,
            settings: None,
            standby: None,
            has_fault: false,
            ejection: EjectionPolicy::DEFAULT,
            health_log: Arc::new(LogLimits::new()),
        }
    }

    /// Gives it the settings of its BackendPolicies.
    pub(crate) fn with_settings(mut self, settings: Option<&Arc<BackendSettings>>) -> Self {
        self.settings = settings.cloned();
        self.serves_models |= settings.is_some_and(|settings| settings.balances_by_prefix());
        self
    }

    /// Returns how long it may be silent if neither a rule nor a policy says. `default` is that time for other backends.
    pub(crate) fn idle_timeout(&self, default: Duration) -> Duration {
        if self.serves_models { default.max(MODEL_IDLE) } else { default }
    }

    /// Warns that its picker has failed, unless that was said a moment ago.
    pub(crate) fn log_picker_failure(&self, cause: &str) {
        if self.health_log.permits("picker") {
            tracing::warn!(backend = %self.name, cause, "the endpoint picker gave no usable answer");
        }
    }

    /// Returns a digest of the settings that decide which server responds, and what a connection tells it about the client.
    pub(crate) fn origin(&self) -> u64 {
        let external = self.external_hostname.as_ref().map(|external| (&external.hostname, external.port));
        let settings = (external, self.tls.as_ref().map(|tls| tls.id), self.proxy_protocol.is_some());
        foldhash::quality::FixedState::default().hash_one(settings)
    }

    /// Returns whether some of its endpoints may be preferred to others.
    pub(crate) fn has_preference(&self) -> bool {
        self.preference.is_some()
    }

    /// Returns the groups of endpoints whose health is compared. A dual-stack pod is in both, and idle in one of them.
    pub(super) fn peer_groups(&self) -> [&[Arc<Endpoint>]; 2] {
        self.preference.as_ref().map_or([&self.endpoints, &[]], |preference| preference.families())
    }

    pub(crate) fn endpoints(&self) -> &[Arc<Endpoint>] {
        &self.endpoints
    }

    /// Describes one of its endpoints for the span of a request.
    #[inline]
    pub(crate) fn callee(&self, endpoint: &Endpoint) -> Callee<'_> {
        Callee { backend: &self.name, endpoint: endpoint.address, is_tls: self.tls.is_some() }
    }

    /// Returns its endpoints that are ejected or unreachable, or fail their health checks.
    pub(crate) fn unhealthy_endpoints(&self) -> Vec<SocketAddr> {
        self.endpoints
            .iter()
            .filter(|endpoint| !endpoint.health.is_in_service())
            .map(|it| it.address)
            .collect()
    }

    /// Returns the endpoint with this address, if it is there.
    pub(crate) fn find(&self, address: SocketAddr) -> Option<&Arc<Endpoint>> {
        find(&self.endpoints, address)
    }

    /// Returns whether there is an endpoint with this address.
    pub(crate) fn has(&self, address: SocketAddr) -> bool {
        self.find(address).is_some()
    }
}
