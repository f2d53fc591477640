//! The paths of an Ingress as the rules of HTTPRoutes, without regard to its annotations.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{HTTPIngressPath, IngressBackend, IngressServiceBackend};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{
    HttpBackendRef, HttpPathMatch, HttpRoute, HttpRouteMatch, HttpRouteRule, HttpRouteSpec, Ingress,
    ListenerSet, ObjectReference, ParentReference, PathMatchType, Service, UnknownFields,
};
use postern_api::{ingress as fields, kinds};
use postern_config::{ConvertedObject, ObjectKey, PathMatch, acme};

use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};

/// The port of HTTP. An Ingress has only this one and [`HTTPS`].
pub(crate) const HTTP: u16 = 80;
/// The port of HTTPS.
pub(crate) const HTTPS: u16 = 443;

/// The label of the Ingresses that cert-manager creates for ACME challenges.
const SOLVER_LABEL: &str = "acme.cert-manager.io/http01-solver";
/// The name prefix of cert-manager's solver Services. With `http01-edit-in-place`, nothing else identifies a solver.
const SOLVER_SERVICE: &str = "cm-acme-http-solver-";

/// The rules of each host. The empty host gets the requests for unknown hosts, and the unmatched paths of the other hosts. It
/// also has the default backend, which "should handle requests that don't match any rule".
pub(super) type Rules = BTreeMap<String, Vec<HttpRouteRule>>;

/// Returns the ordinary rules of an Ingress, and separately the rules for ACME challenges. Where annotations are turned on, only
/// cert-manager's challenges are separated.
pub(super) fn rules(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Ingress) -> (Rules, Rules) {
    let Some(spec) = &ingress.spec else { return Default::default() };
    let is_apart =
        |path: &HTTPIngressPath| inputs.settings.annotations.is_none() || is_of_solver(ingress, path);
    let (mut rules, mut challenges) = (Rules::new(), Rules::new());
    for rule in spec.rules.iter().flatten() {
        for path in rule.http.iter().flat_map(|http| &http.paths) {
            let (rules, matched) = match challenge(path).filter(|_| is_apart(path)) {
                Some(matched) => (&mut challenges, matched),
                None => (&mut rules, fields::path_match(path)),
            };
            rules.entry(fields::host(rule)).or_default().push(self::rule(
                inputs,
                key,
                matched,
                &path.backend,
            ));
        }
    }
    if let Some(backend) = &spec.default_backend {
        // A host without paths gets only the default backend, and still belongs to the Ingress.
        for host in spec.rules.iter().flatten().map(fields::host).filter(|host| !host.is_empty()) {
            rules.entry(host).or_insert_with(|| vec![rule(inputs, key, PathMatch::default(), backend)]);
        }
        rules.entry(String::new()).or_default().push(rule(inputs, key, PathMatch::default(), backend));
    }
    (rules, challenges)
}

/// Returns the match for a path, if it is an ACME challenge. cert-manager writes it as Exact, or as ImplementationSpecific where
/// its feature ACMEHTTP01IngressPathTypeExact is off.
fn challenge(path: &HTTPIngressPath) -> Option<PathMatch> {
    let (text, _) = fields::path(path);
    (path.path_type != "Prefix" && acme::is_challenge(text)).then(|| PathMatch::Exact(text.into()))
}

/// Returns whether a path is a challenge that cert-manager solves. Any tenant can write the label and the Service name, so the
/// path must also be that of a single token.
pub(super) fn is_of_solver(ingress: &Ingress, path: &HTTPIngressPath) -> bool {
    let has_label = ingress.metadata.labels.as_ref().is_some_and(|all| all.contains_key(SOLVER_LABEL));
    let has_service = path.backend.service.as_ref().is_some_and(|it| it.name.starts_with(SOLVER_SERVICE));
    (has_label || has_service) && challenge(path).is_some()
}

/// Returns whether an Ingress has a challenge path of cert-manager.
pub(super) fn has_solver(ingress: &Ingress) -> bool {
    let rules = ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten());
    rules.flat_map(|rule| &rule.http).flat_map(|http| &http.paths).any(|path| is_of_solver(ingress, path))
}

/// Makes all rules of a route respond with 500, by removing their filters and backends.
pub(super) fn close(route: &mut HttpRoute) {
    for rule in &mut route.spec.rules {
        rule.filters.clear();
        rule.backend_refs.clear();
    }
}

fn rule(inputs: &Inputs<'_>, key: &ObjectKey, matched: PathMatch, backend: &IngressBackend) -> HttpRouteRule {
    let (kind, value) = match matched {
        PathMatch::Exact(value) => (PathMatchType::Exact, value),
        PathMatch::PathPrefix(value) => (PathMatchType::PathPrefix, value),
        PathMatch::RegularExpression(value) => (PathMatchType::RegularExpression, value),
    };
    let path = HttpPathMatch { kind: Some(kind), value: Some(value), ..HttpPathMatch::default() };
    let reference = reference(inputs, key, backend).map(|reference| HttpBackendRef {
        reference,
        weight: None,
        filters: Vec::new(),
        unknown: UnknownFields::new(),
    });
    HttpRouteRule {
        matches: vec![HttpRouteMatch { path: Some(path), ..HttpRouteMatch::default() }],
        backend_refs: reference.into_iter().collect(),
        ..HttpRouteRule::default()
    }
}

/// Returns the reference to a Service, or to another object such as an XBackend.
fn reference(inputs: &Inputs<'_>, key: &ObjectKey, backend: &IngressBackend) -> Option<ObjectReference> {
    if let Some(service) = &backend.service {
        return Some(ObjectReference {
            group: Kind::Service.group().into(),
            kind: Kind::Service.into(),
            name: service.name.clone(),
            namespace: None,
            port: port(inputs, key, service),
        });
    }
    let resource = backend.resource.as_ref()?;
    let group = resource.api_group.clone().unwrap_or_default();
    let (kind, name) = (resource.kind.clone(), resource.name.clone());
    Some(ObjectReference { group, kind, name, namespace: None, port: None })
}

/// Returns the number of a Service port, which may be given by its name.
fn port(inputs: &Inputs<'_>, key: &ObjectKey, backend: &IngressServiceBackend) -> Option<u16> {
    let port = backend.port.as_ref()?;
    let named = || {
        let service = ObjectKey::new(key.namespace.as_str(), backend.name.as_str());
        let spec = inputs.get::<Service>(&service)?.as_ref()?;
        spec.ports.iter().flatten().find(|it| it.name == port.name).map(|it| it.port)
    };
    port.number.or_else(named).and_then(|number| u16::try_from(number).ok())
}

/// Refuses a path that an older Ingress has for the same host. An empty `host` stands for all hosts.
pub(crate) fn conflict(path: &str, host: &str, older: &ObjectKey) -> Refusal {
    let hosts = if host.is_empty() { "all hosts".into() } else { format!("`{host}`") };
    Reason::PathConflict.because(format!(
        "the path `{path}` of {hosts} belongs to Ingress `{older}`, which is older: remove it from one of the two"
    ))
}

/// Returns parentRefs to the listeners on ports 80 and 443 that the ListenerSets of a namespace add to a Gateway.
///
/// Such a listener takes its host away from all Ingresses. cert-manager still solves challenges with an Ingress after a migration
/// to ListenerSets, so that Ingress attaches to these listeners too. The parentRefs have no port, so that a listener for another
/// host causes no warning.
pub(super) fn own_listeners(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    namespace: &str,
) -> Vec<ParentReference> {
    let mut all = Vec::new();
    for set in inputs.listener_sets(gateway).iter().filter(|set| set.namespace == namespace) {
        let listeners = inputs.get::<ListenerSet>(set).into_iter().flat_map(|spec| &spec.listeners);
        all.extend(listeners.filter(|it| [HTTP, HTTPS].contains(&it.port)).map(|it| ParentReference {
            kind: Kind::ListenerSet.into(),
            section_name: Some(it.name.clone()),
            ..ParentReference::to_gateway(set)
        }));
    }
    all
}

/// Returns the route for a host of an Ingress.
pub(super) fn route(
    ingress: &ObjectMeta,
    gateway: &ObjectKey,
    host: &str,
    rules: Vec<HttpRouteRule>,
) -> Arc<HttpRoute> {
    let key = kinds::key(ingress);
    let name = ConvertedObject::Host(host).name(&key.name);
    let parent = |port| ParentReference { port: Some(port), ..ParentReference::to_gateway(gateway) };
    let hostnames = if host.is_empty() { Vec::new() } else { vec![host.into()] };
    Arc::new(HttpRoute {
        metadata: ObjectMeta {
            name: Some(name),
            namespace: Some(key.namespace.clone()),
            creation_timestamp: ingress.creation_timestamp.clone(),
            generation: ingress.generation,
            ..ObjectMeta::default()
        },
        spec: HttpRouteSpec {
            parent_refs: [HTTP, HTTPS].map(parent).into(),
            hostnames,
            rules,
            ..HttpRouteSpec::default()
        },
        status: None,
    })
}
