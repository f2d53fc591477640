//! Collects the objects that GatewayClasses, Gateways, ListenerSets and their parameters refer to.

use postern_config::ObjectKey;
use serde_json::Value;

use super::{Need, Protection, Relations};
use crate::kinds::{Kind, parse};
use crate::types::{
    GatewayClassSpec, GatewaySpec, Listener, ListenerSetSpec, ParametersReference, RouteNamespaces,
};

/// The option of a listener that names the Secret with the CAs of its clients.
pub const CLIENT_CA_SECRET: &str = "postern.dev/client-ca-secret";
/// The JSON pointers in PosternParameters to the collector of traces and the collector of the access log.
pub const PROVIDERS: [&str; 2] = ["/telemetry/tracing/provider", "/telemetry/accessLog/provider"];

/// Reads the `[NAMESPACE/]NAME` of [`CLIENT_CA_SECRET`] for an object in `namespace`.
pub fn client_ca_secret(value: &str, namespace: &str) -> Option<ObjectKey> {
    let (namespace, name) = value.split_once('/').unwrap_or((namespace, value));
    let is_name = |name: &str| {
        !name.is_empty()
            && name.bytes().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || b"-.".contains(&it))
    };
    (is_name(namespace) && is_name(name)).then(|| ObjectKey::new(namespace, name))
}

impl Relations {
    pub(super) fn gateway_class(&mut self, spec: &GatewayClassSpec) {
        let GatewayClassSpec { parameters_ref, controller_name: _, description: _ } = spec;
        parameters_ref.iter().for_each(|it| self.parameters_ref(it));
    }

    pub(super) fn gateway(&mut self, spec: &GatewaySpec) {
        let GatewaySpec {
            gateway_class_name,
            listeners,
            infrastructure,
            allowed_listeners,
            tls,
            addresses: _,
            default_scope: _,
            unknown: _,
        } = spec;
        self.parents.extend(self.chosen("GatewayClass", None, gateway_class_name, Need::Whole));
        listeners.iter().for_each(|it| self.listener(it));
        infrastructure.iter().flat_map(|it| &it.parameters_ref).for_each(|it| self.parameters_ref(it));
        allowed_listeners.iter().flat_map(|it| &it.namespaces).for_each(|it| self.namespaces(it));
        let Some(tls) = tls else { return };
        tls.backend.iter().flat_map(|it| &it.client_certificate_ref).for_each(|it| self.certificate(it));
        for validation in tls.port_settings().flat_map(|(_, port)| &port.validation) {
            self.authorities(&validation.ca_certificate_refs);
            self.protection = Some(Protection::OwnGuard);
        }
    }

    pub(super) fn listener_set(&mut self, spec: &ListenerSetSpec) {
        let ListenerSetSpec { parent_ref: parent, listeners, unknown: _ } = spec;
        self.parents.extend(self.chosen(
            &parent.kind,
            parent.namespace.as_deref(),
            &parent.name,
            Need::Whole,
        ));
        listeners.iter().for_each(|it| self.listener(it));
    }

    /// Adds the references of PosternParameters. Their spec is plain JSON until it is merged and validated.
    pub(super) fn parameters(&mut self, spec: &Value) {
        for provider in PROVIDERS.iter().filter_map(|place| spec.pointer(place)) {
            parse(&provider["backendRef"]).iter().for_each(|it| self.backend(it));
            if let Some(name) = provider["headersSecretName"].as_str() {
                self.add(Kind::Secret, None, name, Need::Whole);
            }
        }
    }

    fn listener(&mut self, listener: &Listener) {
        let Listener { hostname, tls, allowed_routes, filters, name: _, port: _, protocol: _, unknown: _ } =
            listener;
        self.hosts.extend(hostname.clone());
        allowed_routes.iter().flat_map(|it| &it.namespaces).for_each(|it| self.namespaces(it));
        filters.iter().flat_map(|it| &it.requests).for_each(|it| self.filter(it));
        let Some(tls) = tls else { return };
        tls.certificate_refs.iter().for_each(|it| self.certificate(it));
        if let Some(key) =
            tls.options.get(CLIENT_CA_SECRET).and_then(|it| client_ca_secret(it, &self.namespace))
        {
            self.add(Kind::Secret, Some(&key.namespace), &key.name, Need::Whole);
            self.protection = Some(Protection::OwnGuard);
        }
    }

    fn namespaces(&mut self, allowed: &RouteNamespaces) {
        let Some(selector) = &allowed.selector else { return };
        self.labels.extend(selector.match_labels.iter().flatten().map(|(key, _)| key.clone()));
        self.labels.extend(selector.match_expressions.iter().flatten().map(|it| it.key.clone()));
    }

    fn parameters_ref(&mut self, ParametersReference { kind, namespace, name, .. }: &ParametersReference) {
        self.references.extend(self.chosen(kind, namespace.as_deref(), name, Need::Whole));
    }
}
