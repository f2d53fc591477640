//! Backends as data planes get them: their endpoints, with the settings of policies and XBackends.

use std::sync::Arc;

use postern_config::{Backend, BackendKey, BackendKind, BackendTls, CertificateKey, Resource};

use crate::backend;
use crate::backend::x_backends::Destinations;
use crate::inputs::Memo;
use crate::policy::backend_tls::TlsSetting;
use crate::policy::{Scope, backend_tls, backend_traffic};
use crate::stage::Context;
use crate::tls::authorities::Found;
use crate::tls::certificates::Pair;

/// The backends that any Gateway of ours forwards to.
pub(crate) type ServedBackends = Memo<BackendKey, ServedBackend>;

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
    pub(crate) fn new(context: &Context<'_>, key: &BackendKey) -> Option<Self> {
        let inputs = &context.inputs;
        if key.kind == BackendKind::XBackend {
            let destination = context.results::<Destinations>().get(inputs, &key.object)?;
            let (authorities, certificate) = destination.references();
            return Some(Self {
                backend: destination.backend(inputs),
                authorities: authorities.to_vec(),
                certificate: certificate.cloned(),
            });
        }
        let scope = Scope::backend(inputs, key);
        let setting = backend_tls::setting(context, &scope);
        let backend = with_tls(backend::with_endpoints(inputs, key), setting);
        let honored = setting.filter(|setting| setting.tls.is_ok());
        Some(Self {
            backend: Arc::new(backend_traffic::apply(inputs, &scope, backend)),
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
