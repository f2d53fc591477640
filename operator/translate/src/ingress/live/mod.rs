//! Ingresses as routes: each host of one is an HTTPRoute that wants to attach to the ports 80 and 443 of a Gateway.

mod classes;

use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{HTTPIngressPath, IngressBackend, IngressServiceBackend, IngressSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::ingress as fields;
use postern_api::types::{
    GROUP, GatewaySpec, HttpBackendRef, HttpPathMatch, HttpRoute, HttpRouteMatch, HttpRouteRule,
    HttpRouteSpec, Ingress, Kind, ObjectReference, ParentReference, PathMatchType, Service, UnknownFields,
};
use postern_config::{CertificateKey, Hostname, ObjectKey, PathMatch, RouteKind, RouteName};

use crate::acme;
use crate::ingress::convert::Demands;
use crate::inputs::grants::SERVICE;
use crate::inputs::{Changes, Input, Inputs, Memo, Refreshed};
use crate::refusal::{Reason, Refusal, quoted};
use crate::stage::{Context, Stage};
use crate::tls::certificates;
use crate::tls::certificates::Pair;

/// The ports of HTTP and HTTPS, the only ones that an Ingress has.
const PORTS: [u16; 2] = [80, 443];
/// Stands before the name of an Ingress in those of its routes. No object has a colon in its name.
const PREFIX: &str = "ingress:";
/// Stands behind the host in the name of the route for its ACME challenges.
const SOLVER: &str = ":acme";

/// All Ingresses by name, with what follows from those that are ours.
pub(crate) type Ingresses = Memo<ObjectKey, Option<OurIngress>>;

impl Stage for Ingresses {
    type Changed = Refreshed<ObjectKey, Option<OurIngress>>;

    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed {
        let Context { inputs, changes, .. } = context;
        let refreshed = self.refresh(inputs, changes, changes.objects::<Ingress>(), |key| {
            inputs.object::<Ingress>(key).map(|ingress| resolve(inputs, key, ingress))
        });
        changes.add_ingresses(&refreshed);
        refreshed
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}

/// An Ingress of a class of ours.
#[derive(Debug, Default)]
pub(crate) struct OurIngress {
    /// The Gateway that serves it; `None` if nothing of it is served.
    pub(crate) gateway: Option<ObjectKey>,
    /// Its hosts, by the names of their routes.
    pub(crate) hosts: BTreeMap<ObjectKey, IngressHost>,
    /// Whether one of its annotations protects all paths of its hosts, also those of other Ingresses.
    pub(crate) refuses_hosts: bool,
    /// What of it is not served.
    pub(crate) warnings: Vec<Refusal>,
}

/// A host of an Ingress, or all that have no paths of their own.
#[derive(Debug)]
pub(crate) struct IngressHost {
    /// The route for its paths.
    pub(crate) route: HttpRoute,
    /// Whether these are the paths of ACME challenges, which have a route of their own: they are served even where the others are not.
    pub(crate) is_solver: bool,
    /// Whether the Ingress names a certificate for it.
    pub(crate) has_tls: bool,
    /// That certificate, if it can be used.
    pub(crate) certificate: Option<(CertificateKey, Pair)>,
}

/// Returns the Ingress that a route was made from, or `None` for an object of its own.
pub fn ingress_of(route: &ObjectKey) -> Option<ObjectKey> {
    let (name, _) = route.name.strip_prefix(PREFIX)?.split_once(':')?;
    Some(ObjectKey::new(route.namespace.as_str(), name))
}

impl OurIngress {
    /// Returns the names of its routes.
    pub(crate) fn routes(&self) -> impl Iterator<Item = RouteName> {
        self.hosts.keys().map(|key| RouteName { key: key.clone(), kind: RouteKind::Http })
    }

    /// Returns its hosts, but for wildcards and for those that it only answers challenges for.
    pub(crate) fn exact_hosts(&self) -> Vec<Hostname> {
        let hosts =
            self.hosts.values().filter(|host| !host.is_solver).flat_map(|host| &host.route.spec.hostnames);
        hosts.filter_map(|host| host.parse().ok()).filter(|host: &Hostname| !host.is_wildcard()).collect()
    }
}

/// Translates an Ingress, if it is ours.
fn resolve(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Ingress) -> Option<OurIngress> {
    let spec = ingress.spec.as_ref().filter(|_| inputs.settings.hosts.ingresses)?;
    let class = classes::of(inputs, ingress)?;
    let gateway =
        inputs.admit(<Ingress as Input>::KIND, key, 0).and_then(|()| classes::gateway(inputs, class));
    let gateway = match gateway {
        Ok(gateway) => gateway,
        Err(refusal) => return Some(OurIngress { warnings: vec![refusal], ..OurIngress::default() }),
    };
    let demands = Demands::new(ingress);
    let mut warnings = unserved(&demands);
    let (mut rules, challenges) =
        if demands.is_canary { Default::default() } else { rules(inputs, key, spec) };
    if !demands.protective.is_empty() {
        // Without a backend, the answer is 500.
        rules.values_mut().flatten().for_each(|rule| rule.backend_refs.clear());
    }
    let hosts = rules.into_iter().map(|it| (it, false)).chain(challenges.into_iter().map(|it| (it, true)));
    let hosts = hosts.map(|((host, rules), is_solver)| {
        let certificate = if is_solver { None } else { certificate(inputs, key, spec, &host) };
        let has_tls = certificate.is_some();
        let certificate = certificate.and_then(|it| it.map_err(|refusal| warnings.push(refusal)).ok());
        let name = if host.is_empty() { "*" } else { host.as_str() };
        let suffix = if is_solver { SOLVER } else { "" };
        let name = ObjectKey::new(key.namespace.as_str(), format!("{PREFIX}{}:{name}{suffix}", key.name));
        let route = route(&ingress.metadata, &name, &gateway, host, rules);
        (name, IngressHost { route, is_solver, has_tls, certificate })
    });
    let hosts = hosts.collect();
    Some(OurIngress { gateway: Some(gateway), hosts, refuses_hosts: demands.refuses_hosts, warnings })
}

/// Says what annotations of ingress-nginx ask for in vain.
fn unserved(demands: &Demands) -> Vec<Refusal> {
    let because = |message: String| Reason::UnsupportedValue.because(message);
    if demands.is_canary {
        let message = "an ingress-nginx canary Ingress gets no requests: convert it to a weighted HTTPRoute with \
                       `postern from-ingress`";
        return vec![because(message.into())];
    }
    let protective = demands.protective.iter().map(|(name, fix)| {
        because(format!(
            "all paths return 500, because the annotation `{name}` is not supported and ignoring it could expose the \
             backend: {fix}"
        ))
    });
    let others = (!demands.others.is_empty()).then(|| {
        let names = quoted(&demands.others);
        because(format!(
            "these annotations are ignored (`postern from-ingress` shows how to convert them): {names}"
        ))
    });
    protective.chain(others).collect()
}

/// The rules of each host. An empty host is for all that have no paths of their own, and for what the paths of the others leave: so is
/// the default backend, which "should handle requests that don't match any rule".
type Rules = BTreeMap<String, Vec<HttpRouteRule>>;

/// Returns the rules for all paths but those of ACME challenges, and the rules for these.
fn rules(inputs: &Inputs<'_>, key: &ObjectKey, spec: &IngressSpec) -> (Rules, Rules) {
    let (mut rules, mut challenges) = (Rules::new(), Rules::new());
    for rule in spec.rules.iter().flatten() {
        for path in rule.http.iter().flat_map(|http| &http.paths) {
            let (rules, matched) = match challenge(path) {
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
        // Without paths, a host has nothing else, and still belongs to the Ingress.
        for host in spec.rules.iter().flatten().map(fields::host).filter(|host| !host.is_empty()) {
            rules.entry(host).or_insert_with(|| vec![rule(inputs, key, PathMatch::default(), backend)]);
        }
        rules.entry(String::new()).or_default().push(rule(inputs, key, PathMatch::default(), backend));
    }
    (rules, challenges)
}

/// Returns the match of a path that is that of an ACME challenge. cert-manager writes it as Exact, or as ImplementationSpecific where its
/// feature ACMEHTTP01IngressPathTypeExact is off.
fn challenge(path: &HTTPIngressPath) -> Option<PathMatch> {
    let (text, _) = fields::path(path);
    (path.path_type != "Prefix" && acme::is_challenge(text)).then(|| PathMatch::Exact(text.into()))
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
            group: SERVICE.group.into(),
            kind: SERVICE.kind.into(),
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

/// Returns the certificate that a host is to have, or why it cannot. One for many hosts could hide those that others have for some
/// of them.
fn certificate(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    spec: &IngressSpec,
    host: &str,
) -> Option<Result<(CertificateKey, Pair), Refusal>> {
    let secret = fields::secret(spec, host)?;
    if host.is_empty() || host.starts_with('*') {
        let hosts = if host.is_empty() { "all hosts".into() } else { format!("`{host}`") };
        let message = format!(
            "the certificate in Secret `{}/{secret}` is not served for {hosts}: add it to `tls.certificateRefs` of a \
             listener of the Gateway",
            key.namespace
        );
        return Some(Err(Reason::InvalidCertificateRef.because(message)));
    }
    Some(certificates::of_ingress(inputs, &key.namespace, secret))
}

fn route(
    ingress: &ObjectMeta,
    name: &ObjectKey,
    gateway: &ObjectKey,
    host: String,
    rules: Vec<HttpRouteRule>,
) -> HttpRoute {
    let parent = |port| ParentReference {
        group: GROUP.into(),
        kind: GatewaySpec::KIND.into(),
        namespace: Some(gateway.namespace.clone()),
        name: gateway.name.clone(),
        section_name: None,
        port: Some(port),
        unknown: UnknownFields::new(),
    };
    let hostnames = if host.is_empty() { Vec::new() } else { vec![host] };
    HttpRoute {
        metadata: ObjectMeta {
            name: Some(name.name.clone()),
            namespace: Some(name.namespace.clone()),
            creation_timestamp: ingress.creation_timestamp.clone(),
            generation: ingress.generation,
            ..ObjectMeta::default()
        },
        spec: HttpRouteSpec {
            parent_refs: PORTS.map(parent).into(),
            hostnames,
            rules,
            ..HttpRouteSpec::default()
        },
        status: None,
    }
}
