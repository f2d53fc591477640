//! What ingress-nginx serves without any Ingress: its health check on unknown hosts, and its TCP and UDP services.
//!
//! Their routes belong to a synthetic Ingress in the namespace of the Gateway. It is converted by itself, so no access check and
//! no mistake of a real Ingress can fail the probes of a load balancer.

use std::sync::Arc;

use k8s_openapi::api::networking::v1::IngressSpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use k8s_openapi::jiff::Timestamp;
use postern_api::kinds::{AnyObject, Kind, parse};
use postern_api::types::{
    self, FilterType, HttpFilter, HttpPathMatch, HttpRouteMatch, HttpRouteRule, Ingress, IngressClass,
    Layer4BackendRef, Layer4RouteRule, OWN_GROUP, ObjectReference, ObjectSpec, OwnFilterSpec,
    ParentReference, PathMatchType, PortProtocol, TcpRouteSpec, UdpRouteSpec, UnknownFields,
};
use postern_config::monitoring::{IngressPath, RouteOrigin};
use postern_config::{ConvertedObject, MadeUpIngress, ObjectKey};
use postern_convert::ingress_nginx::Stream;
use serde_json::Value;

use super::groups::Members;
use super::objects::{Object, Read};
use crate::ingress::live::paths;
use crate::inputs::Inputs;
use crate::installation;
use crate::installation::streams::{Streams, listener_name};

/// The spec of the HTTPFilter that responds to health checks.
const HEALTHY: &str = r#"{ "type": "DirectResponse", "directResponse": { "statusCode": 200 } }"#;

/// Returns the synthetic Ingress that owns the built-in routes of one of our IngressClasses. It is younger than all real
/// Ingresses, so it loses every conflict.
pub(super) fn ingress(name: &str, class: &IngressClass) -> Option<Ingress> {
    let gateway = postern_api::ingress::gateway_of(class)?;
    let metadata = ObjectMeta {
        namespace: Some(gateway.namespace.clone()),
        name: Some(MadeUpIngress::BuiltIn.name(name)),
        creation_timestamp: Some(Time(Timestamp::MAX)),
        ..ObjectMeta::default()
    };
    let spec = IngressSpec { ingress_class_name: Some(name.into()), ..IngressSpec::default() };
    Some(Ingress { metadata, spec: Some(spec), status: None })
}

/// Returns the generated objects for a Gateway's health check and its TCP and UDP services. They belong to the first of
/// `members`. Returns `None` if `members` are real Ingresses, and not the synthetic ones that own the built-in routes.
pub(super) fn objects(inputs: &Inputs<'_>, gateway: &ObjectKey, members: &Members<'_>) -> Option<Read> {
    let (&owner, ingress) = members.first_key_value().filter(|(key, _)| MadeUpIngress::BuiltIn.is(key))?;
    let path = installation::of(inputs, gateway).and_then(|class| class.health_check_path.as_deref());
    let mut all = Vec::from(health_check(owner, ingress, gateway, path.unwrap_or("/healthz")));
    for stream in Streams::of(inputs, gateway).valid {
        let external = stream.external.clone().map(|spec| named(owner, &stream.name(), spec));
        let backend = stream.backend(external.as_ref().and_then(|backend| backend.metadata.name.clone()));
        all.push(stream_route(owner, gateway, &stream, backend));
        all.extend(external.map(|backend| object(AnyObject::XBackend(backend))));
    }
    Some((all.into_iter().map(|object| (owner.clone(), object)).collect(), Vec::new()))
}

fn health_check(owner: &ObjectKey, ingress: &Ingress, gateway: &ObjectKey, path: &str) -> [Object; 2] {
    let spec = serde_json::from_str(HEALTHY).expect("the text is JSON");
    let spec: OwnFilterSpec = parse(&spec).expect("the text is such a spec");
    let response = named(owner, "healthy", spec);
    let name = response.metadata.name.as_deref().unwrap_or_default();
    let reference =
        Value::from_iter([("group", OWN_GROUP), ("kind", Kind::OwnFilter.as_str()), ("name", name)]);
    let path = HttpPathMatch {
        kind: Some(PathMatchType::PathPrefix),
        value: Some(path.into()),
        ..HttpPathMatch::default()
    };
    let rule = HttpRouteRule {
        matches: vec![HttpRouteMatch { path: Some(path), ..HttpRouteMatch::default() }],
        filters: vec![HttpFilter {
            extension_ref: Some(reference),
            ..HttpFilter::of_type(FilterType::ExtensionRef)
        }],
        ..HttpRouteRule::default()
    };
    let route = AnyObject::HttpRoute(paths::route(&ingress.metadata, gateway, "", vec![rule]));
    let unlogged = IngressPath { is_unlogged: true, ..IngressPath::default() };
    let origin = RouteOrigin { host: "_".into(), rules: vec![unlogged], ..RouteOrigin::default() };
    [object(AnyObject::OwnFilter(response)), Object { origin: Some(Arc::new(origin)), ..object(route) }]
}

fn stream_route(
    owner: &ObjectKey,
    gateway: &ObjectKey,
    stream: &Stream,
    reference: ObjectReference,
) -> Object {
    let parent_refs = vec![ParentReference {
        section_name: Some(listener_name(stream)),
        ..ParentReference::to_gateway(gateway)
    }];
    let backend_refs = vec![Layer4BackendRef { reference, weight: None, unknown: UnknownFields::new() }];
    let rules = vec![Layer4RouteRule { backend_refs, ..Layer4RouteRule::default() }];
    match stream.protocol {
        PortProtocol::Tcp => {
            let spec = TcpRouteSpec { parent_refs, rules, ..TcpRouteSpec::default() };
            object(AnyObject::TcpRoute(named(owner, &stream.name(), spec)))
        }
        PortProtocol::Udp => {
            let spec = UdpRouteSpec { parent_refs, rules, ..UdpRouteSpec::default() };
            object(AnyObject::UdpRoute(named(owner, &stream.name(), spec)))
        }
    }
}

/// Returns an object without a creation time. It counts as oldest, so no user's route takes a TCP or UDP service's port.
fn named<S: ObjectSpec>(owner: &ObjectKey, part: &str, spec: S) -> Arc<types::Object<S>> {
    let name = Some(ConvertedObject::BuiltIn(part).name(&owner.name));
    let metadata = ObjectMeta { namespace: Some(owner.namespace.clone()), name, ..ObjectMeta::default() };
    Arc::new(types::Object { metadata, spec, status: None })
}

fn object(object: AnyObject) -> Object {
    Object { kind: object.kind(), object, needs: None, origin: None }
}
