//! Trims objects to what is used of them before they are kept. Anybody who may create objects decides how large they are, and a
//! few hundred Secrets of a mebibyte would otherwise fill the operator's memory.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ManagedFieldsEntry, ObjectMeta};
use kube::api::DynamicObject;
use postern_convert::foreign::IGNORE;
use postern_convert::foreign::annotations::Annotation;
use postern_convert::targets::REPLACES;
use postern_translate::api::PasswordFile;
use postern_translate::credential::{MAX_CREDENTIAL, TLS_SECRET_TYPE};
use postern_translate::ingress::is_foreign_guard;
use postern_translate::kinds::Kind;
use postern_translate::workload::orphans::{ORPHAN_LABELS, orphaned_by};
use postern_translate::workload::{CA_KEY, CONTROLLER_ANNOTATION, GATEWAY_LABEL, tells_about_clients};
use postern_translate::{
    AUTHORITY_ENTRY, CERTIFICATE_ENTRIES, HEADERS_ENTRY, MAX_AUTHORITY_ENTRY, MAX_BODY, MAX_REVOCATION_ENTRY,
    REVOCATION_ENTRY, max_entry,
};
use serde_json::{Map, Value};

use super::WatchTarget::{self, Foreign, Input, Managed};
use crate::object::gateway_api_owner;

/// The longest annotation that is kept, in bytes. If the annotations of Ingresses are applied, the reflector keeps those whole.
const MAX_ANNOTATION: usize = 1024;
/// The annotation in which `kubectl apply` keeps the whole object.
pub(super) const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// The kinds whose labels are read. Those after the first two can be selected by the `targetSelectors` of policies.
const LABELED: [Kind; 13] = [
    Kind::EndpointSlice,
    Kind::Namespace,
    Kind::GrpcRoute,
    Kind::Gateway,
    Kind::HttpRoute,
    Kind::InferencePool,
    Kind::ListenerSet,
    Kind::Service,
    Kind::ServiceImport,
    Kind::TcpRoute,
    Kind::TlsRoute,
    Kind::UdpRoute,
    Kind::XBackend,
];

/// Removes what neither translation nor the comparison with the desired state reads.
pub fn trim(target: WatchTarget, object: &mut DynamicObject) {
    let DynamicObject { metadata, data, .. } = object;
    let written = metadata.managed_fields.take();
    metadata.owner_references.iter_mut().for_each(Vec::shrink_to_fit);
    if matches!(target, Input(Kind::ListenerSet | Kind::Ingress)) {
        metadata.managed_fields = written.map(status_writers);
    }
    // Keep the labels and the annotation by which the operator adopts an ownerless object. Kubernetes adopts pods itself.
    let is_adopted = matches!(target, Managed(_) | Input(Kind::Service)) && target != Managed("Pod");
    let marks = is_adopted.then(|| marks_of_orphan(metadata)).flatten();
    match target {
        Managed("Pod") => {
            keep(data, &["status"]);
            data.get_mut("status").into_iter().for_each(|it| keep(it, &["conditions", "hostIP", "hostIPs"]));
            (metadata.annotations, metadata.labels) = (None, None);
        }
        Managed("PodDisruptionBudget") if gateway_api_owner(metadata).is_none() => {
            *data = selector_of_budget(data);
            (metadata.annotations, metadata.labels) = (None, None);
        }
        // Anybody may set our label. An object that no Gateway or backend owns is not ours, so its contents do not matter.
        Managed(_) if gateway_api_owner(metadata).is_none() => {
            *data = Value::Object(Map::new());
            (metadata.annotations, metadata.labels) = (None, None);
        }
        Managed("ConfigMap") => {
            keep(data, &["data"]);
            data.get_mut("data").into_iter().for_each(|data| keep(data, &[CA_KEY]));
        }
        // The operator does not read the status of these kinds, which changes every few seconds.
        Managed("HorizontalPodAutoscaler" | "PodDisruptionBudget") => keep(data, &["spec"]),
        Managed(_) | Foreign(_) => {}
        Input(kind) => {
            metadata.annotations = metadata.annotations.take().and_then(|all| read_annotations(kind, all));
            // The labels of other kinds are not read, and may be larger than the rest of the object.
            if !LABELED.contains(&kind) {
                metadata.labels = None;
            }
            match kind {
                Kind::EndpointSlice => trim_endpoints(metadata.labels.as_ref(), data),
                _ => trim_input(kind, data),
            }
        }
    }
    if let Some(annotations) = &mut metadata.annotations {
        annotations.remove(LAST_APPLIED);
    }
    if let Some(marks) = marks {
        (metadata.annotations, metadata.labels) = (marks.annotations, marks.labels);
    }
}

/// Returns the annotations of an object that translation reads, if it has any.
fn read_annotations(kind: Kind, mut all: BTreeMap<String, String>) -> Option<BTreeMap<String, String>> {
    all.retain(|name, value| match kind {
        Kind::Ingress | Kind::IngressClass => {
            name.contains("ingress") || name == IGNORE || is_foreign_guard(name, value)
        }
        Kind::ConfigMap | Kind::EndpointSlice | Kind::Namespace | Kind::Secret => false,
        // The Service may be the `existingService` of a Gateway.
        Kind::Service if tells_about_clients(name) => true,
        _ => {
            [IGNORE, REPLACES].contains(&name.as_str())
                || Annotation::new(kind, name, value).is_some_and(|it| it.is_guard)
        }
    });
    for (name, value) in &mut all {
        shorten(value, if name == REPLACES { 16 * MAX_ANNOTATION } else { MAX_ANNOTATION });
    }
    (!all.is_empty()).then_some(all)
}

/// Returns the labels and the annotation by which a generated object without an owner is adopted.
fn marks_of_orphan(metadata: &ObjectMeta) -> Option<ObjectMeta> {
    let controller = orphaned_by(metadata).filter(|controller| controller.len() <= MAX_ANNOTATION)?;
    let labels = metadata.labels.iter().flatten().filter(|(name, _)| ORPHAN_LABELS.contains(&name.as_str()));
    Some(ObjectMeta {
        annotations: Some([(CONTROLLER_ANNOTATION.into(), controller.into())].into()),
        labels: Some(labels.map(|(name, value)| (name.clone(), value.clone())).collect()),
        ..ObjectMeta::default()
    })
}

/// Returns a user's PodDisruptionBudget with nothing but its selector. A selector of more than a kibibyte is replaced by one that
/// selects all pods, so that no default budget can collide with it.
fn selector_of_budget(data: &Value) -> Value {
    let selector = &data["spec"]["selector"];
    let all = Value::Object(Map::new());
    serde_json::json!({ "spec": { "selector": if selector.to_string().len() > 1024 { &all } else { selector } } })
}

/// Keeps who wrote the status, and when. The status of a ListenerSet or an Ingress names no controller.
fn status_writers(written: Vec<ManagedFieldsEntry>) -> Vec<ManagedFieldsEntry> {
    let of_status = written.into_iter().filter(|it| it.subresource.as_deref() == Some("status"));
    let mut kept = Vec::from_iter(of_status.map(|it| ManagedFieldsEntry { fields_v1: None, ..it }));
    kept.shrink_to_fit();
    kept
}

/// Keeps the first address, the conditions, the zone hints and the hostname of each endpoint. Of data planes, it keeps the pod's
/// name and zone instead of the hostname.
fn trim_endpoints(labels: Option<&BTreeMap<String, String>>, data: &mut Value) {
    // An EndpointSlice has the labels of its Service.
    let is_of_data_planes = labels.is_some_and(|labels| labels.contains_key(GATEWAY_LABEL));
    let fields: &[&str] = match is_of_data_planes {
        true => &["addresses", "conditions", "hints", "targetRef", "zone"],
        false => &["addresses", "conditions", "hints", "hostname"],
    };
    for endpoint in data.get_mut("endpoints").and_then(Value::as_array_mut).into_iter().flatten() {
        keep(endpoint, fields);
        endpoint
            .get_mut("addresses")
            .and_then(Value::as_array_mut)
            .into_iter()
            .for_each(|all| all.truncate(1));
        endpoint.get_mut("hints").into_iter().for_each(|hints| keep(hints, &["forZones"]));
        endpoint.get_mut("targetRef").into_iter().for_each(|pod| keep(pod, &["name"]));
    }
}

fn trim_input(kind: Kind, data: &mut Value) {
    match kind {
        Kind::ServiceImport => keep(data, &["spec"]),
        // Only the labels of a Namespace are read.
        Kind::Namespace => *data = Value::Object(Map::new()),
        Kind::Secret => {
            keep(data, &["data", "type"]);
            let may_hold_credentials = data["type"] != TLS_SECRET_TYPE;
            if let Some(entries) = data.get_mut("data") {
                // Take password files out before the entries are truncated: a shortened file would lock out some users without an
                // error.
                let files = PasswordFile::DEFAULT_KEYS.iter().filter(|_| may_hold_credentials);
                let files =
                    Vec::from_iter(files.filter_map(|name| entries.as_object_mut()?.remove_entry(*name)));
                // An HTTPFilter can read a credential from an entry of any name, so keep each entry that is short enough to be
                // one.
                let is_credential = |entry: &Value| {
                    may_hold_credentials
                        && entry.as_str().is_some_and(|it| it.len() <= MAX_CREDENTIAL.div_ceil(3) * 4)
                };
                if let Some(entries) = entries.as_object_mut() {
                    entries.retain(|name, entry| is_well_known_entry(name) || is_credential(entry));
                }
                // Four characters of Base64 are three bytes.
                truncate(entries, |name| (max_entry(name) / 3 + 1) * 4);
                if let Some(entries) = entries.as_object_mut() {
                    entries.extend(files);
                }
            }
        }
        Kind::ConfigMap => {
            keep(data, &["data"]);
            if let Some(entries) = data.get_mut("data") {
                shorten_bodies(entries, &[AUTHORITY_ENTRY, REVOCATION_ENTRY]);
                truncate(entries, |_| MAX_REVOCATION_ENTRY + 4);
                if let Some(Value::String(authorities)) = entries.get_mut(AUTHORITY_ENTRY) {
                    shorten(authorities, MAX_AUTHORITY_ENTRY + 4);
                }
            }
        }
        _ => {}
    }
}

/// Returns whether translation reads a Secret entry of this name even if no object names the entry.
pub(super) fn is_well_known_entry(name: &str) -> bool {
    CERTIFICATE_ENTRIES.contains(&name) || name == HEADERS_ENTRY
}

/// Removes all fields of a mapping but these.
fn keep(mapping: &mut Value, fields: &[&str]) {
    if let Some(mapping) = mapping.as_object_mut() {
        mapping.retain(|field, _| fields.contains(&field.as_str()));
    }
}

/// Truncates entries that are too long for certificates. They stay above the limit, so that translation refuses them.
fn truncate(entries: &mut Value, max: impl Fn(&str) -> usize) {
    for (name, entry) in entries.as_object_mut().into_iter().flatten() {
        if let Value::String(text) = entry {
            shorten(text, max(name));
        }
    }
}

/// Truncates all ConfigMap entries but `except` to just above the limit of a response body: a policy can name any of them.
fn shorten_bodies(entries: &mut Value, except: &[&str]) {
    for (name, entry) in entries.as_object_mut().into_iter().flatten() {
        if let (Value::String(text), false) = (entry, except.contains(&name.as_str())) {
            shorten(text, MAX_BODY + 4);
        }
    }
}

fn shorten(text: &mut String, max: usize) {
    if text.len() > max {
        *text = text[..text.floor_char_boundary(max)].to_owned();
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use base64::Engine;
    use base64::engine::general_purpose::STANDARD;
    use postern_translate::kinds::{AnyObject, Kind};
    use postern_translate::snapshot::{Infrastructure, Snapshot};
    use postern_translate::translate;
    use serde_json::json;

    use super::*;

    /// Adds an object to a snapshot as the watch does, trimmed or not.
    fn insert(snapshot: &mut Snapshot, document: &Value, is_trimmed: bool) {
        let Some(kind) = document["kind"].as_str().and_then(Kind::find) else { return };
        let mut object: DynamicObject = serde_json::from_value(document.clone()).expect("an object");
        // The API server returns the entries of `stringData` as `data`.
        for (name, text) in object.data["stringData"].take().as_object().into_iter().flatten() {
            object.data["data"][name] = STANDARD.encode(text.as_str().expect("a string")).into();
        }
        if is_trimmed {
            trim(Input(kind), &mut object);
        }
        let value = serde_json::to_value(&object).expect("an object");
        if let Ok(object) = AnyObject::parse(kind, &value) {
            snapshot.objects.insert(object);
        }
    }

    #[test]
    fn trimmed_objects_translate_as_whole_ones() {
        let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join("../translate/tests/golden");
        let mut objects = 0;
        for entry in golden.read_dir().expect("golden inputs") {
            let path = entry.expect("a file").path();
            if !path.to_string_lossy().ends_with(".in.yaml") {
                continue;
            }
            let text = std::fs::read_to_string(&path).expect("a file");
            let documents: Vec<Value> = serde_saphyr::from_multiple(&text).expect("YAML");
            let mut whole = Snapshot::default();
            whole.settings.infrastructure = Some(Infrastructure::default());
            whole.settings.hosts.ingresses = true;
            let mut trimmed = whole.clone();
            for document in documents.iter().filter(|document| document["metadata"].is_object()) {
                insert(&mut whole, document, false);
                insert(&mut trimmed, document, true);
                objects += 1;
            }
            assert_eq!(translate(&trimmed), translate(&whole), "{}", path.display());
        }
        assert!(objects > 300, "{objects}");
    }

    #[test]
    fn service_keeps_the_annotations_that_tell_whether_its_pods_see_clients() {
        const TARGETS: &str = "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type";
        let object = json!({ "metadata": { "name": "a", "annotations": { "a": "b", TARGETS: "ip" } } });
        let mut object: DynamicObject = serde_json::from_value(object).expect("an object");
        trim(Input(Kind::Service), &mut object);
        assert_eq!(json!(object.metadata.annotations), json!({ TARGETS: "ip" }));
    }

    #[test]
    fn labels_are_kept_where_they_mean_something() {
        for (kind, is_kept) in [
            (Kind::Secret, false),
            (Kind::TrafficPolicy, false),
            (Kind::HttpRoute, true),
            (Kind::Service, true),
            (Kind::EndpointSlice, true),
            (Kind::Namespace, true),
        ] {
            let object =
                json!({ "metadata": { "name": "a", "labels": { "a": "b" }, "annotations": { "a": "b" } } });
            let mut object: DynamicObject = serde_json::from_value(object).expect("an object");
            trim(Input(kind), &mut object);
            assert_eq!(
                (object.metadata.labels.is_some(), object.metadata.annotations),
                (is_kept, None),
                "{kind}"
            );
        }
    }

    #[test]
    fn managed_objects_are_kept_only_for_owners_of_the_gateway_api() {
        for (api_version, kind, is_kept) in [
            ("gateway.networking.k8s.io/v1", "Gateway", true),
            ("gateway.networking.x-k8s.io/v1alpha1", "XBackend", true),
            ("gateway.networking.k8s.io/v1", "HTTPRoute", false),
            ("networking.istio.io/v1", "Gateway", false),
        ] {
            let owner = json!({ "apiVersion": api_version, "kind": kind, "name": "web", "uid": "1" });
            let object = json!({ "metadata": { "name": "a", "ownerReferences": [owner] }, "spec": {} });
            let mut object: DynamicObject = serde_json::from_value(object).expect("an object");
            trim(Managed("Deployment"), &mut object);
            assert_eq!(object.data.get("spec").is_some(), is_kept, "{kind} of {api_version}");
        }
    }

    #[test]
    fn ingresses_keep_the_annotations_that_are_about_ingresses() {
        let annotations = json!({ "kubernetes.io/ingress.class": "a", LAST_APPLIED: "{}", "note": "b",
            "nginx.ingress.kubernetes.io/server-snippet": "QUJD".repeat(1000) });
        let object = json!({ "metadata": { "name": "a", "annotations": annotations } });
        let mut object: DynamicObject = serde_json::from_value(object).expect("an object");
        trim(Input(Kind::Ingress), &mut object);
        let kept = object.metadata.annotations.unwrap_or_default();
        let kept: Vec<(&str, usize)> =
            kept.iter().map(|(name, value)| (name.as_str(), value.len())).collect();
        let snippet = ("nginx.ingress.kubernetes.io/server-snippet", MAX_ANNOTATION);
        assert_eq!(kept, [("kubernetes.io/ingress.class", 1), snippet]);
    }

    #[test]
    fn secrets_keep_their_certificates_alone() {
        let long = "QUJD".repeat(400_000);
        let mut secret: DynamicObject = serde_json::from_value(json!({
            "apiVersion": "v1", "kind": "Secret", "type": "Opaque",
            "metadata": { "name": "a", "annotations": { LAST_APPLIED: long }, "labels": { "a": "b" } },
            "data": { "tls.crt": "QUJD", "tls.key": long, "password": long },
        }))
        .expect("a Secret");
        trim(Input(Kind::Secret), &mut secret);
        assert_eq!(secret.metadata, ObjectMeta { name: Some("a".into()), ..ObjectMeta::default() });
        assert_eq!(secret.data["data"]["tls.crt"], "QUJD");
        assert_eq!(secret.data["data"]["password"], Value::Null);
        let key = secret.data["data"]["tls.key"].as_str().expect("a key");
        assert!(key.len() / 4 * 3 > max_entry("tls.key") && key.len() < 2 * max_entry("tls.key"));
    }

    #[test]
    fn secrets_never_lose_their_revocation_lists() {
        for kind in ["Opaque", TLS_SECRET_TYPE] {
            let lists = STANDARD.encode("a".repeat(MAX_REVOCATION_ENTRY));
            let mut secret: DynamicObject = serde_json::from_value(json!({
                "apiVersion": "v1", "kind": "Secret", "type": kind, "metadata": { "name": "a" }, "data": { "ca.crl": lists },
            }))
            .expect("a Secret");
            trim(Input(Kind::Secret), &mut secret);
            assert_eq!(secret.data["data"]["ca.crl"], lists, "{kind}");
        }
    }

    #[test]
    fn secrets_keep_short_entries_for_filters_unless_they_are_for_tls() {
        let longest = STANDARD.encode("a".repeat(MAX_CREDENTIAL));
        for (kind, is_kept) in [("Opaque", true), (TLS_SECRET_TYPE, false)] {
            let secret = json!({ "metadata": { "name": "a" }, "type": kind, "data": { "token": longest } });
            let mut secret: DynamicObject = serde_json::from_value(secret).expect("a Secret");
            trim(Input(Kind::Secret), &mut secret);
            assert_eq!(secret.data["data"]["token"] == longest, is_kept, "{kind}");
        }
    }

    #[test]
    fn config_maps_keep_their_authorities_and_what_may_be_a_body() {
        let long = "\u{e4}".repeat(400_000);
        let mut map: DynamicObject = serde_json::from_value(json!({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a", "labels": { "a": "b" } },
            "data": { "ca.crt": long, "ca.crl": long, "settings": long }, "binaryData": { "more": long },
        }))
        .expect("a ConfigMap");
        trim(Input(Kind::ConfigMap), &mut map);
        assert_eq!(map.metadata, ObjectMeta { name: Some("a".into()), ..ObjectMeta::default() });
        let kept = map.data["data"]["ca.crt"].as_str().expect("the authorities").len();
        assert!(kept > MAX_AUTHORITY_ENTRY && kept < 2 * MAX_AUTHORITY_ENTRY, "{kept}");
        assert!(map.data["data"]["ca.crl"] == long.as_str(), "revocation lists stay whole");
        assert_eq!(map.data["data"]["settings"].as_str().map(str::len), Some(MAX_BODY + 4));
        assert_eq!(map.data["binaryData"], Value::Null);
    }
}
