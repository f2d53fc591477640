//! Discovers which of the kinds that we read the cluster serves, in which version, and with which fields.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use kube::{Api, Client, ResourceExt};
use postern_translate::api::{
    CERTIFICATES_GROUP, GROUP, INFERENCE_GROUP, MULTICLUSTER_GROUP, OWN_GROUP, X_GROUP,
};
use postern_translate::kinds::Kind;
use postern_translate::minor_version;
use postern_translate::snapshot::Channel;
use tokio::sync::{Notify, mpsc};
use tokio::time::Instant;

use super::confirm::{self, Resources};
use super::foreign;
use crate::telemetry::Telemetry;
use crate::watch::{MANAGED_KINDS, ManagedKind, WatchTarget};

/// Which of the kinds that the operator reads the cluster serves, and in which versions.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Discovered {
    /// The resource of everything that is to be watched.
    pub resources: BTreeMap<WatchTarget, ApiResource>,
    /// The channel of the Gateway API's CRDs.
    pub channel: Channel,
    /// The Gateway API release of each kind's CRD. CRDs that may not be read are left out.
    pub crds: BTreeMap<Kind, String>,
}

/// Interval between two discoveries: a kind that is installed or removed goes unnoticed no longer.
const POLL_INTERVAL: Duration = Duration::from_secs(20);
/// Pause after a failed discovery.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// How long the start is put off while the API server does not let us confirm what discovery says. A starting API server refuses
/// for some seconds what it permits later; after this time, the permission is taken to be missing.
const START_DELAY: Duration = Duration::from_secs(15);

/// Returns the kinds to look for. The kinds for Ingresses are included only if Ingresses are served.
fn kinds(has_ingresses: bool) -> impl Iterator<Item = Kind> {
    Kind::all().filter(move |kind| has_ingresses || !kind.is_of_ingresses())
}

/// Polls the API server in the background, and sends each result that differs from the one before. `wake` cuts a pause short.
pub fn start(
    client: Client,
    has_ingresses: bool,
    wake: Arc<Notify>,
    telemetry: Telemetry,
) -> mpsc::Receiver<Discovered> {
    let (sender, receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        let mut last = None;
        let (mut missing, mut kept) = (BTreeSet::new(), Vec::new());
        let mut answers_since = Instant::now();
        loop {
            let pause = match poll(&client, has_ingresses, last.as_ref()).await {
                Ok(Polled { is_doubtful: true, .. })
                    if last.is_none() && answers_since.elapsed() < START_DELAY =>
                {
                    if telemetry.api_available.set(1) == 0 {
                        tracing::warn!(
                            "the operator lacks RBAC permission to check which CRDs are installed, so it waits \
                             {START_DELAY:?} before it trusts API discovery: grant `get` on `customresourcedefinitions` in a \
                             ClusterRole"
                        );
                    }
                    RETRY_INTERVAL
                }
                Ok(Polled { found, kept: now_kept, .. }) => {
                    telemetry.api_available.set(1);
                    for kind in now_kept.iter().copied().filter(|kind| !kept.contains(kind)) {
                        tracing::warn!(
                            kind = kind.as_str(),
                            "API discovery no longer lists the kind, but the removal of its CRD cannot be confirmed: its \
                             last known objects are still served. If it was removed on purpose, restart the operator"
                        );
                    }
                    kept = now_kept;
                    if last.as_ref() != Some(&found) {
                        log_missing_kinds(kinds(has_ingresses), &found, &mut missing);
                        last = Some(found.clone());
                        if sender.send(found).await.is_err() {
                            return;
                        }
                    }
                    POLL_INTERVAL
                }
                // Keep the watches running: an outage of the API server does not mean that its kinds are gone.
                Err(error) => {
                    answers_since = Instant::now();
                    // One warning for each outage.
                    if telemetry.api_available.set(0) == 1 || last.is_none() {
                        tracing::warn!(%error, "cannot discover the kinds of the cluster, will retry");
                    } else {
                        tracing::debug!(%error, "cannot discover the kinds of the cluster, will retry");
                    }
                    RETRY_INTERVAL
                }
            };
            let _ = tokio::time::timeout(pause, wake.notified()).await;
        }
    });
    receiver
}

/// Logs each kind once when it is missing, and again when it has been installed.
fn log_missing_kinds(kinds: impl Iterator<Item = Kind>, found: &Discovered, missing: &mut BTreeSet<Kind>) {
    for kind in kinds {
        if found.resources.contains_key(&WatchTarget::Input(kind)) {
            if missing.remove(&kind) {
                tracing::info!(
                    kind = kind.as_str(),
                    group = kind.group(),
                    "kind has been installed and is watched"
                );
            }
        } else if missing.insert(kind) {
            // Objects that refer to a missing kind say so in their status.
            let source = match kind.group() {
                OWN_GROUP => Some("it comes with the chart postern-crds"),
                X_GROUP => Some("it comes with the experimental channel of the Gateway API"),
                INFERENCE_GROUP => Some("it comes with the Gateway API Inference Extension"),
                MULTICLUSTER_GROUP => {
                    Some("it comes with an implementation of the Multi-Cluster Services API")
                }
                CERTIFICATES_GROUP => Some("Kubernetes serves it by default from version 1.37 on"),
                _ => None,
            };
            if let Some(source) = source {
                tracing::info!(kind = kind.as_str(), "kind is not installed: {source}");
                continue;
            }
            tracing::warn!(
                kind = kind.as_str(),
                group = kind.group(),
                "kind is not installed and is not watched: install the Gateway API CRDs to use it"
            );
        }
    }
}

/// The result of one round of the operator's discovery.
struct Polled {
    found: Discovered,
    /// Whether discovery left out a kind, and the API server did not let us check that the kind is really missing.
    is_doubtful: bool,
    /// The kinds that this round of discovery could not confirm, and that stay in `found` because an earlier round found them.
    kept: Vec<Kind>,
}

/// Finds what the cluster serves. Whatever is `known` stays until the API server clearly says otherwise.
async fn poll(client: &Client, has_ingresses: bool, known: Option<&Discovered>) -> kube::Result<Polled> {
    let mut resources = resources(client, has_ingresses).await?;
    let (kinds, watched) = (kinds(has_ingresses).collect(), known.map(|known| &known.resources));
    let mut unconfirmed = confirm::complete(client, kinds, &mut resources, watched).await?;
    resources.append(&mut foreign::discover::find(client, watched).await?);
    let (mut found, forbidden) = with_releases(client, resources).await?;
    let is_doubtful = !unconfirmed.is_empty() || !forbidden.is_empty();
    if let Some(known) = known {
        found.crds.extend(forbidden.iter().filter_map(|kind| Some((*kind, known.crds.get(kind)?.clone()))));
        if forbidden.contains(&Kind::Gateway) {
            found.channel = known.channel;
        }
    }
    unconfirmed.retain(|&kind| found.resources.contains_key(&WatchTarget::Input(kind)));
    Ok(Polled { found, is_doubtful, kept: unconfirmed })
}

/// Finds the kinds that discovery lists at this moment, with or without Ingresses. Fails if the API server does not answer.
pub async fn discover(client: &Client, has_ingresses: bool) -> kube::Result<Discovered> {
    Ok(with_releases(client, resources(client, has_ingresses).await?).await?.0)
}

/// Returns the resources that discovery lists.
async fn resources(client: &Client, has_ingresses: bool) -> kube::Result<Resources> {
    let mut found = BTreeMap::new();
    let mut plurals = BTreeMap::new();
    for kind in kinds(has_ingresses) {
        for version in kind.versions() {
            if let Some(resource) = find(client, &mut plurals, kind.group(), version, kind.as_str()).await? {
                found.insert(WatchTarget::Input(kind), resource);
                break;
            }
        }
    }
    for ManagedKind { group, version, kind, .. } in MANAGED_KINDS {
        if let Some(resource) = find(client, &mut plurals, group, version, kind).await? {
            found.insert(WatchTarget::Managed(kind), resource);
        }
    }
    Ok(found)
}

/// Adds what the CRDs of the Gateway API say of its release and channel. Also returns the kinds whose CRDs may not be read.
async fn with_releases(client: &Client, resources: Resources) -> kube::Result<(Discovered, Vec<Kind>)> {
    let api = &Api::<CustomResourceDefinition>::all(client.clone());
    let of_gateway_api = resources.keys().filter_map(|target| target.input());
    let of_gateway_api = of_gateway_api.filter(|kind| [GROUP, X_GROUP].contains(&kind.group()));
    let requests = of_gateway_api.map(|kind| async move {
        (kind, api.get_metadata_opt(&format!("{}.{}", kind.plural(), kind.group())).await)
    });
    let responses = join_all(requests.collect::<Vec<_>>()).await;
    // If the CRDs may not be read, the standard channel is assumed, so no experimental fields are used.
    let mut found = Discovered { resources, channel: Channel::Standard, crds: BTreeMap::new() };
    let mut forbidden = Vec::new();
    for (kind, response) in responses {
        match response {
            Ok(Some(crd)) => {
                found.crds.insert(kind, release_of(crd.annotations()).into());
                if kind == Kind::Gateway {
                    found.channel = channel_of(crd.annotations());
                }
            }
            Ok(None) => {}
            Err(kube::Error::Api(status)) if status.code == 403 => forbidden.push(kind),
            Err(error) => return Err(error),
        }
    }
    Ok((found, forbidden))
}

/// Returns the Gateway API channel that a CRD names. Releases before v1.7 do not have all the fields that we write.
fn channel_of(annotations: &BTreeMap<String, String>) -> Channel {
    let is_recent = minor_version(release_of(annotations)).is_some_and(|minor| minor >= 7);
    if value(annotations, "channel") == "experimental" && is_recent {
        Channel::Experimental
    } else {
        Channel::Standard
    }
}

/// Returns the Gateway API release that a CRD names, or an empty string.
fn release_of(annotations: &BTreeMap<String, String>) -> &str {
    value(annotations, "bundle-version")
}

fn value<'a>(annotations: &'a BTreeMap<String, String>, name: &str) -> &'a str {
    annotations.get(&format!("{GROUP}/{name}")).map_or("", String::as_str)
}

/// Returns the resource of a kind if this group and version serve it. `known` caches the plurals of each group and version.
async fn find(
    client: &Client,
    known: &mut BTreeMap<String, BTreeMap<String, String>>,
    group: &str,
    version: &str,
    kind: &str,
) -> kube::Result<Option<ApiResource>> {
    let api_version = if group.is_empty() { version.into() } else { format!("{group}/{version}") };
    if !known.contains_key(&api_version) {
        known.insert(api_version.clone(), plurals(client, group, &api_version).await?);
    }
    let name = GroupVersionKind::gvk(group, version, kind);
    Ok(known[&api_version].get(kind).map(|plural| ApiResource::from_gvk_with_plural(&name, plural)))
}

/// Lists the plural of each kind of a group and version; empty where the version does not exist.
async fn plurals(client: &Client, group: &str, api_version: &str) -> kube::Result<BTreeMap<String, String>> {
    let listed = match group {
        "" => client.list_core_api_resources(api_version).await,
        _ => client.list_api_group_resources(api_version).await,
    };
    match listed {
        Ok(list) => {
            let resources = list.resources.into_iter().filter(|resource| !resource.name.contains('/'));
            Ok(resources.map(|resource| (resource.kind, resource.name)).collect())
        }
        Err(kube::Error::Api(status)) if status.code == 404 => Ok(BTreeMap::new()),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn experimental_fields_need_the_experimental_channel_of_a_recent_release() {
        let channel = |version: &str, channel: &str| {
            let annotations = [("bundle-version", version), ("channel", channel)];
            channel_of(&annotations.map(|(name, value)| (format!("{GROUP}/{name}"), value.into())).into())
        };
        assert_eq!(channel("v1.7.0", "experimental"), Channel::Experimental);
        assert_eq!(channel("v1.12.1-rc.1", "experimental"), Channel::Experimental);
        assert_eq!(channel("v1.6.3", "experimental"), Channel::Standard);
        assert_eq!(channel("v1.7.0", "standard"), Channel::Standard);
        assert_eq!(channel_of(&BTreeMap::new()), Channel::Standard);
    }
}
