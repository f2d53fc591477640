//! Quotas of namespaces: what each namespace uses, and which objects exceed a quota. Objects are admitted by age, then by name,
//! so that a new object never displaces an existing one.
//!
//! Where Ingresses are served with their annotations, those that share a host count as one, at the age of the oldest, and so do
//! the routes that a host is converted into. Otherwise, a host's open paths could get the requests for its protected paths.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::HTTPIngressPath;
use postern_api::ingress::{self, our_class, path_match};
use postern_api::kinds::{AnyRoute, Kind, ObjectRef, ObjectSet, Objects, RouteObject};
use postern_api::types::{
    GrpcMethodMatchType, GrpcRouteMatch, HttpHeaderMatch, HttpRouteMatch, Ingress, IngressClass, MatchType,
    OwnFilter, PathMatchType,
};
use postern_config::{ObjectKey, PathMatch, RouteName};

use super::disjoint_sets::DisjointSets;
use super::parents::ParentKey;
use super::{Changes, created};
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Settings;

/// What each quota is called in the values of the chart, and what it limits.
const QUOTAS: [(&str, &str); 4] = [
    ("routes", "routes"),
    ("rules", "rules in its routes"),
    ("expressions", "regular expressions in its routes"),
    ("listeners", "listeners"),
];

/// The index of the quota of regular expressions in [`QUOTAS`].
const EXPRESSIONS: usize = 2;

/// An amount for each quota, in the order of [`QUOTAS`].
type Amounts = [usize; QUOTAS.len()];

/// The objects that exceed a quota. Each has two indexes: that of its first refused listener (0 for an object without listeners),
/// and that of the exceeded quota in [`QUOTAS`].
type Beyond = BTreeMap<ObjectRef, (usize, usize)>;

/// The sort key that decides which listener or route is admitted first: age, name, kind, and index in the object.
type Part<'a> = (i64, &'a ObjectKey, Kind, usize);

/// The quota usage of all namespaces. It is updated incrementally, so that an edit does not recount thousands of routes.
#[derive(Debug, Default)]
pub(super) struct Usage {
    limits: Amounts,
    namespaces: BTreeMap<String, OfNamespace>,
}

/// The quota usage of one namespace.
#[derive(Debug, Default)]
struct OfNamespace {
    amounts: Amounts,
    beyond: Beyond,
}

impl Usage {
    /// Updates the usage from the `old` objects to the `new` ones. Objects that now exceed a quota, or no longer do, are added to
    /// `changes`.
    pub(super) fn refresh(
        &mut self,
        settings: &Settings,
        [old, new]: [&ObjectSet; 2],
        changes: &mut Changes,
    ) {
        let (quotas, joins_hosts) = (&settings.quotas, settings.annotations.is_some());
        let mut changed = BTreeSet::new();
        let mut objects = BTreeSet::from_iter(changes.routes_and_parents());
        objects.extend(changes.objects::<OwnFilter>().map(|key| (Kind::OwnFilter, key)));
        if changes.objects::<IngressClass>().next().is_some() {
            // After a change of the IngressClasses, any Ingress may have become ours, or another controller's.
            let ingresses = [old, new].into_iter().flat_map(|objects| objects.ingresses.keys());
            objects.extend(ingresses.map(|key| (Kind::Ingress, key.clone())));
        }
        for object in objects {
            let (before, after) = (amounts(old, &object), amounts(new, &object));
            let age = |objects: &ObjectSet| objects.get(object.0, &object.1).map(|it| created(it.metadata()));
            // Most edits change no amount or order, and sorting a namespace that exceeds its quota is slow.
            let has_same_hosts =
                || !joins_hosts || hosts(old, object.0, &object.1) == hosts(new, object.0, &object.1);
            if before == after && age(old) == age(new) && has_same_hosts() {
                continue;
            }
            let of = self.namespaces.entry(object.1.namespace.clone()).or_default();
            for (amount, (before, after)) in of.amounts.iter_mut().zip(before.into_iter().zip(after)) {
                *amount = *amount + after - before;
            }
            changed.insert(object.1.namespace.clone());
        }
        let limits = [quotas.routes, quotas.rules, quotas.expressions, quotas.listeners];
        let has_other_limits = std::mem::replace(&mut self.limits, limits) != limits;
        for (namespace, of) in &mut self.namespaces {
            if !has_other_limits && !changed.contains(namespace) {
                continue;
            }
            let beyond = exceeded(&of.amounts, &limits).map(|_| beyond(new, namespace, &limits, joins_hosts));
            let before = std::mem::replace(&mut of.beyond, beyond.unwrap_or_default());
            let listed = before.keys().chain(of.beyond.keys());
            for (kind, key) in listed.filter(|object| before.get(*object) != of.beyond.get(*object)) {
                changes.add(*kind, key);
            }
        }
        self.namespaces.retain(|_, of| of.amounts != Amounts::default());
    }

    /// Returns whether an object is beyond the quota of regular expressions.
    pub(super) fn exceeds_expressions(&self, kind: Kind, key: &ObjectKey) -> bool {
        let beyond = self.namespaces.get(&key.namespace).and_then(|of| of.beyond.get(&(kind, key.clone())));
        beyond.is_some_and(|(_, quota)| *quota == EXPRESSIONS)
    }

    /// Refuses a route, or the listener at index `place` of an object, if it is beyond a quota of its namespace.
    pub(super) fn admit(&self, kind: Kind, key: &ObjectKey, place: usize) -> Result<(), Refusal> {
        let of = self.namespaces.get(&key.namespace).filter(|of| !of.beyond.is_empty());
        let beyond = of.and_then(|of| of.beyond.get(&(kind, key.clone())));
        let Some((_, quota)) = beyond.filter(|(first, _)| place >= *first) else { return Ok(()) };
        let (limit, (name, what)) = (self.limits[*quota], QUOTAS[*quota]);
        Err(Reason::QuotaExceeded.because(format!(
            "namespace `{}` has more than {limit} {what}, and only the oldest are served: remove some, or ask the Postern \
             administrator to raise the chart value `quotas.{name}`",
            key.namespace
        )))
    }
}

/// Returns how much of each quota an object uses; zero if it does not exist.
fn amounts(objects: &ObjectSet, (kind, key): &ObjectRef) -> Amounts {
    let listeners = match *kind {
        Kind::Gateway => objects.gateways.get(key).map(|it| &it.spec.listeners),
        Kind::ListenerSet => objects.listener_sets.get(key).map(|it| &it.spec.listeners),
        Kind::OwnFilter => {
            return objects.own_filters.get(key).map(|it| of_filter(it)).unwrap_or_default();
        }
        Kind::Ingress => {
            let ingress = objects.ingresses.get(key);
            return ingress.map_or_else(Amounts::default, |it| of_ingress(&objects.ingress_classes, it));
        }
        route => {
            let route =
                route.as_route().and_then(|kind| objects.route(&RouteName { key: key.clone(), kind }));
            return route.map_or_else(Amounts::default, |route| of_route(&route));
        }
    };
    [0, 0, 0, listeners.map_or(0, Vec::len)]
}

/// Returns the hosts that tie an Ingress of ours, or an HTTPRoute converted from one, to other objects with the same host. An
/// empty string stands for all hosts.
fn hosts(objects: &ObjectSet, kind: Kind, key: &ObjectKey) -> Vec<String> {
    if kind == Kind::HttpRoute && key.is_converted() {
        let route = objects.http_routes.get(key);
        return Vec::from_iter(route.map(|it| it.spec.hostnames.first().cloned().unwrap_or_default()));
    }
    let found = objects.ingresses.get(key).filter(|_| kind == Kind::Ingress);
    let ours = found.filter(|it| of_ingress(&objects.ingress_classes, it) != Amounts::default());
    let Some(ours) = ours else { return Vec::new() };
    let named = Vec::from_iter(ingress::hosts(ours));
    if named.is_empty() { vec![String::new()] } else { named }
}

/// Returns how much of each quota a route uses. A route that attaches only to a mesh does not count.
fn of_route(route: &AnyRoute<'_>) -> Amounts {
    let is_attached = |parent| ParentKey::named(parent, &route.key.namespace).is_some();
    if !route.parent_refs.iter().any(is_attached) {
        return Amounts::default();
    }
    let (rules, expressions) = match route.object {
        RouteObject::HttpRoute(route) => {
            let rules = &route.spec.rules;
            (rules.len(), rules.iter().flat_map(|rule| &rule.matches).map(in_http_match).sum())
        }
        RouteObject::GrpcRoute(route) => {
            let rules = &route.spec.rules;
            (rules.len(), rules.iter().flat_map(|rule| &rule.matches).map(in_grpc_match).sum())
        }
        RouteObject::TcpRoute(route) => (route.spec.rules.len(), 0),
        RouteObject::TlsRoute(route) => (route.spec.rules.len(), 0),
        RouteObject::UdpRoute(route) => (route.spec.rules.len(), 0),
    };
    [1, rules, expressions, 0]
}

/// Returns how much of each quota an Ingress uses: a route for each host, a rule for each path, and one of each for its default
/// backend. An Ingress of another controller does not count.
fn of_ingress(classes: &Objects<IngressClass>, ingress: &Ingress) -> Amounts {
    let is_ours = our_class(|key| classes.get(key), || classes, ingress).is_some();
    let Some(spec) = ingress.spec.as_ref().filter(|_| is_ours) else {
        return Amounts::default();
    };
    let default = usize::from(spec.default_backend.is_some());
    let rules = spec.rules.iter().flatten();
    let paths = rules.clone().flat_map(|rule| &rule.http).flat_map(|http| &http.paths);
    // A path that no request can match literally becomes a regular expression.
    let is_expression = |path: &&HTTPIngressPath| matches!(path_match(path), PathMatch::RegularExpression(_));
    let expressions = paths.clone().filter(is_expression).count();
    [default + rules.count(), default + paths.count(), expressions, 0]
}

/// Returns the quota that an HTTPFilter uses. Data planes compile its expressions once, however many rules name it.
fn of_filter(filter: &OwnFilter) -> Amounts {
    let spec = &filter.spec;
    let headers = spec.set_headers.iter().flat_map(|it| it.request.iter().chain(&it.response));
    let conditions = headers.filter(|it| it.when.is_some()).count();
    [0, 0, usize::from(spec.regex_rewrite.is_some() || spec.regex_redirect.is_some()) + conditions, 0]
}

/// Counts the regular expressions in one match of an HTTPRoute rule.
fn in_http_match(wanted: &HttpRouteMatch) -> usize {
    let path = wanted.path.as_ref().and_then(|path| path.kind.as_ref());
    let in_path = usize::from(path == Some(&PathMatchType::RegularExpression));
    in_path + in_headers(&wanted.headers) + in_headers(&wanted.query_params)
}

fn in_grpc_match(wanted: &GrpcRouteMatch) -> usize {
    let method = wanted.method.as_ref().and_then(|method| method.kind.as_ref());
    let in_method = usize::from(method == Some(&GrpcMethodMatchType::RegularExpression));
    in_method + in_headers(&wanted.headers)
}

fn in_headers(wanted: &[HttpHeaderMatch]) -> usize {
    wanted.iter().filter(|header| header.kind == Some(MatchType::RegularExpression)).count()
}

/// Finds the objects of a namespace that exceed its quotas. Routes, listeners and HTTPFilters are counted separately.
fn beyond(objects: &ObjectSet, namespace: &str, limits: &Amounts, joins_hosts: bool) -> Beyond {
    let routes = objects.routes().filter(|route| route.key.namespace == namespace);
    let routes = routes.map(|it| ((created(it.metadata), it.key, it.kind.into(), 0), of_route(&it)));
    let ingresses = objects.ingresses.iter().filter(|(key, _)| key.namespace == namespace);
    let ingresses = ingresses.map(|(key, it)| {
        let amounts = of_ingress(&objects.ingress_classes, it);
        ((created(&it.metadata), key, Kind::Ingress, 0), amounts)
    });
    let gateways = objects.gateways.iter();
    let gateways = gateways.map(|(key, it)| (Kind::Gateway, key, &it.metadata, &it.spec.listeners));
    let sets = objects.listener_sets.iter();
    let sets = sets.map(|(key, it)| (Kind::ListenerSet, key, &it.metadata, &it.spec.listeners));
    let parents = gateways.chain(sets).filter(|(_, key, ..)| key.namespace == namespace);
    let listeners = parents.flat_map(|(kind, key, metadata, listeners)| {
        (0..listeners.len()).map(move |place| ((created(metadata), key, kind, place), [0, 0, 0, 1]))
    });
    let bonds =
        |kind: Kind, key: &ObjectKey| if joins_hosts { hosts(objects, kind, key) } else { Vec::new() };
    let mut beyond = rest(routes.chain(ingresses).collect(), limits, bonds);
    beyond.extend(rest(listeners.collect(), limits, |_, _| Vec::new()));
    let filters = objects.own_filters.iter().filter(|(key, _)| key.namespace == namespace);
    let filters = filters.map(|(key, it)| ((created(&it.metadata), key, Kind::OwnFilter, 0), of_filter(it)));
    let filters = filters.filter(|(_, amounts)| *amounts != Amounts::default());
    beyond.extend(rest(filters.collect(), limits, |_, _| Vec::new()));
    beyond
}

/// Returns the routes or listeners that are refused: the oldest one that does not fit into the quotas, and all younger ones. A
/// younger one is refused even if it would fit, since it would lose its place again once the older one fits. Objects that share
/// one of their `hosts` are admitted or refused together.
fn rest(
    mut parts: Vec<(Part<'_>, Amounts)>,
    limits: &Amounts,
    hosts: impl Fn(Kind, &ObjectKey) -> Vec<String>,
) -> Beyond {
    parts.sort_unstable();
    let (mut sets, mut first) = (DisjointSets::new(parts.len()), BTreeMap::new());
    for (index, ((_, key, kind, _), _)) in parts.iter().enumerate() {
        for host in hosts(*kind, key) {
            sets.join([*first.entry(host).or_insert(index), index].into_iter());
        }
    }
    let mut parts = Vec::from_iter(parts.into_iter().enumerate().map(|(index, it)| (sets.root(index), it)));
    parts.sort_by_key(|(root, _)| *root);
    let (mut sum, mut quota, mut rest) = (Amounts::default(), None, Beyond::new());
    for together in parts.chunk_by(|one, other| one.0 == other.0) {
        for (_, (_, amounts)) in together {
            sum.iter_mut().zip(amounts).for_each(|(sum, amount)| *sum += amount);
        }
        // If several quotas are exceeded, that of regular expressions is the one recorded. A refused route with access checks
        // still matches requests in order to fail them, and must then do so without expressions.
        let of_expressions = (sum[EXPRESSIONS] > limits[EXPRESSIONS]).then_some(EXPRESSIONS);
        quota = of_expressions.or(quota).or_else(|| exceeded(&sum, limits));
        let Some(quota) = quota else { continue };
        for &(_, ((_, key, kind, place), _)) in together {
            rest.entry((kind, key.clone())).or_insert((place, quota));
        }
    }
    rest
}

/// Returns the index of the first quota that is exceeded.
fn exceeded(amounts: &Amounts, limits: &Amounts) -> Option<usize> {
    amounts.iter().zip(limits).position(|(amount, limit)| amount > limit)
}
