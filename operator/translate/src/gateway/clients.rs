//! Client certificate validation of a Gateway's HTTPS listeners: by port (GEP-91), or by the options of one listener.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::relations::{CLIENT_CA_SECRET, client_ca_secret};
use postern_api::types::{ClientValidationMode, FrontendTlsValidation, GatewaySpec, Listener, ProtocolType};
use postern_config::{ClientValidation, ObjectKey};

use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::inputs::parents::ParentKey;
use crate::inputs::referred::{CLIENT_CERTIFICATE, CLIENT_CRL, option};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::tls::authorities;
use crate::tls::authorities::{Authorities, Found};

/// How the client certificates on a port are validated.
#[derive(Debug)]
pub(crate) struct Clients {
    /// The client certificate validation for data planes. If it cannot be honored, all clients are refused.
    pub(crate) validation: Result<ClientValidation, Refusal>,
    /// The CAs that the validation names.
    pub(crate) authorities: Authorities,
    /// The revocation lists that are stored with the CAs, for the listeners whose `tls.options` do not turn them off.
    pub(crate) revocation_lists: Result<Vec<Found>, Refusal>,
}

impl Clients {
    /// Replaces the error messages with ones that name no object, for a ListenerSet outside the Gateway's namespace. Its owner
    /// may not learn which ConfigMaps and Secrets the Gateway refers to.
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

/// Resolves the client validation of each port. Ports that are missing from the result ask for no certificate. `reader` is the
/// Gateway or ListenerSet with the listeners, whose status reports the errors.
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
    let from = Referrer { kind: Kind::Gateway, namespace: &gateway.namespace };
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
        ClientValidation { authorities: authorities.keys(), insecure_fallback, ..ClientValidation::default() }
    });
    Clients { validation, revocation_lists: authorities.revocation_lists(), authorities }
}

/// Resolves the client validation that a listener asks for in its `tls.options`; `None` if it asks for none. `is_port_validated`
/// says whether `tls.frontend` of the Gateway covers the port: a ListenerSet must not override that.
pub(crate) fn of_listener(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    spec: &Listener,
    is_port_validated: bool,
) -> Option<Clients> {
    let (secret, mode) = (option(spec, CLIENT_CA_SECRET), option(spec, CLIENT_CERTIFICATE));
    secret.or(mode)?;
    let wanted = match (secret.map(|it| (it, client_ca_secret(it, from.namespace))), mode) {
        (None, _) => Err((CLIENT_CERTIFICATE, format!("needs `{CLIENT_CA_SECRET}`: add that option"))),
        _ if spec.protocol != ProtocolType::Https => {
            Err((CLIENT_CA_SECRET, "needs a listener of protocol HTTPS: remove it, or change the protocol".into()))
        }
        _ if is_port_validated => Err((
            CLIENT_CA_SECRET,
            "cannot replace `tls.frontend` of the Gateway, which covers this port: remove it, or use another port".into(),
        )),
        (Some((value, None)), _) => Err((CLIENT_CA_SECRET, format!("is `{value}`: use `NAME` or `NAMESPACE/NAME`"))),
        (Some((_, Some(key))), None | Some("Required")) => Ok((key, false)),
        (Some((_, Some(key))), Some("Optional")) => Ok((key, true)),
        (_, Some(mode)) => Err((CLIENT_CERTIFICATE, format!("is `{mode}`: use `Required` or `Optional`"))),
    };
    Some(match wanted {
        Ok((key, allows_none)) => {
            of_secret(inputs, from, &key, allows_none, option(spec, CLIENT_CRL) == Some("true"))
        }
        Err((name, problem)) => Clients {
            validation: Err(Reason::UnsupportedValue.because(format!("`{name}` in `tls.options` {problem}"))),
            authorities: Authorities::default(),
            revocation_lists: Ok(Vec::new()),
        },
    })
}

/// Resolves a client validation by the CAs in a Secret. The Secret's revocation lists always apply, and `needs_lists` requires
/// some.
pub(crate) fn of_secret(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    secret: &ObjectKey,
    allows_none: bool,
    needs_lists: bool,
) -> Clients {
    let authorities = authorities::of_secret(inputs, from, secret, needs_lists);
    let validation = authorities.require_one().map(|()| ClientValidation {
        authorities: authorities.keys(),
        allows_none,
        ..ClientValidation::default()
    });
    let revocation_lists =
        if authorities.has_revocation_lists() { authorities.revocation_lists() } else { Ok(Vec::new()) };
    Clients { validation, revocation_lists, authorities }
}

/// Returns whether a port accepts clients without a valid certificate although it asks for one.
pub(crate) fn allows_insecure_fallback(spec: &GatewaySpec) -> bool {
    let settings = spec.tls.iter().flat_map(|tls| tls.port_settings());
    let mut validations = settings.filter_map(|(_, settings)| settings.validation.as_ref());
    validations.any(|it| it.mode == Some(ClientValidationMode::AllowInsecureFallback))
}
