//! A snapshot from YAML documents, the first of which may say what does not come from objects.

use std::collections::BTreeMap;
use std::net::IpAddr;

use postern_config::ObjectKey;
use postern_translate::api::GatewayStatusAddress;
use postern_translate::kinds::Kind;
use postern_translate::manifest::{self, Source};
use postern_translate::snapshot::{
    Absence, Annotations, Claim, ClassSettings, Hosts, Infrastructure, Observed, ObservedGateway, Quotas,
    RequestedAddresses, Snapshot,
};
use serde::Deserialize;
use serde_json::Value;

use crate::{object, pairs};

/// An optional first document: what does not come from objects.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
struct Given {
    /// Serve Gateways whose class does not exist, as for files; unless false.
    claim_missing_classes: Option<bool>,
    /// What was observed of Gateways; nobody was asked unless written.
    observed: Option<BTreeMap<ObjectKey, Seen>>,
    /// Why the Services of XBackends cannot be made.
    obstacles: BTreeMap<ObjectKey, String>,
    /// Make workloads of this image.
    image: Option<String>,
    /// Without an image: let all parameters of the data plane count.
    all_parameters: bool,
    /// The releases that the CRDs of a cluster are from.
    crds: Option<BTreeMap<String, String>>,
    /// The peers that may read metrics.
    metrics_from: Option<Value>,
    /// The quotas of each namespace; no limits unless written.
    quotas: BTreeMap<String, usize>,
    /// Who gets the requests for a host: `ingresses` are served, too, hosts of routes have `owners`, or are `shared` all the same.
    hosts: Vec<String>,
    /// Apply the annotations of Ingresses, with these settings.
    annotations: Option<GivenAnnotations>,
    /// The only namespaces that are watched.
    namespaces: Vec<String>,
    /// Kinds that the cluster does not have.
    missing_kinds: Vec<String>,
    /// Kinds that may not be read.
    forbidden_kinds: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
struct GivenAnnotations {
    drop_in: bool,
    waived: Vec<String>,
    gateway: Option<ObjectKey>,
    config_map: Option<ObjectKey>,
    default_backend: Option<(ObjectKey, u16)>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
struct Seen {
    has_workload: bool,
    /// Each as `VALUE` or `VALUE ROUTABILITY`.
    addresses: Vec<String>,
    /// The same of those that it has for its requests.
    further_addresses: Vec<String>,
    /// Why requested addresses cannot be had, by their places.
    address_obstacles: BTreeMap<usize, String>,
    acknowledged_generation: Option<i64>,
    acknowledged_listener_sets: BTreeMap<ObjectKey, i64>,
    failed_listeners: BTreeMap<String, String>,
    failed_ports: BTreeMap<postern_config::Port, String>,
    obstacle: Option<String>,
}

/// Reads documents of objects as a cluster would hold them. They are not validated: what the API server of today refuses,
/// the one of tomorrow may let through, and translation must stand it.
pub fn snapshot(yaml: &str) -> Snapshot {
    let (mut snapshot, documents) = read(yaml);
    for document in documents {
        snapshot.objects.insert(object(document));
    }
    snapshot
}

/// The same with the defaults written out that the API server writes, in those objects that it takes today.
pub fn snapshot_with_defaults(yaml: &str) -> Snapshot {
    let (mut snapshot, documents) = read(yaml);
    let is_loaded = |document: &Value| {
        let kind = document["kind"].as_str().and_then(Kind::find);
        kind.is_some_and(|kind| !kind.is_of_ingresses()) && manifest::validate(document).is_empty()
    };
    let (valid, others): (Vec<Value>, Vec<Value>) = documents.into_iter().partition(is_loaded);
    let text = Value::Array(valid).to_string();
    let loaded = manifest::load(&[Source { name: "valid".into(), text }]);
    assert_eq!(loaded.errors, [], "what is valid loads");
    snapshot.objects = loaded.objects;
    for document in others {
        snapshot.objects.insert(object(document));
    }
    snapshot
}

fn read(yaml: &str) -> (Snapshot, Vec<Value>) {
    let mut snapshot = Snapshot::default();
    snapshot.settings.claim = Claim::OurAndMissingClasses;
    let mut documents: Vec<Value> = serde_saphyr::from_multiple(yaml).expect("the input is YAML");
    documents.retain(|document| !document.is_null());
    if let Some(given) = documents.first().and_then(|first| first.get("given")).cloned() {
        give(&mut snapshot, serde_json::from_value(given).expect("known settings"));
        documents.remove(0);
    }
    documents.iter_mut().for_each(pairs::fill);
    (snapshot, documents)
}

fn give(snapshot: &mut Snapshot, given: Given) {
    snapshot.settings.all_parameters = given.all_parameters;
    if given.claim_missing_classes == Some(false) {
        snapshot.settings.claim = Claim::OurClasses;
    }
    for (kinds, absence) in
        [(given.missing_kinds, Absence::NotInstalled), (given.forbidden_kinds, Absence::Forbidden)]
    {
        let kinds = kinds.iter().map(|kind| Kind::find(kind).expect("a kind that we read"));
        snapshot.absent_kinds.extend(kinds.map(|kind| (kind, absence)));
    }
    let kind = |kind: &str| Kind::find(kind).expect("a kind that we read");
    let crds = given.crds.map(|crds| crds.into_iter().map(|(it, release)| (kind(&it), release)).collect());
    snapshot.settings.crds = crds;
    snapshot.settings.quotas = quotas(&given.quotas);
    let has = |name: &str| given.hosts.iter().any(|it| it == name);
    snapshot.settings.hosts = Hosts {
        ingresses: has("ingresses"),
        have_owners: has("owners"),
        cross_namespace_paths: has("shared"),
    };
    snapshot.settings.annotations = given.annotations.map(|given| {
        let GivenAnnotations { drop_in, waived, gateway, config_map, default_backend } = given;
        let common = ClassSettings { gateway, config_map, default_backend, ..ClassSettings::default() };
        Annotations {
            is_drop_in: drop_in,
            waived: waived.into_iter().collect(),
            common,
            ..Annotations::default()
        }
    });
    snapshot.settings.namespaces = given.namespaces.into_iter().collect();
    snapshot.obstacles = given.obstacles.into_iter().map(|(key, why)| ((Kind::XBackend, key), why)).collect();
    snapshot.settings.infrastructure = given.image.map(|image| Infrastructure {
        image,
        channel: "https://postern.postern-system.svc:15010".into(),
        metrics_from: given.metrics_from,
        ..Infrastructure::default()
    });
    let Some(observed) = given.observed else { return };
    let seen = observed.into_iter().map(|(key, seen)| {
        let addresses = |all: &[String]| all.iter().map(|text| address(text)).collect();
        let observed = ObservedGateway {
            has_workload: seen.has_workload,
            addresses: addresses(&seen.addresses),
            requested: Some(RequestedAddresses {
                further: addresses(&seen.further_addresses),
                obstacles: seen.address_obstacles,
            }),
            acknowledged_generation: seen.acknowledged_generation,
            acknowledged_listener_sets: seen.acknowledged_listener_sets.into(),
            failed_listeners: seen.failed_listeners,
            failed_ports: seen.failed_ports,
            obstacle: seen.obstacle,
            ..ObservedGateway::default()
        };
        (key, observed)
    });
    snapshot.observed = Observed::Known(seen.collect());
}

fn quotas(given: &BTreeMap<String, usize>) -> Quotas {
    let quota = |name: &str| given.get(name).copied().unwrap_or(usize::MAX);
    Quotas {
        routes: quota("routes"),
        rules: quota("rules"),
        expressions: quota("expressions"),
        listeners: quota("listeners"),
        ..Quotas::default()
    }
}

fn address(text: &str) -> GatewayStatusAddress {
    let (value, routability) = text.split_once(' ').unwrap_or((text, ""));
    let kind = if value.parse::<IpAddr>().is_ok() { "IPAddress" } else { "Hostname" };
    GatewayStatusAddress {
        kind: Some(kind.into()),
        routability: Some(routability.into()),
        ..GatewayStatusAddress::ip(value)
    }
}
