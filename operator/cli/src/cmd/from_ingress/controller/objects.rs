//! The objects that replace a controller: a GatewayClass with its parameters, and a Gateway.

use std::collections::BTreeSet;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use postern_input::ingresses::namespaces;
use postern_translate::api::{
    FilterType, GatewayClassSpec, GatewaySpec, HttpFilter, HttpRouteRule, HttpRouteSpec, Listener,
    ListenerTls, OWN_GROUP, Object, ObjectSpec, ParametersReference, ParentReference, PosternParameters,
    ProtocolType, RequestRedirectFilter, SecretObjectReference, UnknownFields,
};
use postern_translate::snapshot::CONTROLLER_NAME;
use serde_json::Value;

use super::replacement::Replacement;

/// Returns the manifests that replace a controller, such as its GatewayClass, PosternParameters and Gateway.
pub(super) fn of(replacement: &Replacement<'_>) -> serde_json::Result<Vec<Value>> {
    let key = replacement.gateway();
    let name = ObjectKey::new(key.namespace.as_str(), replacement.gateway_class());
    let parameters = PosternParameters { metadata: metadata(&name), spec: replacement.parameters.clone() };
    let reference = ParametersReference {
        group: OWN_GROUP.into(),
        kind: "PosternParameters".into(),
        name: name.name.clone(),
        namespace: Some(name.namespace.clone()),
    };
    let class = GatewayClassSpec {
        controller_name: CONTROLLER_NAME.into(),
        parameters_ref: Some(reference),
        description: None,
    };
    let mut all = vec![
        serde_json::to_value(parameters)?,
        object(&ObjectKey::new("", name.name.as_str()), class)?,
        object(&key, gateway(replacement))?,
    ];
    if !replacement.redirects.is_empty() {
        all.push(object(&name, redirect(&key, &replacement.redirects))?);
    }
    all.extend(replacement.service.as_ref().map(serde_json::to_value).transpose()?);
    Ok(all)
}

/// Returns the metadata of a generated object. The object serves production traffic, so Helm is told never to delete it.
pub(super) fn metadata(key: &ObjectKey) -> ObjectMeta {
    let annotations = Some([("helm.sh/resource-policy".into(), "keep".into())].into());
    let namespace = Some(key.namespace.clone()).filter(|namespace| !namespace.is_empty());
    ObjectMeta { namespace, name: Some(key.name.clone()), annotations, ..ObjectMeta::default() }
}

fn object<S: ObjectSpec>(key: &ObjectKey, spec: S) -> serde_json::Result<Value> {
    serde_json::to_value(Object { metadata: metadata(key), spec, status: None })
}

fn gateway(replacement: &Replacement<'_>) -> GatewaySpec {
    let allowed_routes = Some(namespaces::allowed_routes(replacement.namespaces.clone()));
    // The default certificate of a class needs no ReferenceGrant.
    let certificate = replacement.certificate();
    let secret = SecretObjectReference {
        group: String::new(),
        kind: "Secret".into(),
        name: certificate.name.clone(),
        namespace: Some(certificate.namespace.clone()),
    };
    let tls = Some(ListenerTls { certificate_refs: vec![secret], ..ListenerTls::default() });
    let mut listeners = vec![
        Listener { allowed_routes: allowed_routes.clone(), ..Listener::new("http", 80, ProtocolType::Http) },
        Listener { allowed_routes, tls, ..Listener::new("https", 443, ProtocolType::Https) },
    ];
    let redirects = replacement.redirects.iter();
    listeners.extend(redirects.map(|port| Listener::new(&format!("http-{port}"), *port, ProtocolType::Http)));
    GatewaySpec {
        gateway_class_name: replacement.gateway_class(),
        listeners,
        addresses: Vec::new(),
        infrastructure: None,
        allowed_listeners: None,
        tls: None,
        default_scope: None,
        unknown: UnknownFields::new(),
    }
}

/// Returns a route that redirects all requests on some ports to HTTPS.
fn redirect(gateway: &ObjectKey, ports: &BTreeSet<u16>) -> HttpRouteSpec {
    let settings = RequestRedirectFilter {
        scheme: Some("https".into()),
        status_code: Some(308),
        ..RequestRedirectFilter::default()
    };
    let filter = HttpFilter {
        request_redirect: Some(Box::new(settings)),
        ..HttpFilter::of_type(FilterType::RequestRedirect)
    };
    let parent = |port: &u16| ParentReference { port: Some(*port), ..ParentReference::to_gateway(gateway) };
    HttpRouteSpec {
        parent_refs: ports.iter().map(parent).collect(),
        rules: vec![HttpRouteRule { filters: vec![filter], ..HttpRouteRule::default() }],
        ..HttpRouteSpec::default()
    }
}
