//! Translates HTTPFilters of the type Backend. Data planes do not get them as filters: they change how a backendRef connects.

use postern_api::types::{BackendFilterSettings, BackendFilterTls, BackendHttpVersion, HttpFilter, Secret};
use postern_config::{AppProtocol, BackendRef, CertificateKey, Hostname, ObjectKey, RouteKind, Target};

use super::{OwnFilters, check_fields, named};
use crate::filters::{known, paired};
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, invalid};
use crate::tls::authorities::{self, Found};
use crate::tls::certificates::{self, Pair};

/// A translated HTTPFilter of the type Backend.
#[derive(Debug)]
pub(crate) struct BackendFilter {
    key: ObjectKey,
    protocol: Option<AppProtocol>,
    has_sessions: bool,
    pub(crate) tls: Option<FilterTls>,
    pub(crate) uses_cluster_ip: bool,
    /// Whether the filter was made from an Ingress, and has that Ingress's protocol and TLS for the Service port. The TLS
    /// policies that were made from other Ingresses for the same port then do not apply.
    pub(crate) overrides_ingresses: bool,
}

/// The `tls` of a Backend filter.
#[derive(Debug)]
pub(crate) struct FilterTls {
    pub(crate) hostname: Option<Hostname>,
    /// Empty if the backend's certificate is not verified.
    pub(crate) authorities: Vec<Found>,
    pub(crate) certificate: Option<(CertificateKey, Pair)>,
}

impl BackendFilter {
    pub(super) fn new(
        inputs: &Inputs<'_>,
        key: &ObjectKey,
        wanted: &BackendFilterSettings,
    ) -> Result<Self, Refusal> {
        let translate = |wanted: &BackendFilterTls| inputs.on_behalf_of(key, || tls(inputs, key, wanted));
        Ok(Self {
            key: key.clone(),
            protocol: wanted.protocol.map(|version| match version {
                BackendHttpVersion::Http1 => AppProtocol::Http1,
                BackendHttpVersion::Http2 => AppProtocol::H2c,
            }),
            has_sessions: wanted.session_persistence != Some(false),
            tls: wanted.tls.as_ref().map(translate).transpose()?,
            uses_cluster_ip: wanted.use_cluster_ip == Some(true),
            overrides_ingresses: wanted.protocol.is_some()
                && key.is_converted()
                && inputs.settings.mode().separates_backends,
        })
    }

    /// Separates the first valid Backend filter from a backendRef's other filters. A further Backend filter makes the rule fail.
    pub(crate) fn split<'f>(
        inputs: &Inputs<'_>,
        all: &'f OwnFilters,
        namespace: &str,
        filters: &[HttpFilter],
    ) -> (Option<&'f Self>, Vec<HttpFilter>) {
        let mut rest = filters.to_vec();
        let found = filters.iter().enumerate().find_map(|(index, filter)| {
            let key = ObjectKey::new(namespace, named(filter)?);
            known(&filter.unknown).and(paired(filter)).and(check_fields(filter)).ok()?;
            Some((index, all.get(inputs, &key)?.backend.as_ref()?))
        });
        if let Some((index, _)) = found {
            rest.remove(index);
        }
        (found.map(|(_, filter)| filter), rest)
    }

    /// Applies the filter to a backendRef of a route of kind `route`.
    pub(crate) fn apply(&self, reference: &mut BackendRef, route: RouteKind) {
        reference.protocol = self.protocol.filter(|_| route != RouteKind::Grpc).unwrap_or(reference.protocol);
        if !self.has_sessions {
            reference.session_persistence = None;
        }
        if let Target::Backend(backend) = &mut reference.target
            && (self.tls.is_some() || self.uses_cluster_ip || self.overrides_ingresses)
        {
            backend.filter = Some(Box::new(self.key.clone()));
        }
    }
}

fn tls(inputs: &Inputs<'_>, filter: &ObjectKey, wanted: &BackendFilterTls) -> Result<FilterTls, Refusal> {
    let namespace = filter.namespace.as_str();
    let hostname = match wanted.hostname.as_deref().map(str::parse::<Hostname>) {
        None => None,
        Some(Ok(hostname @ Hostname::Exact(_))) => Some(hostname),
        Some(_) => return invalid("`backend.tls.hostname` is invalid: use a DNS name without a wildcard"),
    };
    let mut tls = FilterTls { hostname, authorities: Vec::new(), certificate: None };
    let Some(secret) = &wanted.secret_ref else {
        return if wanted.verify {
            invalid("`backend.tls.verify` needs a CA: add `secretRef`")
        } else {
            Ok(tls)
        };
    };
    let key = ObjectKey::new(secret.namespace.as_deref().unwrap_or(namespace), secret.name.as_str());
    let from = Referrer { kind: Kind::OwnFilter, namespace };
    let unresolved = |refusal: Refusal| Reason::ReferenceUnresolved.because(refusal.message);
    if wanted.verify {
        let authorities = authorities::of_secret(inputs, from, &key, false);
        authorities.require_one().map_err(unresolved)?;
        tls.authorities = authorities.found;
    }
    // Unless Postern is a drop-in for ingress-nginx, an Ingress that does not verify its backend is served even if the Secret
    // with its client certificate is unavailable.
    let is_optional = filter.is_converted() && !inputs.settings.mode().separates_backends;
    let permitted = inputs.permit(from, Kind::Secret, &key);
    if is_optional && (permitted.is_err() || inputs.object::<Secret>(&key).is_none()) {
        return Ok(tls);
    }
    permitted.map_err(unresolved)?;
    let has_entry = |secret: &Secret| {
        ["tls.crt", "tls.key"].iter().any(|name| certificates::raw_entry(secret, name).is_some())
    };
    if inputs.object::<Secret>(&key).is_none_or(|secret| has_entry(secret)) {
        tls.certificate = Some(certificates::of_secret(inputs, key).map_err(unresolved)?);
    }
    Ok(tls)
}
