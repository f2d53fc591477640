//! Makes placeholders for objects that the user may not read. Such an object may well exist, so references to it count as valid.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_config::ObjectKey;
use postern_explain::UNREAD_VALUE;
use postern_translate::api::{Condition, ConditionStatus, Listener, ListenerStatus};
use postern_translate::ingress::UNREAD_HOST;
use postern_translate::kinds::{AnyObject, Kind, ObjectSet};
use postern_translate::relations::{Need, Reference, Relations};
use postern_translate::{HEADERS_ENTRY, REVOCATION_ENTRY};
use serde_json::{Value, json};

/// A reference into another namespace, which a ReferenceGrant there has to permit.
#[derive(Clone, Debug)]
pub struct Crossing {
    /// The kind of the object that refers.
    pub from: Kind,
    /// The namespace of the object that has the reference.
    pub namespace: String,
    /// The object that is referred to.
    pub to: Reference,
}

/// Returns the references of an object whose targets may need a placeholder. Secrets and ConfigMaps in Ingress annotations are
/// left out, since the operator's settings decide whether they are read. A Service or a ConfigMap returns nothing, since its own
/// references matter only if a route or an Ingress uses it.
pub fn references(object: &AnyObject) -> BTreeSet<Reference> {
    if matches!(object, AnyObject::ConfigMap(_) | AnyObject::Service(_)) {
        return BTreeSet::new();
    }
    let relations = Relations::of(object);
    let services = relations.annotated.into_iter().filter(|it| !it.is_to_content());
    relations.references.into_iter().chain(services).collect()
}

/// Adds a placeholder for each reference, if its kind can have one. The Secrets of authentication methods are left to
/// [`super::credentials`].
pub fn add<'a>(objects: &mut ObjectSet, unreadable: impl Iterator<Item = &'a Reference>) {
    let mut all: BTreeMap<(Kind, &ObjectKey), BTreeSet<&Need>> = BTreeMap::new();
    for Reference { kind, key, need } in unreadable.filter(|it| !it.is_to_credential()) {
        all.entry((*kind, key)).or_default().insert(need);
    }
    let pair = LazyCell::new(|| {
        let pair = rcgen::generate_simple_self_signed([UNREAD_HOST.to_owned()]).expect("the name is valid");
        (pair.cert.pem(), pair.signing_key.serialize_pem())
    });
    for ((kind, key), needs) in all {
        let mut object = match kind {
            Kind::ClusterTrustBundle => json!({ "spec": { "trustBundle": pair.0 } }),
            Kind::ConfigMap => json!({ "data": { "ca.crt": pair.0, REVOCATION_ENTRY: revocation_list() } }),
            Kind::Parameters => json!({ "spec": {} }),
            Kind::Secret => {
                let data = json!({ "tls.crt": STANDARD.encode(&pair.0), "tls.key": STANDARD.encode(&pair.1),
                    HEADERS_ENTRY: "", "ca.crt": STANDARD.encode(&pair.0) });
                json!({ "type": "kubernetes.io/tls", "data": data })
            }
            Kind::Service => json!({ "spec": { "ports": ports(&needs) } }),
            Kind::ServiceImport => json!({ "spec": { "type": "Headless", "ports": ports(&needs) } }),
            _ => continue,
        };
        for need in needs {
            match need {
                Need::Authorities(entry) => object["data"][entry] = pair.0.as_str().into(),
                // The placeholder for a credential gets a dummy value and the type `Opaque`: an empty one or a TLS
                // Secret is refused.
                Need::Text(entry) if kind == Kind::Secret => {
                    object["type"] = "Opaque".into();
                    object["data"][entry] = STANDARD.encode(UNREAD_VALUE).into();
                }
                Need::Text(entry) if object["data"][entry].is_null() => object["data"][entry] = "".into(),
                _ => {}
            }
        }
        object["metadata"] = json!({ "namespace": key.namespace, "name": key.name });
        insert(objects, kind, &object);
    }
}

/// Returns an empty revocation list in PEM.
fn revocation_list() -> String {
    let list = rcgen::CertificateRevocationListParams {
        this_update: rcgen::date_time_ymd(2020, 1, 1),
        next_update: rcgen::date_time_ymd(2049, 1, 1),
        crl_number: 1u64.into(),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: rcgen::KeyIdMethod::Sha256,
    };
    let issuer = rcgen::KeyPair::generate().map(|key| rcgen::Issuer::new(Default::default(), key));
    issuer.and_then(|issuer| list.signed_by(&issuer)?.pem()).expect("the list is valid")
}

/// Returns a reference from the namespace of each Gateway to each Secret of the policies for classes.
pub fn of_class_policies(objects: &ObjectSet) -> Vec<Crossing> {
    let policies = objects.descendants().filter(|policy| policy.is_for_class());
    let secrets = policies
        .flat_map(|it| objects.relations(it.kind, it.key).references)
        .filter(|to| to.kind == Kind::Secret);
    let teams = BTreeSet::from_iter(objects.gateways.keys().map(|key| &key.namespace));
    let crossing =
        |to: &Reference, team: &str| Crossing { from: Kind::Gateway, namespace: team.into(), to: to.clone() };
    secrets.flat_map(|to| Vec::from_iter(teams.iter().map(|team| crossing(&to, team)))).collect()
}

/// Adds a placeholder ReferenceGrant that permits each of these references, for namespaces whose grants the user may not read.
pub fn permit(objects: &mut ObjectSet, crossings: &[Crossing]) {
    for (index, Crossing { from, namespace, to: Reference { kind, key, .. } }) in crossings.iter().enumerate()
    {
        let grant = json!({
            "metadata": { "namespace": key.namespace, "name": format!("unread-{index}") },
            "spec": {
                "from": [{ "group": from.group(), "kind": from, "namespace": namespace }],
                "to": [{ "group": kind.group(), "kind": kind, "name": key.name }],
            },
        });
        insert(objects, Kind::ReferenceGrant, &grant);
    }
}

/// Adds an object, if it is valid.
pub fn insert(objects: &mut ObjectSet, kind: Kind, object: &Value) {
    if let Ok(object) = AnyObject::parse(kind, object) {
        objects.insert(object);
    }
}

/// Returns the ports of a placeholder Service, so that every reference to it finds its port. References by number sort first in
/// `needs`, so that a later reference by name can give its name to one of their ports.
fn ports(needs: &BTreeSet<&Need>) -> Vec<Value> {
    let mut ports = Vec::<Value>::new();
    for need in needs {
        match need {
            // The port is added for both TCP and UDP, because the route decides which is meant.
            Need::Port(port) => ports.extend(["tcp", "udp"].map(|transport| {
                json!({ "name": format!("{transport}-{port}"), "port": port, "protocol": transport.to_uppercase() })
            })),
            Need::Section(name) | Need::PortName(name) if ports.iter().all(|it| it["name"] != *name) => {
                let is_unnamed = |it: &Value| it["name"].as_str().is_some_and(|name| name.starts_with("tcp-"));
                let free = (ports.len() + 1..).find(|number| ports.iter().all(|it| it["port"] != *number));
                // A policy that names a port probably means a port that a route uses by number.
                match ports.iter().position(is_unnamed).filter(|_| matches!(need, Need::Section(_))) {
                    Some(index) => ports[index]["name"] = name.as_str().into(),
                    None => ports.push(json!({ "name": name, "port": free })),
                }
            }
            Need::FirstPort if ports.is_empty() => ports.push(json!({ "port": 80 })),
            _ => {}
        }
    }
    ports
}

/// Removes the filters that refer to objects of this kind from anywhere in a value, since such objects can have no placeholder.
pub fn remove_own_filters(value: &mut Value, kind: Kind) {
    match value {
        Value::Array(items) => {
            items.retain(|item| item["extensionRef"]["kind"] != kind);
            items.iter_mut().for_each(|it| remove_own_filters(it, kind));
        }
        Value::Object(fields) => fields.values_mut().for_each(|it| remove_own_filters(it, kind)),
        _ => {}
    }
}

/// Returns the Secrets of the listeners whose status reports no usable certificate. These Secrets must get no placeholder.
pub fn invalid_certificates(objects: &ObjectSet) -> BTreeSet<ObjectKey> {
    let gateways = objects.gateways.iter().filter_map(|(key, gateway)| {
        Some((key, &*gateway.spec.listeners, &*gateway.status.as_ref()?.listeners))
    });
    let sets = objects
        .listener_sets
        .iter()
        .filter_map(|(key, set)| Some((key, &*set.spec.listeners, &*set.status.as_ref()?.listeners)));
    let mut invalid = BTreeSet::new();
    for (key, listeners, statuses) in gateways.chain(sets) {
        let is_unserved = |listener: &&Listener| {
            statuses.iter().any(|status| status.name == listener.name && lacks_certificate(status))
        };
        let references = listeners.iter().filter(is_unserved).filter_map(|listener| listener.tls.as_ref());
        let references = references.flat_map(|tls| &tls.certificate_refs);
        invalid.extend(references.map(|reference| {
            let namespace = reference.namespace.as_deref().unwrap_or(&key.namespace);
            ObjectKey::new(namespace, reference.name.as_str())
        }));
    }
    invalid
}

/// Returns the Secret keys of the HTTPFilters whose status reports unresolved references. These must get no placeholder.
pub fn invalid_credentials(objects: &ObjectSet) -> BTreeSet<Reference> {
    let mut invalid = BTreeSet::new();
    for (key, filter) in &objects.own_filters {
        let mut conditions = filter.status.iter().flat_map(|it| &it.ancestors).flat_map(|it| &it.conditions);
        let is_unresolved = |it: &Condition| {
            it.kind == "ResolvedRefs"
                && it.status == ConditionStatus::False
                && it.observed_generation == filter.metadata.generation
        };
        if conditions.any(is_unresolved) {
            let references = objects.relations(Kind::OwnFilter, key).references.into_iter();
            invalid
                .extend(references.filter(|it| it.kind == Kind::Secret && matches!(it.need, Need::Text(_))));
        }
    }
    invalid
}

fn lacks_certificate(status: &ListenerStatus) -> bool {
    let is = |wanted: fn(&Condition) -> bool| status.conditions.iter().any(wanted);
    is(|it| it.kind == "ResolvedRefs" && it.reason == "InvalidCertificateRef")
        && !is(|it| it.kind == "Programmed" && it.status == ConditionStatus::True)
}
