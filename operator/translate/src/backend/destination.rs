//! What XBackends and InferencePools are translated into: backends that carry their own settings, and may select their own pods.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::kinds;
use postern_api::types::{Object, PodSelectorSpec, Service};
use postern_config::{Backend, BackendKind, CertificateKey, ObjectKey, Transport};

use super::endpoints::{self, NamedPod, Reach};
use super::pools::Pools;
use super::services::name_of;
use super::x_backends::Destinations;
use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, unsupported};
use crate::stage::Context;
use crate::tls::authorities::{Authorities, Found};
use crate::tls::certificates::Pair;
use crate::workload;

/// A translated XBackend or InferencePool.
#[derive(Debug, Default)]
pub(crate) struct Destination {
    /// The backend as data planes get it, before the addresses of its pods are added. One with a fault has no address at all.
    backend: Arc<Backend>,
    /// The Service that selects the object's pods. It stays despite other errors, so the endpoints are ready after a fix.
    pub(crate) pod_selector: Option<Arc<Service>>,
    /// The pod that an Ingress names by its cluster DNS name. Translation resolves it, because data planes do not.
    pub(super) pod: Option<NamedPod>,
    /// Why the object cannot be honored.
    pub(crate) refusal: Option<Refusal>,
    /// Why a reference of the object cannot be resolved.
    pub(crate) unresolved: Option<Refusal>,
    /// The CAs that the object names.
    pub(super) authorities: Authorities,
    /// The client certificate that Gateways present to the backend.
    pub(crate) client_certificate: Option<(CertificateKey, Pair)>,
}

impl Destination {
    /// Looks up an XBackend or an InferencePool; `None` if it does not exist, and for other kinds.
    pub(crate) fn of<'a>(context: &Context<'a>, kind: BackendKind, key: &ObjectKey) -> Option<&'a Self> {
        match kind {
            BackendKind::XBackend => context.results::<Destinations>().get(&context.inputs, key),
            BackendKind::InferencePool => Some(&context.results::<Pools>().get(&context.inputs, key)?.0),
            BackendKind::Service | BackendKind::ServiceImport => None,
        }
    }

    /// Returns all XBackends and InferencePools, and records no dependency.
    pub(crate) fn all<'a>(
        context: &Context<'a>,
    ) -> impl Iterator<Item = (Kind, &'a ObjectKey, &'a Self)> + use<'a> {
        let x_backends = context.results::<Destinations>().iter().map(|(key, it)| (Kind::XBackend, key, it));
        x_backends
            .chain(context.results::<Pools>().iter().map(|(key, pool)| (Kind::InferencePool, key, &pool.0)))
    }

    /// Completes a destination with its backend, or with why the object cannot be honored.
    pub(super) fn with(self, backend: Result<Backend, Refusal>) -> Self {
        let refusal = backend.as_ref().err().cloned();
        Self { backend: Arc::new(backend.unwrap_or_else(|refusal| failing(&refusal))), refusal, ..self }
    }

    /// Returns the backend with the addresses of the object's pods, if it has any, and the zone hints of those addresses.
    pub(crate) fn backend(&self, inputs: &Inputs<'_>) -> (Arc<Backend>, Reach) {
        if let Some(pod) = self.pod.as_ref().filter(|_| self.backend.fault.is_none()) {
            let backend = Backend { endpoints: pod.endpoints(inputs), ..Backend::clone(&self.backend) };
            return (Arc::new(backend), Reach::default());
        }
        let Some(service) = self.pod_selector.as_ref().filter(|_| self.backend.fault.is_none()) else {
            return (self.backend.clone(), Reach::default());
        };
        let (key, mut all, mut reach) = (kinds::key(&service.metadata), BTreeSet::new(), Reach::default());
        for port in service.spec.iter().flat_map(|spec| spec.ports.iter().flatten()) {
            let (endpoints, of_port) = endpoints::of_port(inputs, BackendKind::Service, &key, |slice| {
                endpoints::slice_port(slice, name_of(port), Transport::Tcp)
            });
            all.extend(endpoints);
            reach.add_zones(of_port);
        }
        (Arc::new(Backend { endpoints: all.into_iter().collect(), ..Backend::clone(&self.backend) }), reach)
    }

    /// Returns the CAs and the client certificate that the object refers to.
    pub(crate) fn references(&self) -> (&[Found], Option<&(CertificateKey, Pair)>) {
        match self.backend.tls {
            Some(_) => (&self.authorities.found, self.client_certificate.as_ref()),
            None => (&[], None),
        }
    }
}

/// Returns a backend whose requests fail for this reason.
pub(crate) fn failing(refusal: &Refusal) -> Backend {
    Backend { fault: Some(refusal.into()), ..Backend::default() }
}

/// Returns the Service that the operator creates to find the pods that an object selects in `field`. Fails if an unrelated
/// Service already has that name, since its endpoints would be the wrong ones.
pub(super) fn pod_selector<S: PodSelectorSpec>(
    inputs: &Inputs<'_>,
    object: &Object<S>,
    field: &str,
) -> Result<Arc<Service>, Refusal> {
    let Some(service) = workload::pod_selector(inputs.settings, object) else {
        return unsupported(format!("`{field}.matchLabels` selects no pods: add a label"));
    };
    let (kind, key) = (S::KIND, kinds::key(&service.metadata));
    // The operator adopts a Service of its own that has lost its owner reference.
    let is_ours = |present: &Service| {
        workload::is_of(&present.metadata, object)
            || workload::orphans::orphaned_by(&present.metadata) == Some(&*inputs.settings.controller_name)
    };
    match inputs.object::<Service>(&key) {
        Some(present) if !is_ours(present) => Err(Reason::Invalid.because(format!(
            "this {kind} needs to create Service `{key}` to select its pods, but a Service of that name already exists and \
             does not belong to this {kind}: delete it"
        ))),
        _ => Ok(Arc::new(service)),
    }
}
