//! Supplies the IngressClasses and Gateways that an installation would have, and that manifests usually leave out.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_config::ObjectKey;
use postern_explain::certificates::SUPPLIED_CERTIFICATE as CERTIFICATE;
use postern_translate::api::GROUP;
use postern_translate::ingress::fields::{self, CONTROLLER, IS_DEFAULT};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::snapshot::Settings;
use serde_json::{Value, json};

use super::{IngressOptions, namespaces};

/// The name of the supplied GatewayClass, and of the IngressClass for Ingresses that name none.
pub(super) const CLASS: &str = "postern";

/// A certificate and its key, which stay the same while `serve` reloads.
static SELF_SIGNED: LazyLock<[String; 2]> = LazyLock::new(|| {
    let pair = postern_common::new_key_pair().expect("P-256 is supported");
    let parameters = rcgen::CertificateParams::new(["localhost".to_owned()]).expect("the name is valid");
    let certificate = parameters.self_signed(&pair).expect("the key can sign");
    [certificate.pem(), pair.serialize_pem()].map(|pem| STANDARD.encode(pem))
});

/// Adds an IngressClass of Postern that names a Gateway. It is a default class if `is_default` is set, or if it replaces one.
pub(super) fn class(name: &str, gateway: &ObjectKey, is_default: bool, objects: &mut ObjectSet) {
    let key = ObjectKey::new("", name);
    let is_default =
        is_default || objects.ingress_classes.get(&key).is_some_and(|old| fields::is_default(old));
    let parameters = json!({ "apiGroup": GROUP, "kind": "Gateway", "scope": "Namespace",
            "namespace": gateway.namespace, "name": gateway.name });
    let metadata = json!({ "annotations": { IS_DEFAULT: is_default.to_string() } });
    let spec = json!({ "controller": CONTROLLER, "parameters": parameters });
    insert(objects, Kind::IngressClass, &key, json!({ "metadata": metadata, "spec": spec }));
}

/// Adds those of the `needed` Gateways that are missing, with HTTP and HTTPS for the namespaces that their controllers watch.
/// Returns the added objects that have a status.
pub(super) fn gateways(
    options: &IngressOptions,
    needed: &BTreeSet<ObjectKey>,
    settings: &Settings,
    objects: &mut ObjectSet,
) -> Vec<ObjectRef> {
    let mut added = Vec::new();
    for key in needed {
        if !objects.lacks_gateway(key) {
            continue;
        }
        let ours = objects
            .gateway_classes
            .iter()
            .find(|(_, it)| it.spec.controller_name == settings.controller_name);
        let class = ours.map(|(key, _)| key.name.clone()).unwrap_or_else(|| {
            let name = ObjectKey::new("", CLASS);
            if objects.gateway_classes.contains_key(&name) {
                format!("{CLASS}-ingress")
            } else {
                name.name.clone()
            }
        });
        let first = |spec: Value| json!({ "metadata": { "generation": 1 }, "spec": spec });
        // Only a cluster needs a GatewayClass: in files, a missing class counts as ours.
        if ours.is_none() && settings.is_in_cluster() {
            let spec = json!({ "controllerName": settings.controller_name });
            added.push(insert(objects, Kind::GatewayClass, &ObjectKey::new("", &class), first(spec)));
        }
        let mut classes = settings.annotations.iter().flat_map(|annotations| &annotations.classes);
        let own = classes.find(|(_, class)| class.gateway.as_ref() == Some(key));
        let named = own.map_or(&options.ingress_default_certificate, |(_, class)| &class.default_certificate);
        let secret = certificate(named.as_ref(), key, objects);
        let selector = own.and_then(|(name, _)| options.controllers.namespaces(name));
        let selector = selector.or_else(|| options.planned.as_ref()?.get(key)).cloned();
        let allowed = namespaces::allowed_routes(selector);
        let tls = json!({ "certificateRefs": [{ "namespace": secret.namespace, "name": secret.name }] });
        let listeners = json!([
            { "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": allowed },
            { "name": "https", "port": 443, "protocol": "HTTPS", "allowedRoutes": allowed, "tls": tls },
        ]);
        let spec = json!({ "gatewayClassName": class, "listeners": listeners });
        added.push(insert(objects, Kind::Gateway, key, first(spec)));
    }
    added
}

/// Returns the Secret for the HTTPS listener of an added Gateway, and adds that Secret or the ReferenceGrant for it.
fn certificate(named: Option<&ObjectKey>, gateway: &ObjectKey, objects: &mut ObjectSet) -> ObjectKey {
    let Some(secret) = named else {
        let [chain, key] = &*SELF_SIGNED;
        let data = json!({ "tls.crt": chain, "tls.key": key });
        let name = ObjectKey::new(&gateway.namespace, CERTIFICATE);
        if !objects.secrets.contains_key(&name) {
            insert(objects, Kind::Secret, &name, json!({ "type": "kubernetes.io/tls", "data": data }));
        }
        return name;
    };
    if secret.namespace != gateway.namespace {
        let name = ObjectKey::new(&secret.namespace, format!("{CERTIFICATE}-{}", gateway.namespace));
        let from = json!([{ "group": GROUP, "kind": "Gateway", "namespace": gateway.namespace }]);
        let to = json!([{ "group": "", "kind": "Secret", "name": secret.name }]);
        insert(objects, Kind::ReferenceGrant, &name, json!({ "spec": { "from": from, "to": to } }));
    }
    secret.clone()
}

/// Adds an object under a name, and returns its kind and that name.
fn insert(to: &mut ObjectSet, kind: Kind, key: &ObjectKey, mut object: Value) -> ObjectRef {
    object["metadata"]["name"] = json!(key.name);
    if !key.namespace.is_empty() {
        object["metadata"]["namespace"] = json!(key.namespace);
    }
    to.insert(AnyObject::parse(kind, &object).expect("a supplied object has the shape of its kind"));
    (kind, key.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn self_signed_certificate_has_a_p256_key() {
        let pem = STANDARD.decode(&SELF_SIGNED[1]).expect("base64");
        let key = rcgen::KeyPair::from_pem(&String::from_utf8_lossy(&pem)).expect("a key");
        assert!(key.is_compatible(&rcgen::PKCS_ECDSA_P256_SHA256));
    }
}
