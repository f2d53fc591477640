//! Puts the Gateways together, and their HTTPRoutes.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::types;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::rules::Rules;
use super::servers::{Location, Server};
use crate::acme;
use crate::workload::short;

/// The most rules of an HTTPRoute.
const MAX_RULES: usize = 16;
/// The most listeners of a Gateway, and of a ListenerSet.
const MAX_LISTENERS: usize = 64;
/// The longest name of an object, and of a listener.
const MAX_NAME: usize = 253;

/// The Gateways, to which hosts are added.
pub(super) struct Gateways<'a> {
    /// Their name, which is the same in each namespace.
    name: &'a str,
    /// By namespace, the listeners of its Gateway, and then those of each ListenerSet.
    listeners: BTreeMap<&'a str, Vec<Vec<Value>>>,
    routes: Vec<Value>,
    /// The names of the routes.
    names: BTreeSet<ObjectKey>,
    /// Services, each with another namespace whose routes refer to it.
    grants: BTreeSet<(ObjectKey, &'a str)>,
}

impl<'a> Gateways<'a> {
    pub(super) fn new(name: &'a str) -> Self {
        let (listeners, routes) = (BTreeMap::new(), Vec::new());
        Self { name, listeners, routes, names: BTreeSet::new(), grants: BTreeSet::new() }
    }

    /// Adds a host. Its listeners keep requests for paths that it does not have from the routes of all other hosts.
    pub(super) fn add(&mut self, server: &Server<'a>, locations: &[(&Location<'a>, Rules)]) {
        let (sets, listeners) = (self.listeners.entry(server.namespace()).or_default(), listeners(server));
        match sets.last_mut().filter(|last| last.len() + listeners.len() <= MAX_LISTENERS) {
            Some(last) => last.extend(listeners),
            None => sets.push(listeners),
        }
        for (location, _) in locations {
            let namespace = location.source.key.namespace.as_str();
            let canary = location.canary.filter(|(source, _)| source.key.namespace != namespace);
            let service =
                canary.map(|(source, backend)| ObjectKey::new(&*source.key.namespace, &*backend.name));
            self.grants.extend(service.map(|service| (service, namespace)));
        }
        self.add_routes(server, locations);
    }

    /// Returns the Gateways, their ListenerSets, the routes, and the grants that they need.
    pub(super) fn objects(self) -> Vec<Value> {
        let mut objects = Vec::new();
        for (namespace, sets) in &self.listeners {
            for (index, listeners) in sets.iter().enumerate() {
                let mut spec = json!({ "listeners": listeners });
                if index > 0 {
                    spec["parentRef"] = json!({ "name": self.name });
                } else {
                    spec["gatewayClassName"] = "postern".into();
                }
                if index == 0 && sets.len() > 1 {
                    spec["allowedListeners"] = json!({ "namespaces": { "from": "Same" } });
                }
                let kind = if index > 0 { "ListenerSet" } else { "Gateway" };
                objects.push(object(kind, namespace, &self.set_name(index), spec));
            }
        }
        objects.extend(self.routes);
        objects.extend(self.grants.iter().map(|(service, namespace)| {
            let from = json!({ "group": types::GROUP, "kind": "HTTPRoute", "namespace": namespace });
            let to = json!({ "group": "", "kind": "Service", "name": service.name });
            let name = format!("{}-for-{namespace}", service.name);
            object("ReferenceGrant", &service.namespace, &name, json!({ "from": [from], "to": [to] }))
        }));
        objects
    }

    /// Returns the name of a Gateway, or of one of its ListenerSets.
    fn set_name(&self, index: usize) -> String {
        if index == 0 { self.name.into() } else { format!("{}-{}", self.name, index + 1) }
    }

    /// Returns what a route of a namespace refers to for a listener of the host that was added last.
    fn parent(&self, server: &Server<'_>, listener: &str, namespace: &str) -> Value {
        let index = self.listeners.get(server.namespace()).map_or(0, |sets| sets.len().saturating_sub(1));
        let mut parent = json!({ "name": self.set_name(index), "sectionName": section(listener, server) });
        if index > 0 {
            parent["kind"] = "ListenerSet".into();
        }
        if namespace != server.namespace() {
            parent["namespace"] = server.namespace().into();
        }
        parent
    }

    /// Adds the routes of a host: with a certificate, those for HTTPS, and what redirects to them.
    fn add_routes(&mut self, server: &Server<'_>, locations: &[(&Location<'_>, Rules)]) {
        // ingress-nginx has no certificate for hosts that it does not know, so only a forced redirect is for them.
        let redirects = |location: &Location<'_>| {
            let settings = &location.source.settings;
            let is_asked = settings.forces_https || (settings.redirects_to_https && !server.host.is_empty());
            // Its setting `no-tls-redirect-locations` spares ACME challenges by default.
            is_asked && !location.path.starts_with(acme::CHALLENGES)
        };
        let rules =
            |(location, rules): &(&Location<'_>, Rules)| (location.source.key.clone(), rules.objects());
        let all: Vec<_> = locations.iter().map(rules).collect();
        let count = locations.iter().filter(|(location, _)| redirects(location)).count();
        if server.secret.is_none() {
            return self.split(server, &["http"], "", &all);
        }
        if count == 0 {
            return self.split(server, &["http", "https"], "", &all);
        }
        let to_https = json!({
            "type": "RequestRedirect", "requestRedirect": { "scheme": "https", "statusCode": 308 },
        });
        let http = if count == locations.len() {
            vec![(all[0].0.clone(), vec![json!({ "filters": [to_https] })])]
        } else {
            let rules = locations.iter().zip(&all).map(|((location, rules), (ingress, objects))| {
                let objects = if redirects(location) { rules.redirects(&to_https) } else { objects.clone() };
                (ingress.clone(), objects)
            });
            rules.collect()
        };
        self.split(server, &["https"], "", &all);
        self.split(server, &["http"], "-http", &http);
    }

    /// Adds routes for the rules of several Ingresses, each of which has the name of one. The rules of a path stay together.
    fn split(
        &mut self,
        server: &Server<'_>,
        listeners: &[&str],
        suffix: &str,
        rules: &[(ObjectKey, Vec<Value>)],
    ) {
        let ingresses: BTreeSet<&ObjectKey> = rules.iter().map(|(ingress, _)| ingress).collect();
        for ingress in ingresses {
            let mut parts: Vec<Vec<Value>> = vec![Vec::new()];
            for (_, more) in rules.iter().filter(|(other, _)| other == ingress) {
                if parts.last().is_some_and(|part| part.len() + more.len() > MAX_RULES) {
                    parts.push(Vec::new());
                }
                parts.last_mut().into_iter().for_each(|part| part.extend(more.iter().cloned()));
            }
            for rules in parts {
                let parents = listeners.iter().map(|name| self.parent(server, name, &ingress.namespace));
                let mut spec = json!({ "parentRefs": parents.collect::<Vec<_>>(), "rules": rules });
                if !server.host.is_empty() {
                    spec["hostnames"] = json!([server.host]);
                }
                let wanted = format!("{}{suffix}", section(&ingress.name, server));
                let name = self.free_name(&ingress.namespace, &wanted);
                self.routes.push(object("HTTPRoute", &ingress.namespace, &name, spec));
            }
        }
    }

    /// Returns a name that no other route has: that of `web.a` for `example` would be that of `web` for `a.example`.
    fn free_name(&mut self, namespace: &str, wanted: &str) -> String {
        let mut name = short(wanted, MAX_NAME);
        let mut number = 1_usize;
        while !self.names.insert(ObjectKey::new(namespace, name.as_str())) {
            number += 1;
            name = short(&format!("{wanted}-{number}"), MAX_NAME);
        }
        name
    }
}

fn object(kind: &str, namespace: &str, name: &str, spec: Value) -> Value {
    json!({
        "apiVersion": format!("{}/v1", types::GROUP),
        "kind": kind,
        "metadata": { "name": name, "namespace": namespace },
        "spec": spec,
    })
}

fn listeners(server: &Server<'_>) -> Vec<Value> {
    let mut http = json!({ "name": section("http", server), "port": 80, "protocol": "HTTP" });
    if !server.host.is_empty() {
        http["hostname"] = server.host.as_str().into();
    }
    let namespaces = server.locations.iter().map(|location| location.source.key.namespace.as_str());
    let namespaces: BTreeSet<&str> = namespaces.collect();
    if namespaces.iter().any(|namespace| *namespace != server.namespace()) {
        let named = json!({ "key": "kubernetes.io/metadata.name", "operator": "In", "values": namespaces });
        let selector = json!({ "matchExpressions": [named] });
        http["allowedRoutes"] = json!({ "namespaces": { "from": "Selector", "selector": selector } });
    }
    let https = server.secret.map(|(_, secret)| {
        let mut https = http.clone();
        https["name"] = section("https", server).into();
        https["port"] = 443.into();
        https["protocol"] = "HTTPS".into();
        https["tls"] = json!({ "certificateRefs": [{ "name": secret }] });
        https
    });
    std::iter::once(http).chain(https).collect()
}

/// Returns a name that has the host in it: `http.shop.example`, or `http-any.shop.example` for a wildcard.
pub(super) fn section(name: &str, server: &Server<'_>) -> String {
    let name = match server.host.strip_prefix('*') {
        _ if server.host.is_empty() => name.to_owned(),
        Some(suffix) => format!("{name}-any{suffix}"),
        None => format!("{name}.{}", server.host),
    };
    short(&name, MAX_NAME)
}
