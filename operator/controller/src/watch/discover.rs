//! Discovers which of the kinds that we read the cluster serves, in which version, and with which fields.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::try_join_all;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::core::discovery::ApiResource;
use kube::{Api, Client, ResourceExt};
use postern_translate::api::{CERTIFICATES_GROUP, GROUP, GatewaySpec, Kind, OWN_GROUP, X_GROUP};
use postern_translate::kinds::{KINDS, KindInfo};
use postern_translate::minor_version;
use postern_translate::snapshot::Channel;
use tokio::sync::mpsc;

use crate::telemetry::Telemetry;
use crate::watch::{MANAGED_KINDS, ManagedKind, WatchTarget};

/// What the cluster serves of all that we read.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Discovered {
    /// The resource of everything that is to be watched.
    pub resources: BTreeMap<WatchTarget, ApiResource>,
    /// The channel of the Gateway API's CRDs.
    pub channel: Channel,
    /// The release that the CRD of each kind of the Gateway API is from. Those that may not be read are left out.
    pub crds: BTreeMap<&'static str, String>,
}

/// Interval between two discoveries: a kind that is installed or removed goes unnoticed no longer.
const POLL_INTERVAL: Duration = Duration::from_secs(20);
/// Pause after a failure.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Returns the kinds to look for. Those of Ingresses concern nobody who does not serve any.
fn kinds(has_ingresses: bool) -> impl Iterator<Item = &'static KindInfo> {
    KINDS.iter().filter(move |info| has_ingresses || !info.is_of_ingresses())
}

/// Polls the API server in the background, and sends each result that differs from the one before.
pub fn start(client: Client, has_ingresses: bool, telemetry: Telemetry) -> mpsc::Receiver<Discovered> {
    let (sender, receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        let mut last = None;
        let mut missing = BTreeSet::new();
        loop {
            let pause = match discover(&client, has_ingresses).await {
                Ok(found) => {
                    telemetry.api_available.set(1);
                    if last.as_ref() != Some(&found) {
                        log_missing_kinds(kinds(has_ingresses), &found, &mut missing);
                        last = Some(found.clone());
                        if sender.send(found).await.is_err() {
                            return;
                        }
                    }
                    POLL_INTERVAL
                }
                // Watches go on: an API server that is down has not lost its kinds.
                Err(error) => {
                    // One warning for each outage.
                    if telemetry.api_available.set(0) == 1 || last.is_none() {
                        tracing::warn!(%error, "cannot discover the kinds of the cluster, will retry");
                    } else {
                        tracing::debug!(%error, "cannot discover the kinds of the cluster, will retry");
                    }
                    RETRY_INTERVAL
                }
            };
            tokio::time::sleep(pause).await;
        }
    });
    receiver
}

/// Logs each kind once when it is missing, and again when it has been installed.
fn log_missing_kinds(
    kinds: impl Iterator<Item = &'static KindInfo>,
    found: &Discovered,
    missing: &mut BTreeSet<&'static str>,
) {
    for info in kinds {
        if found.resources.contains_key(&WatchTarget { kind: info.kind, managed: false }) {
            if missing.remove(info.kind) {
                tracing::info!(
                    kind = info.kind,
                    group = info.group,
                    "kind has been installed and is watched"
                );
            }
        } else if missing.insert(info.kind) {
            // Objects that refer to one of these say so in their status.
            let source = match info.group {
                OWN_GROUP => Some("the chart postern-crds brings it"),
                X_GROUP => Some("the experimental channel of the Gateway API has it"),
                CERTIFICATES_GROUP => Some("Kubernetes serves it by default from version 1.37 on"),
                _ => None,
            };
            if let Some(source) = source {
                tracing::info!(kind = info.kind, "kind is not installed: {source}");
                continue;
            }
            tracing::warn!(
                kind = info.kind,
                group = info.group,
                "kind is not installed and is not watched: install the Gateway API CRDs to use it"
            );
        }
    }
}

/// Finds what the cluster serves, with Ingresses or without. Fails if the API server does not answer.
pub async fn discover(client: &Client, has_ingresses: bool) -> kube::Result<Discovered> {
    let mut found = BTreeMap::new();
    let mut plurals = BTreeMap::new();
    for info in kinds(has_ingresses) {
        for version in info.versions {
            if let Some(resource) = find(client, &mut plurals, info.group, version, info.kind).await? {
                found.insert(WatchTarget { kind: info.kind, managed: false }, resource);
                break;
            }
        }
    }
    for ManagedKind { group, version, kind, .. } in MANAGED_KINDS {
        if let Some(resource) = find(client, &mut plurals, group, version, kind).await? {
            found.insert(WatchTarget { kind, managed: true }, resource);
        }
    }
    let annotations = annotations(client, &found).await?;
    // Where it may not be read, nothing is done with experimental fields.
    let channel = annotations.get(GatewaySpec::KIND).map_or(Channel::Standard, channel_of);
    let crds = annotations.iter().map(|(kind, annotations)| (*kind, release_of(annotations).into()));
    let crds = crds.collect();
    Ok(Discovered { resources: found, channel, crds })
}

/// Returns the annotations of the Gateway API's CRDs, by kind. Those that may not be read are left out.
async fn annotations(
    client: &Client,
    found: &BTreeMap<WatchTarget, ApiResource>,
) -> kube::Result<BTreeMap<&'static str, BTreeMap<String, String>>> {
    let crds = &Api::<CustomResourceDefinition>::all(client.clone());
    let of_gateway_api = found.iter().filter(|(_, it)| [GROUP, X_GROUP].contains(&it.group.as_str()));
    let requests = of_gateway_api.map(|(target, resource)| async move {
        match crds.get_metadata_opt(&format!("{}.{}", resource.plural, resource.group)).await {
            Ok(crd) => Ok(crd.map(|crd| (target.kind, crd.annotations().clone()))),
            Err(kube::Error::Api(status)) if status.code == 403 => Ok(None),
            Err(error) => Err(error),
        }
    });
    let found = try_join_all(requests.collect::<Vec<_>>()).await?;
    Ok(found.into_iter().flatten().collect())
}

/// Returns the channel that a CRD names. Releases before v1.7 do not have all the fields that we write.
fn channel_of(annotations: &BTreeMap<String, String>) -> Channel {
    let is_recent = minor_version(release_of(annotations)).is_some_and(|minor| minor >= 7);
    if value(annotations, "channel") == "experimental" && is_recent {
        Channel::Experimental
    } else {
        Channel::Standard
    }
}

/// Returns the release that a CRD names, or nothing.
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
    Ok(known[&api_version].get(kind).map(|plural| ApiResource {
        group: group.into(),
        version: version.into(),
        api_version,
        kind: kind.into(),
        plural: plural.clone(),
    }))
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
