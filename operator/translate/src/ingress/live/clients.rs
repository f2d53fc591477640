//! The client certificate validation that the annotation `auth-tls-secret` sets on the dedicated listener of an Ingress's host.
//!
//! If clients must have a certificate, the routes made from the Ingress also get an AccessPolicy that requires validation against
//! that Secret. So the routes refuse requests on any listener that does not validate against it.

use postern_api::types::Ingress;
use postern_config::{ClientValidation, ObjectKey};
use postern_convert::ingress_nginx::{annotation, reference, verify_depth};

use crate::gateway::clients;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::Refusal;
use crate::tls::authorities::Found;

/// The client certificate settings of an Ingress, from its `auth-tls-*` annotations.
#[derive(Clone, Debug)]
pub(crate) struct ClientCa {
    /// The namespace of the Ingress.
    namespace: String,
    secret: ObjectKey,
    mode: Mode,
    depth: u8,
}

/// The value of `auth-tls-verify-client`.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Mode {
    On,
    Optional,
    OptionalNoCa,
    Off,
}

/// The client certificate validation of a host, as data planes get it.
#[derive(Clone, Debug)]
pub(crate) struct HostClients {
    /// The validation settings of the host's listener.
    pub(crate) validation: ClientValidation,
    /// The CAs and the revocation lists that `validation` names.
    pub(crate) authorities: Vec<Found>,
}

impl ClientCa {
    /// Reads the annotations of an Ingress. Returns `None` if they name no CA.
    pub(super) fn new(key: &ObjectKey, ingress: &Ingress) -> Option<Self> {
        let secret = reference(annotation(ingress, "auth-tls-secret")?, &key.namespace)?;
        let mode = match annotation(ingress, "auth-tls-verify-client") {
            Some("optional") => Mode::Optional,
            Some("optional_no_ca") => Mode::OptionalNoCa,
            Some("off") => Mode::Off,
            _ => Mode::On,
        };
        let depth = verify_depth(annotation(ingress, "auth-tls-verify-depth"));
        Some(Self { namespace: key.namespace.clone(), secret, mode, depth })
    }

    /// Returns whether clients are asked for a certificate.
    pub(super) fn asks(&self) -> bool {
        self.mode != Mode::Off
    }

    /// Returns whether clients need a certificate, which an AccessPolicy of the routes enforces.
    pub(super) fn is_required(&self) -> bool {
        self.mode == Mode::On
    }

    /// Reads the CAs and revocation lists from the Secret that `auth-tls-secret` names.
    pub(super) fn resolve(&self, inputs: &Inputs<'_>) -> Result<HostClients, Refusal> {
        let from = Referrer { kind: Kind::Ingress, namespace: &self.namespace };
        let found = clients::of_secret(inputs, from, &self.secret, !self.is_required(), false);
        let validation =
            found.validation.map_err(|refusal| found.authorities.refusal.clone().unwrap_or(refusal))?;
        let lists = found.revocation_lists?;
        let revocation_lists = lists.iter().map(|(key, _)| key.clone()).collect();
        // As in nginx, the handshake succeeds without a valid certificate, and the AccessPolicy of the routes responds with 400.
        let insecure_fallback = inputs.settings.mode().replaces_nginx && self.mode != Mode::Optional;
        let verify_depth = Some(self.depth);
        Ok(HostClients {
            validation: ClientValidation { revocation_lists, insecure_fallback, verify_depth, ..validation },
            authorities: found.authorities.found.into_iter().chain(lists).collect(),
        })
    }
}
