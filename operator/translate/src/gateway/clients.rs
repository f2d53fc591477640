//! Client certificate validation of a Gateway's HTTPS listeners (GEP-91).

use std::collections::{BTreeMap, BTreeSet};

use postern_api::types::{ClientValidationMode, FrontendTlsValidation, GatewaySpec, Kind};
use postern_config::{ClientValidation, ObjectKey};

use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::inputs::parents::ParentKey;
use crate::refusal::{Reason, Refusal};
use crate::tls::authorities;
use crate::tls::authorities::{Authorities, Found};

/// How the clients of a port are validated.
#[derive(Debug)]
pub(crate) struct Clients {
    /// As data planes get it. Where it cannot be honored, no client is let in.
    pub(crate) validation: Result<ClientValidation, Refusal>,
    /// The authorities that it names.
    pub(crate) authorities: Authorities,
    /// The revocation lists beside them, for the listeners that ask for those.
    pub(crate) revocation_lists: Result<Vec<Found>, Refusal>,
}

impl Clients {
    /// Returns the same for readers in other namespaces than the Gateway's, who may not know what it refers to.
    fn without_references(mut self, gateway: &ObjectKey) -> Self {
        let refuse = |refusal: Refusal| {
            refusal.reason.because(format!(
                "client certificate validation in `tls.frontend` of Gateway `{gateway}` cannot be applied: see the \
                 conditions of the Gateway"
            ))
        };
        self.revocation_lists = self.revocation_lists.map_err(|refusal| {
            refusal.reason.because(format!(
                "the revocation lists of Gateway `{gateway}` are missing or cannot be read: ask its owner to check ca.crl \
                 beside the CA certificates of `tls.frontend`"
            ))
        });
        self.validation = self.validation.map_err(refuse);
        self.authorities.refusal = self.authorities.refusal.map(refuse);
        self
    }
}

/// Resolves how the clients of these ports are validated. What is not in the result asks for no certificates. `reader` is the object
/// with the listeners, whose author is told what is wrong.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    reader: &ParentKey,
    gateway: &ObjectKey,
    spec: &GatewaySpec,
    ports: BTreeSet<u16>,
) -> BTreeMap<u16, Clients> {
    let Some(tls) = &spec.tls else { return BTreeMap::new() };
    let clients = |port| {
        let clients = of_port(inputs, gateway, tls.client_validation(port)?);
        let may_know = reader.key.namespace == gateway.namespace;
        Some((port, if may_know { clients } else { clients.without_references(gateway) }))
    };
    ports.into_iter().filter_map(clients).collect()
}

fn of_port(inputs: &Inputs<'_>, gateway: &ObjectKey, wanted: &FrontendTlsValidation) -> Clients {
    let from = Referrer { kind: GatewaySpec::KIND, namespace: &gateway.namespace };
    let references = &wanted.ca_certificate_refs;
    let authorities = authorities::resolve(inputs, from, references, Reason::InvalidCACertificateKind);
    let insecure_fallback = match &wanted.mode {
        None | Some(ClientValidationMode::AllowValidOnly) => Ok(false),
        Some(ClientValidationMode::AllowInsecureFallback) => Ok(true),
        Some(ClientValidationMode::Unknown(mode)) => Err(Reason::UnsupportedValue.because(format!(
            "the mode `{mode}` in `tls.frontend` of the Gateway is not supported: use AllowValidOnly or AllowInsecureFallback"
        ))),
    };
    let validation = authorities.require_one().and(insecure_fallback).map(|insecure_fallback| {
        ClientValidation { authorities: authorities.keys(), insecure_fallback, revocation_lists: Vec::new() }
    });
    Clients { validation, revocation_lists: authorities.revocation_lists(), authorities }
}

/// Returns whether a port accepts clients without a valid certificate although it asks for one.
pub(crate) fn allows_insecure_fallback(spec: &GatewaySpec) -> bool {
    let settings = spec.tls.iter().flat_map(|tls| tls.port_settings());
    let mut validations = settings.filter_map(|(_, settings)| settings.validation.as_ref());
    validations.any(|it| it.mode == Some(ClientValidationMode::AllowInsecureFallback))
}
