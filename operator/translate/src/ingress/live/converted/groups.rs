//! Finds the groups of Ingresses that affect each other, and so have to be converted together.
//!
//! A group stays within one namespace unless namespaces share hosts. An Ingress that loses a host to another namespace therefore
//! has no part in the conversion of the owner's Ingresses.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::annotations::counterpart;
use postern_api::ingress as fields;
use postern_api::types::Ingress;
use postern_config::{MadeUpIngress, ObjectKey};
use postern_convert::ingress_nginx::{annotation, is_set};

use super::{grouped, resources};
use crate::ingress::live::classes;
use crate::ingress::live::paths::{has_solver, is_of_solver};
use crate::inputs::disjoint_sets::DisjointSets;
use crate::inputs::{Inputs, Memo, Refreshed};
use crate::refusal::Refusal;

/// The Gateway of a group of Ingresses, and the group's namespace, which is empty where namespaces share hosts.
type Scope = (ObjectKey, String);

/// The Ingresses of a group, without the paths of cert-manager's solvers.
pub(super) type Members<'a> = BTreeMap<&'a ObjectKey, Arc<Ingress>>;

/// An Ingress of one of our IngressClasses.
#[derive(Debug)]
pub(crate) struct Member {
    /// The Ingress as it was read.
    pub(crate) ingress: Arc<Ingress>,
    /// The Gateway that serves the Ingress, or why none does.
    pub(crate) gateway: Result<ObjectKey, Refusal>,
    /// The hosts and Services through which the Ingress can affect others; `None` if there is nothing to convert.
    links: Option<Links>,
}

/// The hosts and Services that can tie an Ingress to others, so that they have to be converted together.
#[derive(Debug, PartialEq)]
struct Links {
    scope: Scope,
    /// The hosts that the Ingress may get routes for. An empty string stands for all hosts.
    hosts: BTreeSet<String>,
    /// The domains of the Ingress's wildcard hosts that may be served with TLS, each with its leading dot.
    certified: Vec<String>,
    /// The Services of the Ingress's paths.
    services: BTreeSet<ObjectKey>,
    is_canary: bool,
    /// Whether the Ingress asks for a backend protocol other than plain HTTP, which affects all Ingresses that use the same
    /// Service port.
    sets_protocol: bool,
}

impl Member {
    /// Reads an Ingress, if it is ours.
    pub(super) fn new(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Arc<Ingress>) -> Option<Self> {
        let gateway = classes::serving(inputs, key, ingress)?;
        let is_shared =
            inputs.settings.hosts.cross_namespace_paths || inputs.settings.mode().shares_namespaces;
        // If no listener of the Gateway allows the Ingress's namespace, the Ingress is not grouped with those of other
        // namespaces. It could otherwise add canaries or snippets to their hosts, or shadow their paths.
        let is_shared = is_shared
            && gateway.as_ref().is_ok_and(|gateway| classes::admits(inputs, gateway, &key.namespace));
        let namespace = if is_shared { "" } else { key.namespace.as_str() };
        // No namespace is named `_`, so the synthetic Ingress for built-in routes is never grouped with the Ingresses of users.
        let namespace = if MadeUpIngress::BuiltIn.is(key) { "_" } else { namespace };
        let scope = gateway.as_ref().ok().map(|gateway| (gateway.clone(), namespace.to_owned()));
        let links = scope.and_then(|scope| {
            Links::new(scope, &key.namespace, &resources::disguised(&without_challenges(ingress)?, false))
        });
        Some(Self { ingress: ingress.clone(), gateway, links })
    }
}

/// Returns an Ingress without the paths of cert-manager's solvers, which no annotation applies to; `None` if it has no others.
pub(super) fn without_challenges(ingress: &Arc<Ingress>) -> Option<Arc<Ingress>> {
    if ingress.spec.is_some() && !has_solver(ingress) {
        return Some(ingress.clone());
    }
    let mut rest = Ingress::clone(ingress);
    let spec = rest.spec.as_mut()?;
    let has_default = spec.default_backend.is_some();
    let rules = spec.rules.as_mut()?;
    rules.retain_mut(|rule| {
        let Some(http) = rule.http.as_mut().filter(|http| !http.paths.is_empty()) else { return true };
        http.paths.retain(|path| !is_of_solver(ingress, path));
        has_default || !http.paths.is_empty()
    });
    (!rules.is_empty()).then(|| Arc::new(rest))
}

impl Links {
    fn new(scope: Scope, namespace: &str, ingress: &Ingress) -> Option<Self> {
        let spec = ingress.spec.as_ref()?;
        let mut hosts = BTreeSet::from_iter(fields::hosts(ingress));
        let certified = hosts.iter().filter(|_| spec.tls.as_ref().is_some_and(|tls| !tls.is_empty()));
        let certified = certified.filter_map(|host| host.strip_prefix('*').map(Into::into)).collect();
        if is_set(ingress, "from-to-www-redirect") {
            hosts.extend(Vec::from_iter(hosts.iter().map(|host| counterpart(host))));
        }
        if hosts.is_empty() {
            hosts.insert(String::new());
        }
        let aliases = annotation(ingress, "server-alias").unwrap_or_default().split([',', ' ', '\n', '\t']);
        hosts.extend(aliases.filter(|alias| !alias.is_empty()).map(str::to_ascii_lowercase));
        let paths = spec.rules.iter().flatten().flat_map(|rule| &rule.http).flat_map(|http| &http.paths);
        let backends = paths.map(|path| &path.backend).chain(&spec.default_backend);
        let services = backends.flat_map(|it| &it.service).map(|it| ObjectKey::new(namespace, &it.name));
        Some(Self {
            scope,
            hosts,
            certified,
            services: services.collect(),
            is_canary: is_set(ingress, "canary"),
            sets_protocol: is_set(ingress, "ssl-passthrough")
                || annotation(ingress, "backend-protocol").is_some_and(|it| !it.eq_ignore_ascii_case("HTTP")),
        })
    }
}

/// Ingresses that are converted together.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(super) struct Group {
    /// The names of the Ingresses, in order.
    pub(super) ingresses: Arc<[ObjectKey]>,
    /// The Gateway that serves the Ingresses.
    pub(super) gateway: ObjectKey,
}

/// The groups of Ingresses that are converted together, by Gateway and namespace.
#[derive(Debug, Default)]
pub(super) struct Partition(BTreeMap<Scope, BTreeSet<Group>>);

impl Partition {
    /// Updates the groups after a refresh of the Ingresses. Returns the groups that were removed, and those that were added.
    pub(super) fn refresh(
        &mut self,
        refreshed: &Refreshed<ObjectKey, Option<Member>>,
        members: &Memo<ObjectKey, Option<Member>>,
    ) -> (Vec<Group>, Vec<Group>) {
        fn links(member: &Option<Member>) -> Option<&Links> {
            member.as_ref()?.links.as_ref()
        }
        let before = BTreeMap::from_iter(refreshed.outdated.iter().map(|(key, it)| (key, links(it))));
        // Most edits leave the hosts and the Services as they are.
        let mut outdated = BTreeMap::<&Scope, BTreeSet<&ObjectKey>>::new();
        for key in refreshed.keys() {
            let (old, new) = (before.get(key).copied().flatten(), members.peek(key).and_then(links));
            for it in old.into_iter().chain(new).filter(|_| old != new) {
                outdated.entry(&it.scope).or_default().insert(key);
            }
        }
        let (mut ended, mut begun) = (Vec::new(), Vec::new());
        for (scope, changed) in outdated {
            let old = self.0.remove(scope).unwrap_or_default();
            let others = old.iter().flat_map(|group| group.ingresses.iter());
            let keys = BTreeSet::from_iter(
                others.filter(|key| !changed.contains(key)).chain(changed.iter().copied()),
            );
            let all = keys.into_iter().filter_map(|key| Some((key, links(members.peek(key)?)?)));
            let new = groups(&scope.0, &Vec::from_iter(all.filter(|(_, it)| it.scope == *scope)));
            ended.extend(old.difference(&new).cloned());
            begun.extend(new.difference(&old).cloned());
            if !new.is_empty() {
                self.0.insert(scope.clone(), new);
            }
        }
        (ended, begun)
    }
}

/// Returns the groups that are converted together among the Ingresses of one Gateway and namespace, which are given in order.
fn groups(gateway: &ObjectKey, all: &[(&ObjectKey, &Links)]) -> BTreeSet<Group> {
    let links = || all.iter().map(|(_, links)| *links).enumerate();
    let mut sets = DisjointSets::new(all.len());
    let by_host = grouped(links().flat_map(|(index, it)| it.hosts.iter().map(move |host| (host, index))));
    let certified = grouped(
        links().flat_map(|(index, it)| it.certified.iter().map(move |domain| (domain.as_str(), index))),
    );
    // `shared` gets the Services that tie their Ingresses into one group even if the hosts differ: those for which an Ingress
    // sets the backend protocol, and those on a host with a canary, which gets a share of all requests for its primary Service.
    let mut shared =
        BTreeSet::from_iter(links().filter(|(_, it)| it.sets_protocol).flat_map(|(_, it)| &it.services));
    for (host, sharing) in &by_host {
        let wildcard = host.find('.').and_then(|dot| certified.get(&host[dot..]));
        sets.join(sharing.iter().chain(wildcard.into_iter().flatten()).copied());
        if sharing.iter().any(|index| all[*index].1.is_canary) {
            shared.extend(sharing.iter().flat_map(|index| &all[*index].1.services));
        }
    }
    let uses = links().flat_map(|(index, it)| it.services.iter().map(move |service| (service, index)));
    for sharing in grouped(uses.filter(|(service, _)| shared.contains(service))).into_values() {
        sets.join(sharing.into_iter());
    }
    let by_root = grouped(all.iter().enumerate().map(|(index, (key, _))| (sets.root(index), (*key).clone())));
    by_root.into_values().map(|keys| Group { ingresses: keys.into(), gateway: gateway.clone() }).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn ingress(host: &str, service: &str, annotations: &[(&str, &str)]) -> Value {
        let annotations =
            annotations.iter().map(|(name, it)| (format!("nginx.ingress.kubernetes.io/{name}"), it));
        let paths =
            json!([{ "path": "/", "pathType": "Prefix", "backend": { "service": { "name": service } } }]);
        json!({
            "metadata": { "annotations": BTreeMap::from_iter(annotations) },
            "spec": { "rules": [{ "host": host, "http": { "paths": paths } }], "tls": [{ "secretName": "tls" }] },
        })
    }

    /// Returns the groups, each written as the indexes of its Ingresses.
    fn grouping(ingresses: &[Value]) -> Vec<String> {
        let gateway = ObjectKey::new("infra", "web");
        let all = ingresses.iter().enumerate().map(|(place, value)| {
            let ingress = serde_json::from_value(value.clone()).expect("an Ingress");
            let links = Links::new((gateway.clone(), "a".into()), "a", &ingress).expect("it has a spec");
            (ObjectKey::new("a", place.to_string()), links)
        });
        let all = Vec::from_iter(all);
        let found = groups(&gateway, &Vec::from_iter(all.iter().map(|(key, links)| (key, links))));
        found.iter().map(|group| group.ingresses.iter().map(|key| key.name.as_str()).collect()).collect()
    }

    #[test]
    fn ingresses_that_share_a_host_in_any_way_are_one_group() {
        let all = [
            ingress("a.test", "app", &[("server-alias", "x.test, B.test")]),
            ingress("b.test", "app", &[("from-to-www-redirect", "true")]),
            ingress("www.b.test", "app", &[]),
            ingress("c.test", "app", &[]),
            ingress("*.d.test", "app", &[]),
            ingress("one.d.test", "app", &[]),
            ingress("two.labels.d.test", "app", &[]),
        ];
        assert_eq!(grouping(&all), ["012", "3", "45", "6"]);
    }

    #[test]
    fn canary_joins_all_users_of_the_service_that_it_stands_beside() {
        let all = [
            ingress("a.test", "app", &[]),
            ingress("a.test", "next", &[("canary", "true")]),
            ingress("b.test", "app", &[]),
            ingress("c.test", "other", &[]),
        ];
        assert_eq!(grouping(&all), ["012", "3"]);
    }
}
