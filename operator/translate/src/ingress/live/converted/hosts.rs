//! What the hosts of a group of Ingresses need beyond their routes: certificates, and the warnings about paths that several
//! Ingresses have.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::annotations::counterpart;
use postern_api::ingress as fields;
use postern_api::types::{HttpRoute, Ingress};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{by_right_to_client_ca, is_set, preference};

use super::groups::Members;
use crate::ingress::live::clients::ClientCa;
use crate::ingress::live::{candidates, paths, secret};
use crate::refusal::Refusal;

/// An HTTPRoute, with the settings of its host.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    /// The route.
    pub(crate) route: Arc<HttpRoute>,
    /// Whether the route's host comes from `server-alias` or `from-to-www-redirect`, which no rule of the Ingress names.
    pub(crate) is_alias: bool,
    /// The Secret with the host's certificate, if the route is for HTTPS.
    pub(crate) secret: Option<ObjectKey>,
    /// The Secrets to try if the certificate in `secret` is not valid for the host.
    pub(crate) candidates: Vec<ObjectKey>,
    /// The host's settings for client certificates.
    pub(crate) client_ca: Option<ClientCa>,
    /// The `tls.options` for the TLS versions and algorithms that the host accepts.
    pub(crate) tls_options: BTreeMap<String, String>,
}

impl Host {
    /// Returns a host without settings.
    pub(crate) fn of_route(route: Arc<HttpRoute>) -> Self {
        Self {
            route,
            is_alias: false,
            secret: None,
            candidates: Vec::new(),
            client_ca: None,
            tls_options: BTreeMap::new(),
        }
    }
}

/// The TLS settings of the hosts that a group of Ingresses names. As with ingress-nginx, the oldest Ingress decides.
#[derive(Default)]
pub(super) struct Hosts {
    secrets: BTreeMap<String, ObjectKey>,
    candidates: BTreeMap<String, Vec<ObjectKey>>,
    client_cas: BTreeMap<String, ClientCa>,
}

impl Hosts {
    /// Collects the TLS settings of the hosts of a group of Ingresses.
    pub(super) fn new(members: &Members<'_>) -> Self {
        let mut all = Self::default();
        let members = oldest_first(members);
        let asking = members
            .iter()
            .filter_map(|(key, ingress)| ingress.spec.as_ref().zip(ClientCa::new(key, ingress)));
        for (host, wanted) in by_right_to_client_ca(asking) {
            all.client_cas.entry(host).or_insert(wanted);
        }
        for (key, ingress) in members {
            for host in fields::hosts(ingress) {
                let found = ingress.spec.as_ref().map(|spec| candidates(key, spec, &host));
                if let Some(found) = found.filter(|found| !found.is_empty()) {
                    all.candidates.entry(host.clone()).or_insert(found);
                }
                if let Some(secret) = ingress.spec.as_ref().and_then(|spec| secret(key, spec, &host)) {
                    all.secrets.entry(host).or_insert(secret);
                }
            }
        }
        all
    }

    /// Returns the routes of an Ingress with their settings. An alias, and a host that only redirects, has the certificate of the host
    /// that it stands for, unless the Ingress names another.
    pub(super) fn of<'r>(
        &self,
        key: &ObjectKey,
        ingress: &Ingress,
        routes: impl Iterator<Item = &'r Arc<HttpRoute>>,
    ) -> Vec<Host> {
        let named = BTreeSet::from_iter(fields::hosts(ingress));
        let host = |route: &Arc<HttpRoute>| {
            let host = host_of(route);
            let is_secure = route.spec.parent_refs.iter().any(|parent| parent.port == Some(paths::HTTPS));
            let originals = || {
                let all = named.get(&counterpart(host)).into_iter().chain(&named);
                all.take_while(|_| !named.contains(host))
            };
            let own = || secret(key, ingress.spec.as_ref()?, host);
            let original = || originals().find_map(|it| self.secrets.get(it)).cloned();
            let above = host.find('.').map(|dot| format!("*{}", &host[dot..]));
            let wildcard = || self.secrets.get(above.as_ref()?).cloned();
            let shared =
                [host].into_iter().chain(above.as_deref()).filter_map(|name| self.candidates.get(name));
            let of_alias = ingress
                .spec
                .iter()
                .filter(|_| !named.contains(host))
                .flat_map(|spec| candidates(key, spec, host));
            let others = of_alias.chain(shared.flatten().cloned()).chain(wildcard());
            let secret = self.secrets.get(host).cloned().or_else(own).or_else(original).or_else(wildcard);
            let client_ca = self.client_cas.get(host).or_else(|| self.client_cas.get(originals().next()?));
            Host {
                is_alias: !host.is_empty() && !named.contains(host),
                secret: secret.filter(|_| is_secure),
                candidates: others.filter(|_| is_secure).collect(),
                client_ca: client_ca.cloned(),
                ..Host::of_route(route.clone())
            }
        };
        routes.map(host).collect()
    }
}

/// Returns the host of a route; it is empty for all hosts.
pub(super) fn host_of(route: &HttpRoute) -> &str {
    route.spec.hostnames.first().map_or("", String::as_str)
}

/// Returns the Ingresses of a group in the order in which the converter prefers them.
fn oldest_first<'m>(members: &'m Members<'_>) -> Vec<(&'m ObjectKey, &'m Ingress)> {
    let mut sorted = Vec::from_iter(members.iter().map(|(key, ingress)| (*key, &**ingress)));
    sorted.sort_by_cached_key(|(key, ingress)| preference(key, ingress));
    sorted
}

/// Returns a warning for each path of an Ingress that an older one has for the same host.
pub(super) fn repeated_paths(members: &Members<'_>) -> Vec<(ObjectKey, Refusal)> {
    if members.len() == 1 {
        return Vec::new();
    }
    let (mut first, mut warnings) = (BTreeMap::new(), Vec::new());
    for (key, ingress) in oldest_first(members).into_iter().filter(|(_, it)| !is_set(it, "canary")) {
        for rule in ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten()) {
            for path in rule.http.iter().flat_map(|http| &http.paths).map(fields::path) {
                let host = fields::host(rule);
                let older = *first.entry((host.clone(), path)).or_insert(key);
                if older != key {
                    warnings.push((key.clone(), paths::conflict(path.0, &host, older)));
                }
            }
        }
    }
    warnings
}
