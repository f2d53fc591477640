//! Finds the Secrets and ConfigMaps that objects refer to. Translation reads no others, so the operator need not keep them.
//!
//! A new field that names a Secret or a ConfigMap has to be added to `named`.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::ObjectSet;
use postern_api::types::{
    AuthorityReference, ClientValidationMode, JwtSettings, Listener, ProviderSettings, SecretObjectReference,
    XBackendTlsMode,
};
use postern_config::ObjectKey;
use serde_json::Value;

use super::annotated;
use super::grants::{CONFIG_MAP, Grants, Reference, Referrer, SECRET, TargetKind};
use crate::snapshot::{Annotations, Settings};

/// The option of a listener that requires revocation lists for the certificates of its clients, or ignores them.
pub(crate) const CLIENT_CRL: &str = "postern.dev/client-crl";

/// The option of a listener that names the Secret with the CAs of its clients.
pub(crate) const CLIENT_CA_SECRET: &str = "postern.dev/client-ca-secret";
/// The option of such a listener that says whether clients need a certificate.
pub(crate) const CLIENT_CERTIFICATE: &str = "postern.dev/client-certificate";

/// Where parameters name the collector of traces, and that of the access log.
pub(crate) const PROVIDERS: [&str; 2] = ["/telemetry/tracing/provider", "/telemetry/accessLog/provider"];

/// Reads the `[NAMESPACE/]NAME` of [`CLIENT_CA_SECRET`] for an object in `namespace`.
pub(crate) fn client_ca_secret(value: &str, namespace: &str) -> Option<ObjectKey> {
    let (namespace, name) = value.split_once('/').unwrap_or((namespace, value));
    let is_name = |name: &str| {
        !name.is_empty()
            && name.bytes().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || b"-.".contains(&it))
    };
    (is_name(namespace) && is_name(name)).then(|| ObjectKey::new(namespace, name))
}

/// An object by kind and name.
type Name = (&'static str, ObjectKey);

/// An index of references to Secrets and ConfigMaps, which follows a changing set of objects.
///
/// A reference into another namespace counts only if a ReferenceGrant permits it. Whether the referrer is valid, or meant for
/// another controller, does not matter.
#[derive(Debug, Default)]
pub struct Referred {
    /// The objects as of the last refresh.
    objects: ObjectSet,
    /// What each referrer refers to, and the reverse.
    targets: BTreeMap<Name, BTreeSet<Name>>,
    referrers: BTreeMap<Name, BTreeSet<Name>>,
    /// The referrers that depend on ReferenceGrants.
    crossing: BTreeSet<Name>,
    /// How the annotations of Ingresses are applied, if they are.
    annotations: Option<Annotations>,
    /// Whether the ConfigMap of a class lets annotations do without ReferenceGrants.
    is_open: bool,
}

impl Referred {
    /// The kinds whose objects decide what is referred to.
    pub const KINDS: [&str; 10] = [
        "AccessPolicy",
        "BackendTLSPolicy",
        "Gateway",
        "HTTPFilter",
        "Ingress",
        "ListenerSet",
        "PosternParameters",
        "ReferenceGrant",
        "TrafficPolicy",
        "XBackend",
    ];

    /// Returns an empty index for an operator with these settings.
    pub fn new(settings: &Settings) -> Self {
        Self { annotations: settings.annotations.clone(), ..Self::default() }
    }

    /// Follows the changes since the last call. Returns the Secrets and ConfigMaps that have gained or lost a referrer.
    pub fn refresh(&mut self, objects: &ObjectSet) -> BTreeSet<Name> {
        let before = std::mem::replace(&mut self.objects, Self::without_targets(objects));
        let mut outdated = changed_referrers(&before, objects);
        let settings = self.annotations.clone().unwrap_or_default();
        let data = |key: &ObjectKey| objects.config_maps.get(key).and_then(|map| map.data.as_ref());
        let is_open = settings.mode().shares_namespaces
            && settings.all().any(|class| class.opens_namespaces(class.config_map.as_ref().and_then(data)));
        if std::mem::replace(&mut self.is_open, is_open) != is_open
            || before.reference_grants.changed_keys(&objects.reference_grants).next().is_some()
        {
            outdated.extend(self.crossing.iter().cloned());
        }
        let grants = LazyCell::new(|| Grants::new(&objects.reference_grants));
        let mut changed = BTreeSet::new();
        for referrer in outdated {
            let from = Referrer { kind: referrer.0, namespace: &referrer.1.namespace };
            let mut named = named(objects, &referrer);
            let ingress = objects.ingresses.get(&referrer.1).filter(|_| self.has_annotations(&referrer));
            named.extend(ingress.into_iter().flat_map(|it| annotated::named(it)));
            match named.iter().any(|(_, key)| key.namespace != from.namespace) {
                true => self.crossing.insert(referrer.clone()),
                false => self.crossing.remove(&referrer),
            };
            named.retain(|(kind, key)| {
                let permits = |from| grants.permit(&Reference::new(from, *kind, key));
                let converted = || annotated::referrers(*kind).iter().map(|kind| Referrer { kind, ..from });
                key.namespace == from.namespace
                    || permits(from)
                    || ingress.is_some() && (is_open || converted().any(permits))
            });
            let targets = named.into_iter().map(|(kind, key)| (kind.kind, key)).collect();
            self.set_targets(&referrer, targets, &mut changed);
        }
        for key in settings.all().filter_map(|class| class.default_certificate.clone()) {
            let secret = (SECRET.kind, key);
            self.set_targets(&secret, [secret.clone()].into(), &mut changed);
        }
        let of_streams =
            settings.all().flat_map(|class| class.tcp_services.iter().chain(&class.udp_services));
        for key in settings.config_maps().into_iter().chain(of_streams).cloned() {
            // The settings name this ConfigMap, so it counts as its own referrer. The administrator needs no grants.
            let named =
                data(&key).into_iter().flat_map(|data| annotated::named_globally(data, &key.namespace));
            let targets = named.chain([key.clone()]).map(|key| (CONFIG_MAP.kind, key)).collect();
            self.set_targets(&(CONFIG_MAP.kind, key), targets, &mut changed);
        }
        changed
    }

    fn has_annotations(&self, referrer: &Name) -> bool {
        self.annotations.is_some() && referrer.0 == "Ingress"
    }

    fn set_targets(&mut self, referrer: &Name, targets: BTreeSet<Name>, changed: &mut BTreeSet<Name>) {
        let before = self.targets.remove(referrer).unwrap_or_default();
        for target in before.symmetric_difference(&targets) {
            let referrers = self.referrers.entry(target.clone()).or_default();
            if !referrers.remove(referrer) {
                referrers.insert(referrer.clone());
            } else if referrers.is_empty() {
                self.referrers.remove(target);
            }
            changed.insert(target.clone());
        }
        if !targets.is_empty() {
            self.targets.insert(referrer.clone(), targets);
        }
    }

    /// Returns the objects that refer to a Secret or ConfigMap.
    pub fn referrers(&self, target: &Name) -> impl Iterator<Item = &Name> + use<'_> {
        self.referrers.get(target).into_iter().flatten()
    }

    /// Returns the Secrets and ConfigMaps that one object names, with or without a ReferenceGrant, also in annotations.
    pub fn named_by(objects: &ObjectSet, referrer: &Name) -> BTreeSet<Name> {
        let ingress = objects.ingresses.get(&referrer.1).filter(|_| referrer.0 == "Ingress");
        let annotated = ingress.into_iter().flat_map(|it| annotated::named(it));
        let map = objects.config_maps.get(&referrer.1).filter(|_| referrer.0 == CONFIG_MAP.kind);
        let global = map
            .into_iter()
            .flat_map(|it| &it.data)
            .flat_map(|it| annotated::named_globally(it, &referrer.1.namespace));
        let annotated = annotated.chain(global.map(|key| (CONFIG_MAP, key)));
        named(objects, referrer).into_iter().chain(annotated).map(|(kind, key)| (kind.kind, key)).collect()
    }

    /// Returns a copy of a set that keeps no Secret or ConfigMap in memory.
    fn without_targets(objects: &ObjectSet) -> ObjectSet {
        ObjectSet { secrets: Default::default(), config_maps: Default::default(), ..objects.clone() }
    }

    /// Returns whether an object demands TLS with a backend, or a certificate or a check of clients, where its state `before` does
    /// not. To keep serving that state would fail open.
    pub fn adds_guard(before: &ObjectSet, after: &ObjectSet, (kind, key): &Name) -> bool {
        match *kind {
            // Any edit may refuse what was admitted before.
            "AccessPolicy" => {
                let [before, after] =
                    [before, after].map(|it| it.access_policies.get(key).map(|it| &it.spec));
                before != after
            }
            "BackendTLSPolicy" => {
                let [before, after] = [before, after].map(|objects| {
                    objects.backend_tls_policies.get(key).map_or(&[][..], |it| &it.spec.target_refs[..])
                });
                after.iter().any(|target| !before.contains(target))
            }
            // It has the settings for all Ingresses.
            "ConfigMap" => true,
            "Gateway" => {
                let Some((before, after)) = before.gateways.get(key).zip(after.gateways.get(key)) else {
                    return false;
                };
                if adds_client_check(&before.spec.listeners, &after.spec.listeners) {
                    return true;
                }
                // ListenerSets may have ports that the Gateway has not. Port 0 stands for those without settings of their own.
                let all = [before, after].map(|gateway| gateway.spec.tls.as_ref());
                let per_port = all.iter().flatten().flat_map(|tls| &tls.frontend).flat_map(|it| &it.per_port);
                per_port.map(|it| it.port).chain([0]).any(|port| {
                    let [before, after] = all.map(|tls| {
                        let validation = tls.and_then(|tls| tls.client_validation(port));
                        validation
                            .is_some_and(|it| it.mode != Some(ClientValidationMode::AllowInsecureFallback))
                    });
                    after && !before
                })
            }
            "HTTPFilter" => {
                let both = before.own_filters.get(key).zip(after.own_filters.get(key));
                // A new one need not hurry: what names it fails closed while it is left out.
                both.is_some_and(|(before, after)| {
                    after.spec.claims.is_some() && before.spec.claims != after.spec.claims
                        || before.spec.backend != after.spec.backend
                })
            }
            "Ingress" => {
                let both = before.ingresses.get(key).zip(after.ingresses.get(key));
                both.is_some_and(|(old, new)| old.metadata.annotations != new.metadata.annotations)
            }
            "ListenerSet" => {
                let both = before.listener_sets.get(key).zip(after.listener_sets.get(key));
                both.is_some_and(|(before, after)| {
                    adds_client_check(&before.spec.listeners, &after.spec.listeners)
                })
            }
            "XBackend" => {
                let [before, after] = [before, after].map(|objects| {
                    let backend = objects.x_backends.get(key);
                    backend
                        .map(|it| it.spec.tls.as_ref().is_some_and(|tls| tls.mode != XBackendTlsMode::None))
                });
                // A new one need not hurry: routes to it fail closed while it is left out.
                before == Some(false) && after == Some(true)
            }
            _ => false,
        }
    }
}

/// Returns whether a listener checks revocation lists that has not done so before, or has other options for its clients' CAs.
fn adds_client_check(before: &[Listener], after: &[Listener]) -> bool {
    after.iter().any(|new| {
        let old = before.iter().find(|old| old.name == new.name);
        let is_changed = |name| option(new, name) != old.and_then(|old| option(old, name));
        option(new, CLIENT_CRL) != Some("false") && is_changed(CLIENT_CRL)
            || option(new, CLIENT_CA_SECRET).is_some()
                && (is_changed(CLIENT_CA_SECRET) || is_changed(CLIENT_CERTIFICATE))
    })
}

/// Returns an entry of a listener's `tls.options`.
pub(crate) fn option<'l>(listener: &'l Listener, name: &str) -> Option<&'l str> {
    listener.tls.as_ref()?.options.get(name).map(String::as_str)
}

fn changed_referrers(old: &ObjectSet, new: &ObjectSet) -> BTreeSet<Name> {
    let mut changed = BTreeSet::new();
    let mut add = |kind, keys: &mut dyn Iterator<Item = &ObjectKey>| {
        changed.extend(keys.map(|key| (kind, key.clone())));
    };
    add("AccessPolicy", &mut old.access_policies.changed_keys(&new.access_policies));
    add("BackendTLSPolicy", &mut old.backend_tls_policies.changed_keys(&new.backend_tls_policies));
    add("Gateway", &mut old.gateways.changed_keys(&new.gateways));
    add("HTTPFilter", &mut old.own_filters.changed_keys(&new.own_filters));
    add("Ingress", &mut old.ingresses.changed_keys(&new.ingresses));
    add("ListenerSet", &mut old.listener_sets.changed_keys(&new.listener_sets));
    add("PosternParameters", &mut old.parameters.changed_keys(&new.parameters));
    add("TrafficPolicy", &mut old.traffic_policies.changed_keys(&new.traffic_policies));
    add("XBackend", &mut old.x_backends.changed_keys(&new.x_backends));
    changed
}

/// Returns what an object names; nothing if it does not exist.
fn named(objects: &ObjectSet, (kind, key): &Name) -> Vec<(TargetKind, ObjectKey)> {
    let mut found = Found { namespace: &key.namespace, all: Vec::new() };
    match *kind {
        "AccessPolicy" => {
            let authentication =
                objects.access_policies.get(key).and_then(|it| it.spec.authentication.as_ref());
            for method in authentication.into_iter().flat_map(|it| &it.any_of) {
                method.basic.iter().for_each(|it| {
                    found.add(SECRET, it.secret_ref.namespace.as_deref(), &it.secret_ref.name)
                });
                let keys = method.api_key.iter().flat_map(|it| &it.secret_refs);
                keys.for_each(|it| found.add(SECRET, None, &it.name));
                method.jwt.iter().for_each(|it| found.tokens(it));
                if let Some(login) = &method.oidc {
                    found.provider(login.provider.as_ref());
                    let client = login.client_id_ref.iter().chain(&login.client_secret_ref);
                    client.for_each(|entry| found.add(SECRET, None, &entry.name));
                    let keys = login.session.iter().flat_map(|it| &it.secret_ref);
                    keys.for_each(|it| found.add(SECRET, None, &it.name));
                }
            }
        }
        "BackendTLSPolicy" => {
            if let Some(policy) = objects.backend_tls_policies.get(key) {
                let references = &policy.spec.validation.ca_certificate_refs;
                found.authorities(references);
                for secret in references.iter().filter(|reference| reference.kind == SECRET.kind) {
                    found.add(SECRET, secret.namespace.as_deref(), &secret.name);
                }
            }
        }
        "Gateway" => {
            let gateway = objects.gateways.get(key);
            gateway.iter().for_each(|gateway| found.listeners(&gateway.spec.listeners));
            if let Some(tls) = gateway.and_then(|gateway| gateway.spec.tls.as_ref()) {
                found.certificates(tls.backend.iter().flat_map(|it| &it.client_certificate_ref));
                let validations = tls.port_settings().flat_map(|(_, port)| &port.validation);
                validations.for_each(|it| found.authorities(&it.ca_certificate_refs));
            }
        }
        "HTTPFilter" => {
            if let Some(spec) = objects.own_filters.get(key).map(|it| &it.spec) {
                spec.credential.iter().for_each(|it| found.add(SECRET, None, &it.secret_ref.name));
                spec.claims.iter().for_each(|it| found.tokens(&it.jwt));
                if let Some(secret) =
                    spec.backend.as_ref().and_then(|backend| backend.tls.as_ref()?.secret_ref.as_ref())
                {
                    found.add(SECRET, secret.namespace.as_deref(), &secret.name);
                }
                let bodies = spec.direct_response.iter().flat_map(|it| &it.bodies);
                bodies.flat_map(|it| &it.config_map_ref).for_each(|it| found.add(CONFIG_MAP, None, &it.name));
            }
        }
        "Ingress" => {
            let tls = objects.ingresses.get(key).and_then(|it| it.spec.as_ref()?.tls.as_ref());
            let names = tls.into_iter().flatten().flat_map(|entry| &entry.secret_name);
            names.for_each(|name| found.add(SECRET, None, name));
        }
        "ListenerSet" => {
            objects.listener_sets.get(key).iter().for_each(|it| found.listeners(&it.spec.listeners))
        }
        "PosternParameters" => objects.parameters.get(key).iter().for_each(|it| found.headers(&it.spec)),
        "TrafficPolicy" => {
            let rules = objects.traffic_policies.get(key).and_then(|it| it.spec.error_responses.as_ref());
            let bodies = rules.into_iter().flatten().flat_map(|rule| &rule.bodies);
            bodies.flat_map(|it| &it.config_map_ref).for_each(|it| found.add(CONFIG_MAP, None, &it.name));
        }
        "XBackend" => {
            if let Some(tls) = objects.x_backends.get(key).and_then(|it| it.spec.tls.as_ref()) {
                found.certificates(&tls.client_certificate_ref);
                tls.validation.iter().for_each(|it| found.authorities(&it.ca_certificate_refs));
            }
        }
        _ => {}
    }
    found.all
}

/// The references of an object in `namespace`.
struct Found<'a> {
    namespace: &'a str,
    all: Vec<(TargetKind, ObjectKey)>,
}

impl Found<'_> {
    fn add(&mut self, kind: TargetKind, namespace: Option<&str>, name: &str) {
        self.all.push((kind, ObjectKey::new(namespace.unwrap_or(self.namespace), name)));
    }

    fn tokens(&mut self, settings: &JwtSettings) {
        self.provider(settings.provider.as_ref());
        settings.keys.iter().flat_map(|it| &it.secret_ref).for_each(|it| self.add(SECRET, None, &it.name));
    }

    fn provider(&mut self, settings: Option<&ProviderSettings>) {
        if let Some(secret) = settings.and_then(|provider| provider.token_secret_ref.as_ref()) {
            self.add(SECRET, None, &secret.name);
        }
        if let Some(map) = settings.and_then(|it| it.ca_certificate_ref.as_ref()) {
            self.add(CONFIG_MAP, None, &map.name);
        }
    }

    fn listeners(&mut self, listeners: &[Listener]) {
        self.certificates(listeners.iter().flat_map(|it| &it.tls).flat_map(|tls| &tls.certificate_refs));
        let namespace = self.namespace;
        let secrets =
            listeners.iter().filter_map(|it| client_ca_secret(option(it, CLIENT_CA_SECRET)?, namespace));
        self.all.extend(secrets.map(|key| (SECRET, key)));
    }

    fn certificates<'r>(&mut self, references: impl IntoIterator<Item = &'r SecretObjectReference>) {
        for it in references.into_iter().filter(|it| it.group == SECRET.group && it.kind == SECRET.kind) {
            self.add(SECRET, it.namespace.as_deref(), &it.name);
        }
    }

    fn authorities(&mut self, references: &[AuthorityReference]) {
        for it in references.iter().filter(|it| it.group == CONFIG_MAP.group && it.kind == CONFIG_MAP.kind) {
            self.add(CONFIG_MAP, it.namespace.as_deref(), &it.name);
        }
    }

    /// Adds the Secrets with the headers for collectors. Parameters have no type before they are merged and validated.
    fn headers(&mut self, spec: &Value) {
        let names = PROVIDERS.iter().filter_map(|place| spec.pointer(place)?["headersSecretName"].as_str());
        names.for_each(|name| self.add(SECRET, None, name));
    }
}
