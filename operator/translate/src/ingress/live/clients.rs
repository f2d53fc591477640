//! The validation of client certificates that `auth-tls-secret` asks of the listener that a host has to itself.
//!
//! The converted routes have an AccessPolicy that requires this very validation, so they refuse requests wherever it is not in force.

use postern_api::types::Ingress;
use postern_config::{ClientValidation, ObjectKey};

use crate::gateway::clients;
use crate::inputs::annotated::{annotation, reference};
use crate::inputs::grants::Referrer;
use crate::inputs::{Input, Inputs};
use crate::refusal::Refusal;
use crate::tls::authorities::Found;

/// What an Ingress asks of the clients of its hosts.
#[derive(Clone, Debug)]
pub(crate) struct ClientCa {
    /// The namespace of the Ingress.
    namespace: String,
    secret: ObjectKey,
    is_optional: bool,
}

/// The validation as data planes get it.
#[derive(Clone, Debug)]
pub(crate) struct HostClients {
    /// The part of the listener.
    pub(crate) validation: ClientValidation,
    /// The CAs and the revocation lists that it names.
    pub(crate) authorities: Vec<Found>,
}

impl ClientCa {
    /// Reads the annotations of an Ingress. Returns `None` if they name no CA, and `Some(None)` if they turn validation off.
    pub(super) fn new(key: &ObjectKey, ingress: &Ingress) -> Option<Option<Self>> {
        let secret = reference(annotation(ingress, "auth-tls-secret")?, &key.namespace)?;
        let mode = annotation(ingress, "auth-tls-verify-client").unwrap_or_default();
        let is_optional = ["optional", "optional_no_ca"].contains(&mode);
        Some((mode != "off").then(|| Self { namespace: key.namespace.clone(), secret, is_optional }))
    }

    /// Reads the Secret.
    pub(super) fn resolve(&self, inputs: &Inputs<'_>) -> Result<HostClients, Refusal> {
        let from = Referrer { kind: <Ingress as Input>::KIND, namespace: &self.namespace };
        let found = clients::of_secret(inputs, from, &self.secret, self.is_optional, false);
        let validation =
            found.validation.map_err(|refusal| found.authorities.refusal.clone().unwrap_or(refusal))?;
        let lists = found.revocation_lists?;
        let revocation_lists = lists.iter().map(|(key, _)| key.clone()).collect();
        Ok(HostClients {
            validation: ClientValidation { revocation_lists, ..validation },
            authorities: found.authorities.found.into_iter().chain(lists).collect(),
        })
    }
}
