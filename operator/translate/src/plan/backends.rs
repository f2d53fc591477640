//! Backends as data planes get them: their endpoints, with the settings of policies and XBackends.

use std::sync::Arc;

use postern_api::types::{BackendTlsPolicy, BackendTrafficPolicy};
use postern_config::{Backend, BackendKey, BackendKind, BackendTls, CertificateKey, Resource};

use crate::backend;
use crate::backend::x_backends::Destinations;
use crate::inputs::{Inputs, Memo};
use crate::policy::Attached;
use crate::policy::backend_tls::{BackendTlsPolicies, TlsSetting, TlsSettings};
use crate::policy::backend_traffic::BackendTrafficPolicies;
use crate::stage::Context;
use crate::tls::authorities::Found;
use crate::tls::certificates::Pair;

/// The backends that any Gateway of ours forwards to.
pub(crate) type ServedBackends = Memo<BackendKey, ServedBackend>;

/// What decides how requests are sent to backends.
pub(crate) struct Policies<'a> {
    /// How to speak TLS with those of Services.
    pub(crate) tls: BackendTlsPolicies<'a>,
    /// How often to retry there, and whether clients stay with an endpoint.
    pub(crate) traffic: BackendTrafficPolicies<'a>,
    /// What XBackends ask for.
    pub(crate) destinations: &'a Destinations,
}

impl<'a> Policies<'a> {
    /// Sorts the policies by their targets.
    pub(crate) fn new(context: &Context<'a>) -> Self {
        let attached = Attached::new(context.inputs.all::<BackendTlsPolicy>());
        Self {
            tls: BackendTlsPolicies { attached, settings: context.results::<TlsSettings>() },
            traffic: BackendTrafficPolicies::new(&context.inputs),
            destinations: context.results::<Destinations>(),
        }
    }
}

/// A backend with all that it refers to, whichever Gateway forwards to it.
#[derive(Debug)]
pub(crate) struct ServedBackend {
    backend: Arc<Backend>,
    authorities: Vec<Found>,
    /// The certificate that every Gateway presents to it. Without one, each presents its own.
    certificate: Option<(CertificateKey, Pair)>,
}

impl ServedBackend {
    /// Resolves a backend that a route or a listener refers to; `None` for an XBackend that is gone.
    pub(crate) fn new(inputs: &Inputs<'_>, key: &BackendKey, policies: &Policies<'_>) -> Option<Self> {
        if key.kind == BackendKind::XBackend {
            let destination = policies.destinations.get(inputs, &key.object)?;
            let (authorities, certificate) = destination.references();
            return Some(Self {
                backend: destination.backend(inputs),
                authorities: authorities.to_vec(),
                certificate: certificate.cloned(),
            });
        }
        // Policies are for Services of their own namespace.
        inputs.depend_on::<BackendTlsPolicy>(&key.object.namespace);
        inputs.depend_on::<BackendTrafficPolicy>(&key.object.namespace);
        let setting = policies.tls.of(inputs, key);
        let backend = with_tls(backend::with_endpoints(inputs, key), setting);
        let honored = setting.filter(|setting| setting.tls.is_ok());
        Some(Self {
            backend: Arc::new(policies.traffic.apply(inputs, key, backend)),
            authorities: honored.map(|setting| setting.authorities.found.clone()).unwrap_or_default(),
            certificate: None,
        })
    }

    /// Returns the backend and the credentials for it, as a Gateway gets them that may have a certificate for backends. Data planes
    /// get its private key only if a backend can ask for it.
    pub(crate) fn at_gateway(
        &self,
        key: &BackendKey,
        of_gateway: Option<&(CertificateKey, Pair)>,
    ) -> (Arc<Backend>, Vec<Resource>) {
        let mut backend = self.backend.clone();
        let mut certificate = self.certificate.as_ref();
        if let (BackendKind::Service, Some(tls), Some((name, _))) = (key.kind, &self.backend.tls, of_gateway)
        {
            let tls = BackendTls { client_certificate: Some(name.clone()), ..tls.clone() };
            backend = Arc::new(Backend { tls: Some(tls), ..Backend::clone(&backend) });
            certificate = of_gateway;
        }
        let authorities = self.authorities.iter().cloned().map(|(name, it)| Resource::Authority(name, it));
        let certificate =
            certificate.map(|(name, pair)| Resource::Certificate(name.clone(), pair.certificate.clone()));
        (backend, authorities.chain(certificate).collect())
    }
}

/// Returns a backend as its BackendTLSPolicy wants it. One that cannot be honored leaves no endpoint to send anything to.
fn with_tls(backend: Backend, setting: Option<&TlsSetting>) -> Backend {
    match setting.map(|setting| &setting.tls) {
        None => backend,
        Some(Ok(tls)) => Backend { tls: Some(tls.clone()), ..backend },
        Some(Err(refusal)) => Backend { fault: Some(refusal.into()), ..Backend::default() },
    }
}
