//! `--keep`: the objects of an installation that Postern still needs when ingress-nginx is gone, as manifests for a new owner.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::Metadata;
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use postern_output::notice::Notice;
use postern_translate::relations::named_globally;
use postern_translate::workload::existing::selects;
use serde::Serialize;
use serde_json::Value;

use super::found::All;
use super::replacement::Replacement;
use super::{address, labels, neighbors};

/// The beginnings of the labels and annotations by which Helm, Argo CD, Flux, kubectl and Kubernetes track an object.
const TRACKING: [&str; 7] = [
    "app.kubernetes.io/managed-by",
    "argocd.argoproj.io/",
    "deployment.kubernetes.io/",
    "helm.toolkit.fluxcd.io/",
    "kubectl.kubernetes.io/",
    "kustomize.toolkit.fluxcd.io/",
    "meta.helm.sh/",
];

/// Returns the manifests of the ingress-nginx installation that Postern still needs, such as its Services and ConfigMaps. An
/// object that belongs to another Helm release is left out.
pub(super) fn objects(of: &Replacement<'_>) -> serde_json::Result<Vec<Value>> {
    let Replacement { found, class, .. } = of;
    let mut services = BTreeSet::from_iter(address::lasting_services(of).cloned());
    let mut config_maps = BTreeSet::from_iter(
        [&class.config_map, &class.tcp_services, &class.udp_services].into_iter().flatten().cloned(),
    );
    if let Some(name) = &class.config_map {
        config_maps.extend(named_globally(&of.settings(), &name.namespace));
    }
    let (mut deployments, mut accounts) = (BTreeSet::new(), BTreeSet::new());
    for (key, deployment) in default_backends(of) {
        let beside = |name: &String| ObjectKey::new(key.namespace.as_str(), name.as_str());
        let pods = || deployment.spec.iter().flat_map(|spec| &spec.template.spec);
        let volumes = pods().flat_map(|pod| pod.volumes.iter().flatten());
        config_maps.extend(volumes.filter_map(|volume| Some(beside(&volume.config_map.as_ref()?.name))));
        accounts.extend(
            pods().flat_map(|pod| &pod.service_account_name).filter(|name| *name != "default").map(beside),
        );
        deployments.insert(key.clone());
    }
    services.extend(class.default_backend.iter().map(|(name, _)| name.clone()));
    let classes = of.claim.classes.iter().map(|name| ObjectKey::new("", name.as_str())).collect();
    let all = [
        manifests(of, &found.classes, &classes)?,
        manifests(of, &found.config_maps, &config_maps)?,
        manifests(of, &found.services, &services)?,
        manifests(of, &found.budgets, &neighbors::budgets(of).cloned().collect())?,
        manifests(of, &found.policies, &neighbors::policies(of).cloned().collect())?,
        manifests(of, &found.accounts, &accounts)?,
        manifests(of, &found.deployments, &deployments)?,
    ];
    Ok(all.concat())
}

/// Returns the Deployments behind the Service of `--default-backend-service`.
fn default_backends<'a>(of: &'a Replacement<'_>) -> impl Iterator<Item = (&'a ObjectKey, &'a Deployment)> {
    let service =
        of.class.default_backend.as_ref().and_then(|(name, _)| of.found.services.get_key_value(name));
    of.found.deployments.iter().filter(move |(key, deployment)| {
        let labels =
            deployment.spec.as_ref().and_then(|spec| spec.template.metadata.as_ref()?.labels.as_ref());
        service.zip(labels).is_some_and(|((name, service), labels)| {
            name.namespace == key.namespace && selects(service, labels)
        })
    })
}

fn manifests<T>(
    of: &Replacement<'_>,
    all: &All<T>,
    wanted: &BTreeSet<ObjectKey>,
) -> serde_json::Result<Vec<Value>>
where
    T: Clone + Metadata<Ty = ObjectMeta> + Serialize,
{
    let (own, foreign): (Vec<&T>, Vec<&T>) = wanted
        .iter()
        .filter_map(|key| all.get(key))
        .partition(|object| of.controller.may_own(object.metadata()));
    for object in foreign {
        let name = object.metadata().name.as_deref().unwrap_or_default();
        Notice::warning(format!("{} {name} is left out, because its labels name another release", T::KIND))
            .print();
    }
    own.into_iter().cloned().map(manifest).collect()
}

/// Returns an object without what the cluster and its former owner have added. Addresses and node ports stay, for a restore.
fn manifest<T: Metadata<Ty = ObjectMeta> + Serialize>(mut object: T) -> serde_json::Result<Value> {
    let ObjectMeta { name, namespace, labels, annotations, .. } = std::mem::take(object.metadata_mut());
    let untracked = |all: Option<BTreeMap<String, String>>| {
        let mut all = all?;
        all.retain(|key, _| !TRACKING.iter().chain(&labels::OF_PROGRAM).any(|start| key.starts_with(start)));
        Some(all).filter(|all| !all.is_empty())
    };
    let (labels, annotations) = (untracked(labels), untracked(annotations));
    *object.metadata_mut() = ObjectMeta { name, namespace, labels, annotations, ..ObjectMeta::default() };
    let mut value = serde_json::to_value(object)?;
    if let Some(fields) = value.as_object_mut() {
        fields.remove("status");
    }
    Ok(value)
}
