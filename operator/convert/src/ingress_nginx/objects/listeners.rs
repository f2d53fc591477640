//! Makes the Gateways and ListenerSets. Each host gets its own listeners, so that requests for paths that it lacks cannot reach
//! the routes of a wildcard or catch-all host.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::Kind;
use postern_config::ObjectKey;
use serde_json::{Value, json};

use super::{Objects, annotate, section};
use crate::ingress_nginx::others::Place;
use crate::ingress_nginx::report::Report;
use crate::ingress_nginx::servers::Server;
use crate::ingress_nginx::{Target, Verdict, verify_depth};

/// The most listeners of a Gateway, and of a ListenerSet.
const MAX_LISTENERS: usize = 64;

type Annotations = BTreeMap<String, String>;

/// The Gateways and ListenerSets that the conversion generates.
#[derive(Default)]
pub(super) struct Sets {
    all: Vec<Set>,
    /// The position in `all` of the listeners of each host.
    of_hosts: BTreeMap<String, usize>,
    /// The annotations that external-dns reads on each Gateway, with the Ingress that has them first.
    of_gateways: BTreeMap<ObjectKey, (Annotations, ObjectKey)>,
}

/// A Gateway or a ListenerSet.
struct Set {
    kind: Kind,
    key: ObjectKey,
    /// The Gateway: the object itself, or the parent of a ListenerSet.
    gateway: ObjectKey,
    /// The annotations for cert-manager, which applies them to all listeners of the object.
    annotations: Annotations,
    listeners: Vec<Value>,
}

impl Objects<'_> {
    /// Adds the listeners of all hosts.
    pub(in crate::ingress_nginx) fn add_listeners(&mut self, servers: &[Server<'_>], report: &mut Report) {
        if !self.options.mode.writes_manifests {
            return;
        }
        let mut hosts: Vec<(Annotations, &Server<'_>)> =
            servers.iter().map(|it| (issuance(it), it)).collect();
        // Hosts without cert-manager annotations come first, so that they go on the Gateway itself. cert-manager would apply a
        // Gateway's annotations to its ListenerSets too.
        hosts.sort_by_key(|(annotations, _)| !annotations.is_empty());
        for (annotations, server) in hosts {
            if !annotations.is_empty() && server.candidates.len() > 1 {
                let what = "spec.tls does not list the host, so it gets the first Secret that may be for it: add it there";
                report.add(&server.source().key, &server.subject(), Verdict::Changed(what.into()));
            }
            let index = self.set_for(server.namespace(), annotations);
            let listeners = self.listeners(server, self.sets.all[index].kind);
            self.sets.all[index].listeners.extend(listeners);
            self.sets.of_hosts.insert(server.host.clone(), index);
            self.add_dns_target(server, index, report);
        }
    }

    /// Adds one listener in a namespace, and returns the parentRef for its routes.
    pub(super) fn add_listener(&mut self, namespace: &str, listener: Value) -> Value {
        let index = self.set_for(namespace, Annotations::new());
        let parent = self.sets.all[index].reference(listener["name"].as_str().unwrap_or_default(), namespace);
        self.sets.all[index].listeners.push(listener);
        parent
    }

    /// Returns the parentRef with which a route in `namespace` attaches to the `http` or `https` listener of a host.
    pub(super) fn parent(&self, server: &Server<'_>, listener: &str, namespace: &str) -> Value {
        match (&self.options.target, self.sets.of_hosts.get(&server.host)) {
            (Target::Live { gateway, .. }, _) => {
                json!({ "name": gateway.name, "namespace": gateway.namespace, "port": if listener == "http" { 80 } else { 443 } })
            }
            (_, index) => index.map_or(Value::Null, |it| {
                self.sets.all[*it].reference(&section(listener, server), namespace)
            }),
        }
    }

    /// Adds the Gateways and ListenerSets to the generated objects.
    pub(super) fn add_sets(&mut self) {
        let Sets { mut all, of_gateways, .. } = std::mem::take(&mut self.sets);
        if let Target::Shared { gateway, is_created: true } = &self.options.target {
            // The shared Gateway needs at least one listener. This one also serves the routes that solve ACME HTTP-01 challenges.
            let mut listener = json!({ "name": "http", "port": 80, "protocol": "HTTP" });
            if all.iter().flat_map(|set| &set.listeners).any(|it| it["name"] == "http") {
                listener["hostname"] = "gateway.invalid".into();
            }
            let (key, annotations) = (gateway.clone(), Annotations::new());
            all.push(Set {
                kind: Kind::Gateway,
                gateway: key.clone(),
                key,
                annotations,
                listeners: vec![listener],
            });
        }
        all.sort_by_key(|set| set.key.namespace.clone());
        for set in &all {
            let mut spec = json!({ "listeners": set.listeners });
            let children = all.iter().filter(|other| other.gateway == set.key && other.kind != Kind::Gateway);
            let namespaces: BTreeSet<&str> = children.map(|other| other.key.namespace.as_str()).collect();
            if set.kind == Kind::Gateway {
                spec["gatewayClassName"] = "postern".into();
                if !namespaces.is_empty() {
                    spec["allowedListeners"] = allowed(&namespaces, &set.key.namespace)
                        .unwrap_or(json!({ "namespaces": { "from": "Same" } }));
                }
            } else {
                spec["parentRef"] = json!({ "name": set.gateway.name });
                if set.gateway.namespace != set.key.namespace {
                    spec["parentRef"]["namespace"] = set.gateway.namespace.as_str().into();
                }
            }
            let index = self.push(None, set.kind, &set.key, spec);
            let dns = of_gateways
                .get(&set.key)
                .filter(|_| set.kind == Kind::Gateway)
                .map(|(annotations, _)| annotations);
            let annotations = set.annotations.iter().chain(dns.into_iter().flatten());
            annotate(
                &mut self.all[index].value,
                annotations.map(|(name, value)| (name.as_str(), value.as_str())),
            );
            if set.kind != Kind::Gateway && !set.annotations.is_empty() {
                self.all[index].comments.push(
                    "cert-manager reads these annotations once its support for ListenerSets is on.".into(),
                );
            }
        }
    }

    /// Finds or adds a Gateway or ListenerSet in `namespace` with these annotations and room for a host. Returns its index.
    fn set_for(&mut self, namespace: &str, annotations: Annotations) -> usize {
        let is_here = |set: &Set| set.key.namespace == namespace;
        let fits = |set: &Set| {
            is_here(set) && set.annotations == annotations && set.listeners.len() + 2 <= MAX_LISTENERS
        };
        self.sets.all.iter().position(fits).unwrap_or_else(|| {
            let number = self.sets.all.iter().filter(|set| is_here(set)).count() + 1;
            let (gateway, kind) = match &self.options.target {
                Target::Gateways { name } => (
                    ObjectKey::new(namespace, name.as_str()),
                    if number == 1 { Kind::Gateway } else { Kind::ListenerSet },
                ),
                Target::Shared { gateway, .. } | Target::Live { gateway, .. } => {
                    (gateway.clone(), Kind::ListenerSet)
                }
            };
            let name =
                if number == 1 { gateway.name.to_string() } else { format!("{}-{number}", gateway.name) };
            let key = ObjectKey::new(namespace, name);
            self.sets.all.push(Set { kind, key, gateway, annotations, listeners: Vec::new() });
            self.sets.all.len() - 1
        })
    }

    fn listeners(&mut self, server: &Server<'_>, kind: Kind) -> Vec<Value> {
        let namespace = server.namespace();
        let mut http = json!({ "name": section("http", server), "port": 80, "protocol": "HTTP" });
        if !server.host.is_empty() {
            http["hostname"] = server.host.as_str().into();
        }
        let sources = server.locations.iter().map(|location| location.source).chain([server.source()]);
        let with_blocks = server.snippet().iter().filter(|it| !it.blocks.is_empty());
        let sources = sources.chain(with_blocks.map(|_| server.snippet_of));
        if let Some(allowed) =
            allowed(&sources.map(|source| source.key.namespace.as_str()).collect(), namespace)
        {
            http["allowedRoutes"] = allowed;
        }
        let mut https = http.clone();
        https["name"] = section("https", server).into();
        https["port"] = 443.into();
        if server.passthrough_of.is_some() {
            https["protocol"] = "TLS".into();
            https["tls"] = json!({ "mode": "Passthrough" });
            return vec![http, https];
        }
        let Some(secret) = server.certificate(self.options) else { return vec![http] };
        https["protocol"] = "HTTPS".into();
        https["tls"] = json!({ "certificateRefs": [{ "name": secret.name }] });
        if secret.namespace != namespace {
            https["tls"]["certificateRefs"][0]["namespace"] = secret.namespace.as_str().into();
            self.grant(kind, namespace, Kind::Secret, &secret);
        }
        // List all Secrets that may have the host's certificate, since data planes present the first valid one. With
        // cert-manager, list only one, because cert-manager would add the host to all of them.
        if let Some(all) =
            https["tls"]["certificateRefs"].as_array_mut().filter(|_| issuance(server).is_empty())
        {
            let others =
                server.candidates.iter().filter(|other| other.namespace == namespace && **other != secret);
            let others = BTreeSet::from_iter(others.map(|other| other.name.as_str()));
            all.extend(others.into_iter().map(|name| Value::from_iter([("name", name)])));
        }
        if let Some((authorities, is_required)) = server.client_authorities(self.options) {
            let depth = server.clients_of.and_then(|source| source.annotations.get("auth-tls-verify-depth"));
            https["tls"]["options"] = json!({
                "postern.dev/client-ca-secret": authorities.to_string(),
                "postern.dev/client-certificate": if is_required { "Required" } else { "Optional" },
                "postern.dev/client-verify-depth": verify_depth(depth).to_string(),
            });
            self.grant(kind, namespace, Kind::Secret, &authorities);
        }
        for (name, value) in server.tls_options(self.options) {
            https["tls"]["options"][name] = value.into();
        }
        vec![http, https]
    }

    /// Copies external-dns's `target` annotation to the Gateway, where external-dns reads it. All hosts of a Gateway share it.
    fn add_dns_target(&mut self, server: &Server<'_>, index: usize, report: &mut Report) {
        let (source, gateway) = (server.source(), self.sets.all[index].gateway.clone());
        let own: Annotations =
            source.others_for(Place::Gateway).map(|(name, it)| (name.into(), it.into())).collect();
        if matches!(self.options.target, Target::Shared { is_created: false, .. }) {
            let what = format!("external-dns reads it on the Gateway: set it on {gateway}");
            return own.keys().for_each(|name| report.add(&source.key, name, Verdict::Changed(what.clone())));
        }
        let (first, ingress) =
            self.sets.of_gateways.entry(gateway).or_insert_with(|| (own.clone(), source.key.clone()));
        if *first != own {
            let what = format!(
                "external-dns has one target for all hosts of a Gateway, and uses that of Ingress {ingress}"
            );
            let subject = own.keys().next().cloned().unwrap_or_else(|| server.subject());
            report.add(&source.key, &subject, Verdict::Changed(what));
        }
    }
}

impl Set {
    /// Returns the parentRef with which a route in `namespace` attaches to one of these listeners.
    fn reference(&self, listener: &str, namespace: &str) -> Value {
        let mut parent = json!({ "name": self.key.name, "sectionName": listener });
        if self.kind != Kind::Gateway {
            parent["kind"] = self.kind.into();
        }
        if namespace != self.key.namespace {
            parent["namespace"] = self.key.namespace.as_str().into();
        }
        parent
    }
}

/// Returns the annotations with which cert-manager issues the certificate of a host.
fn issuance(server: &Server<'_>) -> Annotations {
    let annotations = server.secret.iter().flat_map(|(source, _)| source.others_for(Place::Listeners));
    annotations.map(|(name, value)| (name.into(), value.into())).collect()
}

/// Returns `allowedRoutes` or `allowedListeners` for some namespaces; `None` if there is only the object's own.
fn allowed(namespaces: &BTreeSet<&str>, own: &str) -> Option<Value> {
    let named = json!({ "key": "kubernetes.io/metadata.name", "operator": "In", "values": namespaces });
    let allowed =
        json!({ "namespaces": { "from": "Selector", "selector": { "matchExpressions": [named] } } });
    namespaces.iter().any(|namespace| *namespace != own).then_some(allowed)
}
