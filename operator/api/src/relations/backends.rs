//! Collects the objects that backends refer to, and the references to backends and to TLS certificates.

use postern_config::{BackendKind, ObjectKey};

use super::{Need, Protection, Reference, Relations};
use crate::kinds::Kind;
use crate::types::{
    AuthorityReference, EndpointSlice, InferencePoolSpec, ObjectReference, SLICE_LABELS,
    SecretObjectReference, Service, XBackendSpec, XBackendTlsMode,
};

/// Returns the Service that a DNS name refers to, if any. A domain other than `cluster.local` may belong to another cluster.
pub fn service_named(host: &str) -> Option<ObjectKey> {
    let host = host.strip_suffix('.').unwrap_or(host);
    let (name, namespace) =
        host.strip_suffix(".cluster.local").unwrap_or(host).strip_suffix(".svc")?.split_once('.')?;
    (!name.is_empty() && !namespace.is_empty() && !namespace.contains('.'))
        .then(|| ObjectKey::new(namespace, name))
}

/// Returns the kind, namespace and name of the Service and of the ServiceImport that an EndpointSlice belongs to.
pub fn services_of(slice: &EndpointSlice) -> impl Iterator<Item = (BackendKind, &str, &str)> {
    let namespace = slice.metadata.namespace.as_deref().unwrap_or_default();
    let labels = slice.metadata.labels.as_ref();
    SLICE_LABELS
        .into_iter()
        .filter_map(move |(kind, label)| Some((kind, namespace, labels?.get(label)?.as_str())))
}

impl Relations {
    pub(super) fn service(&mut self, service: &Service) {
        let alias = service.spec.as_ref().and_then(|spec| service_named(spec.external_name.as_ref()?));
        self.references.extend(alias.map(|key| Reference { kind: Kind::Service, key, need: Need::Whole }));
    }

    pub(super) fn endpoint_slice(&mut self, slice: &EndpointSlice) {
        for (kind, _, name) in services_of(slice) {
            self.parents.extend(self.chosen(kind.as_str(), None, name, Need::Whole));
        }
    }

    pub(super) fn x_backend(&mut self, spec: &XBackendSpec) {
        let XBackendSpec {
            endpoint_selector,
            tls,
            kind: _,
            port: _,
            external_hostname: _,
            session_persistence: _,
            protocol: _,
            unknown: _,
        } = spec;
        self.labels.extend(endpoint_selector.iter().flat_map(|it| it.match_labels.keys().cloned()));
        let Some(tls) = tls else { return };
        tls.client_certificate_ref.iter().for_each(|it| self.certificate(it));
        tls.validation.iter().for_each(|it| self.authorities(&it.ca_certificate_refs));
        self.protection = (tls.mode != XBackendTlsMode::None).then_some(Protection::BackendTls);
    }

    pub(super) fn inference_pool(&mut self, spec: &InferencePoolSpec) {
        let InferencePoolSpec { selector, endpoint_picker_ref, target_ports: _, app_protocol: _, unknown: _ } =
            spec;
        self.labels.extend(selector.match_labels.keys().cloned());
        endpoint_picker_ref.iter().for_each(|picker| self.backend(&picker.into()));
    }

    pub(super) fn backend(&mut self, ObjectReference { kind, namespace, name, port, .. }: &ObjectReference) {
        let need = port.filter(|_| *kind != Kind::InferencePool).map_or(Need::Whole, Need::Port);
        self.references.extend(self.chosen(kind, namespace.as_deref(), name, need));
    }

    pub(super) fn certificate(&mut self, secret: &SecretObjectReference) {
        if secret.group.is_empty() && secret.kind == Kind::Secret {
            self.add(Kind::Secret, secret.namespace.as_deref(), &secret.name, Need::Whole);
        }
    }

    pub(super) fn authorities(&mut self, references: &[AuthorityReference]) {
        for AuthorityReference { group, kind, namespace, name } in references {
            match (group.as_str(), kind.as_str()) {
                ("", "ConfigMap") => self.add(Kind::ConfigMap, namespace.as_deref(), name, Need::Whole),
                (_, "ClusterTrustBundle") => self.add(Kind::ClusterTrustBundle, Some(""), name, Need::Whole),
                _ => {}
            }
        }
    }
}
