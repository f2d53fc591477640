//! Converts Backends into XBackends or Services, and the references to them.

use std::net::IpAddr;

use postern_api::kinds::Kind;
use postern_api::manifest::ENVOY_GATEWAY;
use postern_api::types::X_GROUP;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::context::Context;
use super::fields::{Fields, set};
use super::standbys::STANDBY;
use crate::json::{items, manifest, object, text};

const H2C: &str = "gateway.envoyproxy.io/h2c";

/// Converts a Backend. If that fails, no object is written, so that the rules which use the Backend respond with 500.
pub fn convert(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let key = fields.source.key.clone();
    fields.accept("type", "Endpoints");
    let role = if fields.flag("fallback") { STANDBY } else { "Backend" };
    let is_h2c = fields.texts("appProtocols").contains(&H2C);
    let is_unverified = fields.flag("tls.insecureSkipVerify");
    let validation = validation(context, fields).filter(|_| !is_unverified);
    let endpoints = fields.list("endpoints");
    let mut objects = match endpoints.as_slice() {
        [only] if fields.has(&format!("{only}.fqdn")) => {
            vec![external_host(fields, only, validation, is_h2c)]
        }
        _ if validation.is_some() => {
            fields.unsupported(
                "endpoints",
                "with verified TLS, use one hostname, or write a Service and a BackendTLSPolicy",
            );
            Vec::new()
        }
        _ => addresses(fields, &endpoints, is_h2c),
    };
    let server_name = if is_unverified { fields.take("tls.sni") } else { Value::Null };
    if fields.has_hole("") || objects.is_empty() {
        return fields
            .note_hole("rules that use it", "they respond with 500 until you replace the backendRef");
    }
    let first = objects.remove(0);
    let (group, kind) =
        if first["kind"] == Kind::XBackend { (X_GROUP, Kind::XBackend) } else { ("", Kind::Service) };
    let port = first["spec"]["ports"][0]["port"].clone();
    let name = context.write(fields, first);
    for mut slice in objects {
        slice["metadata"]["labels"]["kubernetes.io/service-name"] = name.as_str().into();
        context.write(fields, slice);
    }
    let mut reference = json!({ "group": group, "kind": kind, "name": name });
    if is_unverified {
        let mut spec = json!({ "targetRefs": [reference], "tls": { "verify": "None" } });
        set(&mut spec, "tls.hostname", server_name);
        context.write(fields, object(Kind::BackendPolicy, &key, spec));
    }
    set(&mut reference, "port", port);
    context.references.insert((role, key), reference);
}

/// Returns how the certificate is verified, by the Backend's own `tls` or a BackendTLSPolicy, or `None` for cleartext.
fn validation(context: &Context<'_>, fields: &mut Fields<'_>) -> Option<Value> {
    let key = &fields.source.key;
    let policies =
        context.index.objects.backend_tls_policies.iter().filter(|(name, _)| name.namespace == key.namespace);
    let is_target = |target: &Value| target["kind"] == "Backend" && target["name"] == key.name;
    let policy =
        policies.map(|(_, it)| json!(it.spec)).find(|spec| items(&spec["targetRefs"]).iter().any(is_target));
    let mut validation = policy.map(|mut spec| spec["validation"].take()).unwrap_or_default();
    let names = ["caCertificateRefs", "wellKnownCACertificates"];
    fields.copy("tls.", &mut validation, &names.map(|name| (name, name)));
    if !validation.is_null() {
        fields.copy("tls.", &mut validation, &[("sni", "hostname")]);
    }
    Some(validation).filter(|it| !it.is_null())
}

fn external_host(fields: &mut Fields<'_>, path: &str, validation: Option<Value>, is_h2c: bool) -> Value {
    let mut spec = json!({ "type": "ExternalHostname" });
    fields.copy(
        path,
        &mut spec,
        &[(".fqdn.hostname", "externalHostname.hostname"), (".fqdn.port", "port.number")],
    );
    let hostname = text(&spec["externalHostname"]["hostname"]).to_owned();
    if [".svc", ".cluster.local"].iter().any(|suffix| hostname.trim_end_matches('.').ends_with(suffix)) {
        fields.unsupported(
            &format!("{path}.fqdn.hostname"),
            "an XBackend cannot name a host of the cluster: refer to its Service",
        );
    }
    if is_h2c {
        set(&mut spec, "protocol", if validation.is_some() { "HTTP2" } else { "H2C" });
    }
    if let Some(mut validation) = validation {
        if validation["hostname"].is_null() {
            set(&mut validation, "hostname", hostname);
        }
        set(&mut spec, "tls", json!({ "mode": "ServerOnly", "validation": validation }));
    }
    object(Kind::XBackend, &fields.source.key, spec)
}

/// Returns a Service without a selector, and an EndpointSlice for each endpoint, since each has its own port and family.
fn addresses(fields: &mut Fields<'_>, endpoints: &[String], is_h2c: bool) -> Vec<Value> {
    let key = fields.source.key.clone();
    let name = format!("backend-{}", key.name.replace('.', "-"));
    let mut objects = Vec::new();
    for (index, path) in endpoints.iter().enumerate() {
        let address = fields.text(&format!("{path}.ip.address")).and_then(|text| text.parse::<IpAddr>().ok());
        let Some(address) = address else {
            fields.unsupported(path, "use either IP addresses or one hostname");
            continue;
        };
        let port = fields.take(&format!("{path}.ip.port"));
        if objects.is_empty() {
            let mut service = manifest("v1", Kind::Service, &ObjectKey::new(&key.namespace, &name));
            let mut first = json!({ "name": "backend", "port": port });
            set(&mut first, "appProtocol", is_h2c.then_some("kubernetes.io/h2c"));
            service["spec"] = json!({ "clusterIP": "None", "ports": [first] });
            objects.push(service);
        }
        let mut slice = manifest(
            "discovery.k8s.io/v1",
            Kind::EndpointSlice,
            &ObjectKey::new(&key.namespace, format!("{name}-{index}")),
        );
        slice["addressType"] = if address.is_ipv4() { "IPv4" } else { "IPv6" }.into();
        slice["ports"] = json!([{ "name": "backend", "port": port }]);
        slice["endpoints"] = json!([{ "addresses": [address.to_string()] }]);
        objects.push(slice);
    }
    objects
}

/// Points a reference in `namespace` at the object that replaces its Backend. Returns false if the Backend has no replacement.
pub fn redirect(context: &Context<'_>, reference: &mut Value, namespace: &str) -> bool {
    if reference["group"] != ENVOY_GATEWAY {
        return true;
    }
    let key = ObjectKey::new(reference["namespace"].as_str().unwrap_or(namespace), text(&reference["name"]));
    let found = context.references.get(&("Backend", key.clone())).and_then(Value::as_object);
    let (Some(found), Some(fields)) =
        (found.filter(|_| key.namespace == namespace), reference.as_object_mut())
    else {
        return false;
    };
    fields.remove("port");
    fields.extend(found.clone());
    true
}

/// Reads the `backendRef` or `backendRefs` below a path. Returns null if there is none.
pub fn reference(context: &Context<'_>, fields: &mut Fields<'_>, path: &str) -> Value {
    let mut paths = fields.list(&format!("{path}.backendRefs"));
    paths.extend(Some(format!("{path}.backendRef")).filter(|it| fields.has(it)));
    fields.changed(
        &format!("{path}.backendSettings"),
        "these settings are left out: a BackendPolicy on the backend has some of them",
    );
    let Some((first, others)) = paths.split_first() else { return Value::Null };
    others.iter().for_each(|other| fields.changed(other, "only the first backend is used"));
    let mut reference = Value::Null;
    let names = ["group", "kind", "name", "namespace", "port"];
    fields.copy(&format!("{first}."), &mut reference, &names.map(|name| (name, name)));
    fields.take(&format!("{first}.weight"));
    if !redirect(context, &mut reference, &fields.source.key.namespace) {
        fields.unsupported(
            first,
            "its Backend is missing from the input, is in another namespace or was not converted",
        );
    }
    reference
}
