//! Backends as data planes get them: their endpoints, with the settings of policies, XBackends and InferencePools.

use std::sync::Arc;

use postern_api::types::{
    BackendParameters, BackendPolicy, BackendSetting, BackendTlsPolicy, SendTo, ZoneBalancing,
};
use postern_config::{
    Algorithm, Backend, BackendKey, BackendKind, BackendSettings, BackendTls, Balancing, CertificateKey,
    Fallback, LeafCheck, LoadBalancing, ObjectKey, Resource,
};

use crate::backend::destination::{Destination, failing};
use crate::backend::endpoints::{self, Reach};
use crate::filters::own::OwnFilters;
use crate::filters::own::backend::FilterTls;
use crate::gateway::OurGateway;
use crate::inputs::targets::Target;
use crate::inputs::{Inputs, Memo};
use crate::policy::{self, Scope, backend_tls, backend_traffic};
use crate::refusal::{Reason, Refusal};
use crate::stage::Context;
use crate::tls::authorities::Found;
use crate::tls::certificates::Pair;

/// The backends that any Gateway of ours forwards to.
pub(crate) type ServedBackends = Memo<BackendKey, ServedBackend>;

/// A backend with all that it refers to, whichever Gateway forwards to it.
#[derive(Debug)]
pub(crate) struct ServedBackend {
    backend: Arc<Backend>,
    reach: Reach,
    authorities: Vec<Found>,
    /// The client certificate that every Gateway presents to the backend. If `None`, each Gateway presents its own.
    certificate: Option<(CertificateKey, Pair)>,
    /// The settings of the backend's BackendPolicies, without `fallback`.
    settings: Option<Arc<BackendSettings>>,
    /// The settings of the backend's BackendPolicies including `fallback`, if the backend has a standby to fail over to.
    with_fallback: Option<Arc<BackendSettings>>,
    /// Whether a filter asks for the backend's cluster IP, whatever the parameters say.
    uses_cluster_ip: bool,
}

/// The backend that a BackendPolicy names as the `fallback` of another backend.
pub(crate) struct Standby<'c> {
    pub(crate) policy: &'c ObjectKey,
    pub(crate) fallback: Fallback,
    pub(crate) flaw: Option<StandbyFlaw>,
}

/// Why the `fallback` backend of a BackendPolicy, its standby, gets no traffic.
#[derive(Clone, Copy)]
pub(crate) enum StandbyFlaw {
    /// The standby is the backend itself.
    Itself,
    /// The standby would get in cleartext what the backend gets over TLS.
    Cleartext,
    /// The standby may present any certificate, while the backend's is verified or pinned.
    Unverified,
    /// The standby's own settings cannot be honored, so it has no endpoints.
    Faulty,
}

impl<'c> Standby<'c> {
    /// Finds the `fallback` of a backend; `None` if it has none, if the reference cannot be followed, or if the backend fails
    /// closed or is a picker.
    pub(crate) fn of(context: &'c Context<'_>, key: &BackendKey) -> Option<Self> {
        let policy = policy::backend::fallback_policy(&context.inputs, key).filter(|_| !key.is_picker())?;
        let fallback = policy::backend::fallback(&context.inputs, policy)?.ok()?;
        // Endpoints are left out, so that a change of a fallback's pods does not invalidate all backends that fail over to it.
        let bare = |key: &BackendKey| Some(ServedBackend::alone(context, key, Default::default)?.backend);
        let (target, standby) =
            (bare(key).filter(|target| target.fault.is_none())?, bare(&fallback.backend)?);
        let flaw = if fallback.backend == key.without_filter() {
            Some(StandbyFlaw::Itself)
        } else if standby.fault.is_some() {
            Some(StandbyFlaw::Faulty)
        } else if target.tls.is_some() && standby.tls.is_none() {
            Some(StandbyFlaw::Cleartext)
        } else {
            (is_verified(&target) && !is_verified(&standby)).then_some(StandbyFlaw::Unverified)
        };
        Some(Self { policy, fallback, flaw })
    }
}

/// Returns whether a policy that a user wrote, and that was not made from an Ingress, may turn on TLS for a backend.
fn has_written_tls(inputs: &Inputs<'_>, key: &BackendKey) -> bool {
    let target = Target { kind: key.kind.into(), key: key.object.clone() };
    inputs.policies_of::<BackendTlsPolicy>(&target).iter().any(|(entry, _)| !entry.policy.is_converted())
        || inputs.policies_of::<BackendPolicy>(&target).iter().any(|(entry, policy)| {
            !entry.policy.is_converted() && (policy.spec.tls.is_some() || !policy.spec.unknown.is_empty())
        })
}

fn is_verified(backend: &Backend) -> bool {
    backend.tls.as_ref().is_some_and(|tls| tls.verify != Some(LeafCheck::None))
}

/// A backend as the data planes of one Gateway get it.
pub(crate) struct AtGateway {
    pub(crate) backend: Arc<Backend>,
    /// Which endpoints to prefer; `None` if all are equal.
    pub(crate) balancing: Option<Arc<Balancing>>,
    /// The client certificate and the CAs for TLS with the backend.
    pub(crate) credentials: Vec<Resource>,
}

impl ServedBackend {
    /// Resolves a backend that a route or a listener refers to; `None` for an XBackend or an InferencePool that is gone.
    pub(crate) fn new(context: &Context<'_>, key: &BackendKey) -> Option<Self> {
        let mut served = Self::alone(context, key, || endpoints::of_backend(&context.inputs, key))?;
        // A fallback backend with invalid settings stays in the configuration, so that the object with the mistake gets a status.
        if let Some(Standby { policy, fallback, flaw: None | Some(StandbyFlaw::Faulty) }) =
            Standby::of(context, key)
        {
            let mut settings = served.settings.as_deref().cloned().unwrap_or_default();
            settings
                .origins
                .insert(policy::backend::name_of(BackendSetting::Fallback).into(), policy.to_string());
            settings.fallback = Some(fallback);
            served.with_fallback = Some(Arc::new(settings));
        }
        Some(served)
    }

    /// Returns the backends that data planes need for this one: its standby and its picker. They need no further ones.
    pub(crate) fn indirect(&self) -> Vec<BackendKey> {
        let standby = self.with_fallback.iter().flat_map(|settings| &settings.fallback).map(|it| &it.backend);
        standby.chain(self.backend.picker.iter().map(|picker| &picker.backend)).cloned().collect()
    }

    /// Returns the settings of the backend's BackendPolicies. A backend that is only used as the fallback of others gets no
    /// `fallback` of its own, because a request fails over only once.
    pub(crate) fn settings(
        &self,
        is_only_standby: bool,
        parameters: BackendParameters,
    ) -> Option<Arc<BackendSettings>> {
        let settings =
            self.with_fallback.as_ref().filter(|_| !is_only_standby).or(self.settings.as_ref()).cloned();
        let has_choice = self.backend.endpoints.len() > 1 || self.backend.external_hostname.is_some();
        if parameters.round_robin != Some(true) || !has_choice {
            return settings;
        }
        let mut settings = settings.as_deref().cloned().unwrap_or_default();
        settings
            .load_balancing
            .get_or_insert(LoadBalancing { algorithm: Algorithm::RoundRobin, ..LoadBalancing::default() });
        Some(Arc::new(settings))
    }

    /// Resolves a backend without its fallback. `endpoints` returns those of a Service or a ServiceImport.
    fn alone(
        context: &Context<'_>,
        key: &BackendKey,
        endpoints: impl FnOnce() -> (Backend, Reach),
    ) -> Option<Self> {
        let Some(name) = key.filter.as_deref().filter(|_| !key.is_picker()) else {
            return Self::unfiltered(context, key, endpoints, true);
        };
        let filter = context.results::<OwnFilters>().get(&context.inputs, name)?.backend.as_ref()?;
        let applies_tls = !filter.overrides_ingresses || has_written_tls(&context.inputs, key);
        let mut served = Self::unfiltered(context, key, endpoints, applies_tls)?;
        if served.backend.fault.is_some() {
            return Some(served);
        }
        served.uses_cluster_ip = filter.uses_cluster_ip;
        // A backendRef with a Backend filter is counted against the backend's `limits` separately, so filters of another
        // namespace could multiply those limits. A filter without TLS that was made from an Ingress is exempt: Ingresses that
        // were served before the annotation `service-upstream` had an effect have to keep working.
        let evades_limits = name.namespace != key.object.namespace
            && served.settings.as_ref().is_some_and(|settings| settings.limits.is_some())
            && (filter.tls.is_some() || !name.is_converted());
        let tls = if evades_limits {
            Some(Err(Reason::NotAllowed.because(format!(
                "HTTPFilter `{name}` would bypass the `limits` of `{}` in another namespace: remove its `tls` and `useClusterIP`",
                key.object
            ))))
        } else {
            filter.tls.as_ref().map(|wanted| served.tls_of_filter(context, key, wanted))
        };
        if let Some(tls) = tls {
            if tls.is_err() {
                served.reach = Reach::default();
            }
            served.backend = Arc::new(with_tls(Backend::clone(&served.backend), Some(&tls)));
        }
        Some(served)
    }

    /// Merges a Backend filter's TLS settings and credentials into the backend's. A filter cannot replace the owner's
    /// verification.
    fn tls_of_filter(
        &mut self,
        context: &Context<'_>,
        key: &BackendKey,
        wanted: &FilterTls,
    ) -> Result<BackendTls, Refusal> {
        self.certificate = wanted.certificate.clone().or(self.certificate.take());
        let client_certificate = self.certificate.as_ref().map(|(name, _)| name.clone());
        let own = self.backend.tls.as_ref();
        if let Some(own) = own.filter(|_| is_verified(&self.backend)) {
            return Ok(BackendTls { client_certificate, ..own.clone() });
        }
        let hostname = match wanted.hostname.as_ref().or(own.map(|own| &own.hostname)) {
            Some(hostname) => hostname.clone(),
            None => policy::backend::tls::default_hostname(&context.inputs, key)
                .map_err(|why| Reason::Invalid.because(why))?,
        };
        self.authorities.clone_from(&wanted.authorities);
        Ok(BackendTls {
            hostname,
            subject_alt_names: Vec::new(),
            authorities: wanted.authorities.iter().map(|(name, _)| name.clone()).collect(),
            client_certificate,
            verify: wanted.authorities.is_empty().then_some(LeafCheck::None),
            groups: own.map(|own| own.groups.clone()).unwrap_or_default(),
        })
    }

    /// Resolves a backend for references without a Backend filter. The TLS of its policies is used only if `applies_tls` is set.
    fn unfiltered(
        context: &Context<'_>,
        key: &BackendKey,
        endpoints: impl FnOnce() -> (Backend, Reach),
        applies_tls: bool,
    ) -> Option<Self> {
        let inputs = &context.inputs;
        let mut settings = policy::backend::settings(inputs, key);
        // A pool with a picker needs an algorithm too, because the picker may fail open.
        if key.kind == BackendKind::InferencePool {
            let by_prefix = LoadBalancing { algorithm: Algorithm::Prefix, ..LoadBalancing::default() };
            settings.get_or_insert_default().load_balancing.get_or_insert(by_prefix);
        }
        let settings = settings.map(Arc::new);
        let without_ca =
            policy::backend::tls::decided(inputs, key).filter(|_| applies_tls).map(|(_, tls)| tls);
        let without_ca = without_ca.or_else(|| policy::backend::tls::misdirected(inputs, key).map(Err));
        let without_ca = without_ca.or_else(|| policy::backend::tls::of_picker(inputs, key));
        if key.kind.selects_pods() {
            let destination = Destination::of(context, key.kind, &key.object)?;
            let (authorities, certificate) = destination.references();
            let (mut backend, mut reach) = destination.backend(inputs);
            if let Some(tls) = without_ca.as_ref().filter(|_| backend.fault.is_none()) {
                backend = Arc::new(with_tls(Backend::clone(&backend), Some(tls)));
                reach = if tls.is_ok() { reach } else { Reach::default() };
            }
            return Some(Self {
                backend,
                reach,
                authorities: authorities.to_vec(),
                certificate: certificate.cloned(),
                settings,
                with_fallback: None,
                uses_cluster_ip: false,
            });
        }
        let scope = Scope::backend(inputs, key);
        let setting = backend_tls::setting(context, &scope).filter(|_| applies_tls);
        let (backend, reach) = endpoints();
        let backend = with_tls(backend, setting.map(|setting| &setting.tls).or(without_ca.as_ref()));
        let honored = setting.filter(|setting| setting.tls.is_ok());
        Some(Self {
            // A backend that fails closed must not be reachable by its cluster IP either.
            reach: if backend.fault.is_none() { reach } else { Reach::default() },
            backend: Arc::new(backend_traffic::apply(inputs, &scope, backend)),
            authorities: honored.map(|setting| setting.authorities.found.clone()).unwrap_or_default(),
            certificate: None,
            settings,
            with_fallback: None,
            uses_cluster_ip: false,
        })
    }

    /// Returns the backend for one Gateway, with that Gateway's parameters and client certificate. Data planes get the
    /// certificate's private key only if a backend uses TLS.
    pub(crate) fn at_gateway(&self, key: &BackendKey, gateway: &OurGateway) -> AtGateway {
        if self.backend.tls.as_ref().is_some_and(|tls| tls.verify == Some(LeafCheck::None))
            && let Some(refusal) = policy::backend::tls::forbidden(gateway.backends)
        {
            let of_picker = "the picker's certificate is not verified, which `backends.unverifiedTLS` in the parameters of the \
                             Gateway or its class forbids: give the picker's Service a BackendTLSPolicy";
            let refusal = if key.is_picker() { refusal.reason.because(of_picker) } else { refusal };
            let backend = Arc::new(failing(&refusal));
            return AtGateway { backend, balancing: None, credentials: Vec::new() };
        }
        let (mut backend, balancing) = self.reached(gateway.backends);
        let mut certificate = self.certificate.as_ref();
        let of_gateway = gateway
            .client_certificate
            .as_ref()
            .filter(|_| key.kind != BackendKind::XBackend && certificate.is_none());
        if let (Some(tls), Some((name, _))) = (&self.backend.tls, of_gateway) {
            let tls = BackendTls { client_certificate: Some(name.clone()), ..tls.clone() };
            backend = Arc::new(Backend { tls: Some(tls), ..Backend::clone(&backend) });
            certificate = of_gateway;
        }
        let authorities = self.authorities.iter().cloned().map(|(name, it)| Resource::Authority(name, it));
        let certificate =
            certificate.map(|(name, pair)| Resource::Certificate(name.clone(), pair.certificate.clone()));
        let balancing = (balancing != Balancing::default()).then(|| Arc::new(balancing));
        AtGateway { backend, balancing, credentials: authorities.chain(certificate).collect() }
    }

    /// Returns the backend with either its pod addresses or its cluster IPs, as the Gateway's parameters or a filter ask, and the
    /// IP family and zones to prefer among those addresses.
    fn reached(&self, parameters: BackendParameters) -> (Arc<Backend>, Balancing) {
        if (self.uses_cluster_ip || parameters.send_to == Some(SendTo::ClusterIp))
            && let Some((endpoints, balancing)) = self.reach.by_cluster_ip()
        {
            return (Arc::new(Backend { endpoints, ..Backend::clone(&self.backend) }), balancing);
        }
        let mut balancing = Balancing { family: self.reach.family, ..Balancing::default() };
        if parameters.zones == Some(ZoneBalancing::FollowHints) {
            balancing.zones.clone_from(&self.reach.zones);
        }
        (self.backend.clone(), balancing)
    }
}

/// Returns a backend with the TLS that a policy asks for. A policy that cannot be honored leaves no endpoint to send anything to.
fn with_tls(backend: Backend, tls: Option<&Result<BackendTls, Refusal>>) -> Backend {
    match tls {
        None => backend,
        Some(Ok(tls)) => Backend { tls: Some(tls.clone()), ..backend },
        Some(Err(refusal)) => failing(refusal),
    }
}
