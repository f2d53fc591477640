//! The objects that users write, as YAML in flow style.

use std::fmt;

use postern_config::ObjectKey;
use postern_controller_support::Key;
use postern_translate::kinds::Kind;
use postern_translate_support::pairs;
use serde_json::Value;

/// The `parentRefs` of a route on the shared Gateway.
pub const PARENT: &str = "parentRefs: [{name: web, namespace: edge}]";
/// The checks of an AccessPolicy that refuses strangers.
pub const MEMBERS: &str = "addresses: {allow: [192.0.2.0/24]}";
/// The checks of an AccessPolicy for the class, which refuses outsiders.
pub const NO_OUTSIDERS: &str = "addresses: {deny: [198.51.100.0/24]}";
/// The settings of a RateLimitPolicy.
pub const LIMITS: &str = "limits: [{name: all, requests: 1, per: 1h}]";
/// The annotation that makes a load balancer internal.
pub const INTERNAL: &str = "annotations: {example.com/internal: 'true'}";

/// A manifest.
#[derive(Clone, Debug, PartialEq)]
pub struct Object {
    pub kind: Kind,
    pub key: ObjectKey,
    metadata: String,
    fields: String,
}

impl Object {
    pub fn new(kind: &str, namespace: &str, name: &str, fields: &str) -> Self {
        let kind = Kind::find(kind).expect("a kind that the operator reads");
        Self { kind, key: ObjectKey::new(namespace, name), metadata: String::new(), fields: fields.into() }
    }

    /// Returns an object that has only a `spec`.
    pub fn with_spec(kind: &str, namespace: &str, name: &str, spec: &str) -> Self {
        Self::new(kind, namespace, name, &format!("spec: {{{spec}}}"))
    }

    /// Sets labels or annotations.
    pub fn with_metadata(self, metadata: &str) -> Self {
        Self { metadata: metadata.into(), ..self }
    }

    /// Returns its key in the cluster.
    pub fn place(&self) -> Key {
        [self.kind.plural(), self.key.namespace.clone(), self.key.name.clone()]
    }

    /// Returns the fields of a reference to it from its own namespace.
    pub fn reference(&self) -> String {
        format!("group: '{}', kind: {}, name: {}", self.kind.group(), self.kind, self.key.name)
    }

    /// Returns the fields of a reference to it from anywhere.
    pub fn full_reference(&self) -> String {
        format!("{}, namespace: {}", self.reference(), self.key.namespace)
    }

    /// Returns its content without the parts that all objects have.
    pub fn summary(&self) -> String {
        let common = ["group: '', ", "group: 'gateway.networking.k8s.io', ", "spec: ", ", port: 80", PARENT];
        common.iter().fold(format!("{}{}", self.metadata, self.fields), |text, part| text.replace(part, ""))
    }

    pub fn value(&self) -> Value {
        let yaml = format!("{{metadata: {{{}}}, {}}}", self.metadata, self.fields);
        let mut value: Value =
            serde_saphyr::from_str(&yaml).unwrap_or_else(|error| panic!("{error} in {yaml}"));
        value["apiVersion"] =
            format!("{}/{}", self.kind.group(), self.kind.versions()[0]).trim_start_matches('/').into();
        value["kind"] = self.kind.into();
        value["metadata"]["name"] = self.key.name.as_str().into();
        if !self.key.namespace.is_empty() {
            value["metadata"]["namespace"] = self.key.namespace.as_str().into();
        }
        pairs::fill(&mut value);
        value
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.key)
    }
}

/// Returns a GatewayClass of ours.
pub fn class(name: &str, parameters: &Object) -> Object {
    let spec =
        format!("controllerName: {}, parametersRef: {{{}}}", crate::CONTROLLER, parameters.full_reference());
    Object::with_spec("GatewayClass", "", name, &spec)
}

/// Returns the listeners for HTTP and HTTPS, which take routes from these namespaces.
pub fn listeners(certificate: &Object, from: &str) -> String {
    let (allowed, secret) = (format!("allowedRoutes: {{namespaces: {{{from}}}}}"), &certificate.key.name);
    format!(
        "{{name: http, port: 80, protocol: HTTP, {allowed}}}, \
         {{name: https, port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: {secret}}}]}}, {allowed}}}"
    )
}

/// Returns the shared Gateway.
pub fn gateway(listeners: &str, infrastructure: &str) -> Object {
    let spec = format!(
        "gatewayClassName: postern, infrastructure: {{{infrastructure}}}, listeners: [{listeners}], \
         allowedListeners: {{namespaces: {{from: All}}}}"
    );
    Object::with_spec("Gateway", "edge", "web", &spec)
}

/// Returns a Secret with a certificate. Each serial number has another.
pub fn certificate(namespace: &str, name: &str, serial: usize) -> Object {
    let data = format!("{{tls.crt: '@certificate c{serial}.test', tls.key: '@key c{serial}.test'}}");
    Object::new("Secret", namespace, name, &format!("type: kubernetes.io/tls, stringData: {data}"))
}

/// Returns a Service whose port 80 has these further fields.
pub fn service(namespace: &str, name: &str, port: &str) -> Object {
    Object::with_spec("Service", namespace, name, &format!("ports: [{{{port}, port: 80}}]"))
}

/// Returns an EndpointSlice of a Service or a ServiceImport, with one pod.
pub fn slice(of: &Object, suffix: usize, ports: &[&str], pod: usize) -> Object {
    let ports = Vec::from_iter(ports.iter().map(|port| format!("{{{port}, port: 3000}}"))).join(", ");
    let fields = format!("addressType: IPv4, ports: [{ports}], endpoints: [{{addresses: [10.0.1.{pod}]}}]");
    let (prefix, name) = (if of.kind == Kind::Service { "" } else { "multicluster." }, &of.key.name);
    Object::new("EndpointSlice", &of.key.namespace, &format!("{name}-{suffix}"), &fields)
        .with_metadata(&format!("labels: {{{prefix}kubernetes.io/service-name: {name}}}"))
}

/// Returns the `backendRefs` of a rule.
pub fn backend_refs(backend: &Object) -> String {
    let port = if backend.kind == Kind::XBackend { "" } else { ", port: 80" };
    format!("backendRefs: [{{{}{port}}}]", backend.full_reference())
}

/// Returns the fields of a rule for a path prefix.
pub fn rule(path: &str, backend: &Object) -> String {
    format!("matches: [{{path: {{value: {path}}}}}], {}", backend_refs(backend))
}

/// Returns an HTTPRoute on the shared Gateway.
pub fn route(namespace: &str, name: &str, host: &str, rules: &[String]) -> Object {
    let spec = format!("hostnames: [{host}], rules: [{{{}}}], {PARENT}", rules.join("}, {"));
    Object::with_spec("HTTPRoute", namespace, name, &spec)
}

/// Returns a policy in the namespace of its targets.
pub fn policy(kind: &str, name: &str, targets: &[&Object], settings: &str) -> Object {
    let references = Vec::from_iter(targets.iter().map(|target| target.reference())).join("}, {");
    Object::with_spec(
        kind,
        &targets[0].key.namespace,
        name,
        &format!("targetRefs: [{{{references}}}], {settings}"),
    )
}

/// Returns a policy for the class of the shared Gateway, whose parameters have to be in the namespace `system`. The policy
/// exempts the namespaces with the label `exempt`.
pub fn class_policy(kind: &str, name: &str, exempt: Option<&str>, settings: &str) -> Object {
    let exemption = exempt.map(|label| format!(", exemptNamespaces: {{matchLabels: {{{label}: member}}}}"));
    let target = "group: gateway.networking.k8s.io, kind: GatewayClass, name: postern";
    let spec = format!("targetRefs: [{{{target}{}}}], {settings}", exemption.unwrap_or_default());
    Object::with_spec(kind, "system", name, &spec)
}

/// Returns the namespace of the shared Gateway, with labels that a policy for its class can exempt.
pub fn edge(labels: &[&str]) -> Object {
    let labels = Vec::from_iter(labels.iter().map(|label| format!("{label}: member"))).join(", ");
    Object::new("Namespace", "", "edge", "").with_metadata(&format!("labels: {{{labels}}}"))
}

/// Returns an HTTPFilter.
pub fn filter(namespace: &str, name: &str) -> Object {
    let spec = "type: RegexRewrite, regexRewrite: {pattern: '^/old', substitution: /new}";
    Object::with_spec("HTTPFilter", namespace, name, spec)
}

/// Returns the `filters` of a rule that needs an object.
pub fn extension(object: &Object) -> String {
    format!("filters: [{{type: ExtensionRef, extensionRef: {{{}}}}}]", object.reference())
}
