//! Generates self-signed certificates for missing Secrets, for `serve --dev`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use postern_translate::api::{Listener, SecretObjectReference};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use rcgen::CertificateParams;

/// The most hostnames of routes in a certificate, whose size clients limit.
const MAX_ROUTE_HOSTS: usize = 100;

/// The Secrets generated so far, so that a reload keeps their certificates.
#[derive(Default)]
pub struct SelfSigned {
    generated: BTreeMap<ObjectKey, (BTreeSet<String>, Arc<Secret>)>,
}

impl SelfSigned {
    /// Adds a Secret for every certificateRef whose Secret is missing. Returns the newly generated ones with
    /// the names that they cover.
    ///
    /// References to other namespaces still need a ReferenceGrant: translation checks it as always.
    pub fn add_missing(&mut self, snapshot: &mut Snapshot) -> Vec<(ObjectKey, Vec<String>)> {
        let mut new = Vec::new();
        let for_localhost = serves_localhost(snapshot);
        for (key, mut names) in missing_secrets(snapshot, MAX_ROUTE_HOSTS) {
            if for_localhost.get(&key) != Some(&false) {
                names.insert("localhost".into());
            }
            let known = self.generated.get(&key).filter(|(covered, _)| *covered == names);
            let secret = match known {
                Some((_, secret)) => secret.clone(),
                None => {
                    let Ok(secret) = generate(&key, &names) else { continue };
                    let secret = Arc::new(secret);
                    new.push((key.clone(), names.iter().cloned().collect()));
                    self.generated.insert(key.clone(), (names, secret.clone()));
                    secret
                }
            };
            snapshot.objects.secrets.insert(key, secret);
        }
        new
    }
}

/// Returns for each Secret whether its certificate should cover `localhost`, which it does if a listener without a hostname uses
/// it. If all certificates had that name, the listeners of one port would be reported as having overlapping certificates.
fn serves_localhost(snapshot: &Snapshot) -> BTreeMap<ObjectKey, bool> {
    let mut secrets = BTreeMap::new();
    for (_, parent, listener) in listeners(snapshot) {
        let references = listener.tls.iter().flat_map(|tls| &tls.certificate_refs);
        for key in references.filter_map(|reference| secret_key(&parent.namespace, reference)) {
            *secrets.entry(key).or_insert(false) |= listener.hostname.as_ref().is_none_or(String::is_empty);
        }
    }
    secrets
}

/// Returns the Secrets that listeners of our Gateways or Ingresses refer to and that do not exist, with the names to cover.
/// Routes add at most `route_hosts` names for each listener.
pub(super) fn missing_secrets(
    snapshot: &Snapshot,
    route_hosts: usize,
) -> BTreeMap<ObjectKey, BTreeSet<String>> {
    let mut missing = BTreeMap::<_, BTreeSet<_>>::new();
    for (kind, parent, listener) in listeners(snapshot) {
        for reference in listener.tls.iter().flat_map(|tls| &tls.certificate_refs) {
            let Some(key) = secret_key(&parent.namespace, reference) else { continue };
            if snapshot.objects.secrets.contains_key(&key) {
                continue;
            }
            let names = missing.entry(key).or_default();
            names.extend(listener.hostname.clone().filter(|name| !name.is_empty()));
            names.extend(hosts_of_routes(snapshot, kind, parent, listener).into_iter().take(route_hosts));
        }
    }
    for (key, ingress) in &snapshot.objects.ingresses {
        let Some(spec) = &ingress.spec else { continue };
        for entry in spec.tls.iter().flatten() {
            let Some(name) = entry.secret_name.as_deref().filter(|it| !it.is_empty()) else { continue };
            let secret = ObjectKey::new(key.namespace.as_str(), name);
            if !snapshot.objects.secrets.contains_key(&secret) {
                let of_rules = spec.rules.iter().flatten().filter_map(|rule| rule.host.as_ref());
                let hosts = entry.hosts.iter().flatten().chain(of_rules.filter(|_| entry.hosts.is_none()));
                let names = missing.entry(secret).or_default();
                names.extend(hosts.filter(|host| !host.is_empty()).cloned());
            }
        }
    }
    missing
}

/// Returns the hostnames of the routes that name a listener, unless it has an exact hostname itself.
fn hosts_of_routes(snapshot: &Snapshot, kind: Kind, parent: &ObjectKey, listener: &Listener) -> Vec<String> {
    let hostname = listener.hostname.as_deref().filter(|name| !name.is_empty()).unwrap_or("*");
    let Some(suffix) = hostname.strip_prefix('*') else { return Vec::new() };
    let routes = snapshot.objects.routes().filter(|route| {
        route.parent_refs.iter().any(|reference| {
            reference.kind == kind
                && reference.name == parent.name
                && *reference.namespace.as_ref().unwrap_or(&route.key.namespace) == parent.namespace
                && reference.section_name.as_ref().is_none_or(|section| *section == listener.name)
                && reference.port.is_none_or(|port| port == listener.port)
        })
    });
    let hosts = routes.flat_map(|route| route.hostnames).filter(|host| host.ends_with(suffix));
    BTreeSet::from_iter(hosts).into_iter().cloned().collect()
}

/// Returns the listeners of our Gateways and of their ListenerSets, each with the kind and name of its object.
fn listeners(snapshot: &Snapshot) -> impl Iterator<Item = (Kind, &ObjectKey, &Listener)> {
    let objects = &snapshot.objects;
    let gateways = objects.gateways.iter().filter(|(_, gateway)| snapshot.claims(gateway));
    let gateways = gateways.map(|(key, gateway)| (Kind::Gateway, key, &gateway.spec.listeners));
    let sets = objects.listener_sets.iter().filter(|(key, set)| {
        let gateway = set.spec.parent_ref.gateway(&key.namespace);
        gateway.and_then(|gateway| objects.gateways.get(&gateway)).is_some_and(|it| snapshot.claims(it))
    });
    let sets = sets.map(|(key, set)| (Kind::ListenerSet, key, &set.spec.listeners));
    gateways
        .chain(sets)
        .flat_map(|(kind, key, listeners)| listeners.iter().map(move |listener| (kind, key, listener)))
}

fn secret_key(namespace: &str, reference: &SecretObjectReference) -> Option<ObjectKey> {
    let is_secret = reference.group.is_empty() && reference.kind == Kind::Secret;
    let namespace = reference.namespace.as_deref().unwrap_or(namespace);
    is_secret.then(|| ObjectKey::new(namespace, &*reference.name))
}

/// Generates a certificate. Fails if a name is not valid in one.
fn generate(key: &ObjectKey, names: &BTreeSet<String>) -> Result<Secret, rcgen::Error> {
    let pair = postern_common::new_key_pair()?;
    let mut names = Vec::from_iter(names.iter().cloned());
    names.push("127.0.0.1".into());
    let certificate = CertificateParams::new(names)?.self_signed(&pair)?;
    Ok(tls_secret(key, certificate.pem(), pair.serialize_pem()))
}

/// Returns a Secret with a chain and its private key in PEM.
pub(super) fn tls_secret(key: &ObjectKey, chain: String, private_key: String) -> Secret {
    let data = BTreeMap::from([
        ("tls.crt".to_owned(), ByteString(chain.into_bytes())),
        ("tls.key".to_owned(), ByteString(private_key.into_bytes())),
    ]);
    Secret {
        metadata: ObjectMeta {
            namespace: Some(key.namespace.clone()),
            name: Some(key.name.clone()),
            ..ObjectMeta::default()
        },
        type_: Some("kubernetes.io/tls".into()),
        data: Some(data),
        ..Secret::default()
    }
}
