//! Reads the objects with which a cluster configures other implementations of the Gateway API.

use std::collections::BTreeMap;

use futures::{StreamExt, stream};
use kube::core::discovery::ApiResource;
use kube::{Client, ResourceExt};
use postern_config::ObjectKey;
use postern_translate::kinds::Scope;
use postern_translate::manifest::Foreign;
use serde_json::json;

use super::MAX_CONCURRENT;
use super::access::Connection;
use super::list::{list, summary};

/// The domains of the API groups that are searched, in addition to all groups with `gateway` in their name. Asking every group
/// would take hundreds of requests in a cluster with a cloud provider's CRDs.
const VENDORS: [&str; 12] = [
    "alb.networking.azure.io",
    "apisix.apache.org",
    "application-networking.k8s.aws",
    "cilium.io",
    "envoyproxy.io",
    "gloo.solo.io",
    "istio.io",
    "konghq.com",
    "kuadrant.io",
    "networking.gke.io",
    "nginx.org",
    "traefik.io",
];

/// The end of the warning that the user may not read the policies of other implementations.
pub const MAY_BE_OPEN: &str = "routes may be shown or served without the protection of such a policy";

/// The objects of other Gateway API implementations that were found in a cluster, and what could not be read.
#[derive(Default)]
pub struct Reading {
    /// The objects.
    pub objects: Vec<Foreign>,
    /// Sentences about the kinds and groups of which objects may be missing.
    pub unread: Vec<String>,
}

/// Reads the kinds that `is_wanted` accepts by group and kind. If the user may not list all namespaces, it reads `namespace`.
/// `consequence` says what follows from objects that cannot be read.
pub fn read(
    Connection { runtime, client, namespace: default, .. }: &Connection,
    namespace: Option<&str>,
    is_wanted: impl Fn(&str, &str) -> bool,
    consequence: &str,
) -> Reading {
    runtime.block_on(read_with(client, namespace.unwrap_or(default), is_wanted, consequence))
}

/// Does the work of [`read`], for callers that are already in the async runtime.
pub(super) async fn read_with(
    client: &Client,
    namespace: &str,
    is_wanted: impl Fn(&str, &str) -> bool,
    consequence: &str,
) -> Reading {
    let mut reading = Reading::default();
    let failure = |what: &str, error: &kube::Error| match error {
        kube::Error::Api(status) => {
            format!("cannot read {what} from the cluster ({}): {consequence}", status.message)
        }
        error => format!("cannot read {what} from the cluster ({error}): {consequence}"),
    };
    let (kinds, errors) = discover(client).await;
    reading.unread.extend(errors.iter().map(|(what, error)| failure(what, error)));
    let kinds = kinds.iter().filter(|(it, _)| is_wanted(&it.group, &it.kind));
    let lists = kinds
        .map(|(resource, scope)| async move { (resource, list(client, *scope, resource, namespace).await) });
    let lists: Vec<_> = stream::iter(lists).buffered(MAX_CONCURRENT).collect().await;
    let mut limits = Vec::new();
    for (ApiResource { group, kind, .. }, listed) in lists {
        let name = format!("{kind}.{group}");
        match listed {
            Ok((objects, limit)) => {
                limits.extend(limit.map(|limit| (name, limit)));
                reading.objects.extend(objects.iter().map(|object| Foreign {
                    group: group.clone(),
                    kind: kind.clone(),
                    key: ObjectKey::new(object.namespace().unwrap_or_default(), object.name_any()),
                    origin: None,
                    value: json!(object),
                    flaw: None,
                }));
            }
            Err(error) => reading.unread.push(failure(&name, &error)),
        }
    }
    reading.unread.extend(summary(limits.iter().map(|(name, limit)| (name.as_str(), limit)), consequence));
    reading
}

/// Returns the kinds of the vendors' groups, each in one version, and the requests that failed.
async fn discover(client: &Client) -> (Vec<(ApiResource, Scope)>, Vec<(String, kube::Error)>) {
    let groups = match client.list_api_groups().await {
        Ok(list) => list.groups,
        Err(error) => return (Vec::new(), vec![("the list of APIs".into(), error)]),
    };
    let is_searched = |name: &str| {
        VENDORS.iter().any(|domain| name.ends_with(domain))
            || name.contains("gateway") && !name.ends_with("k8s.io")
    };
    // Every version is asked, because each version of an API group can have different kinds.
    let versions = groups.iter().filter(|group| is_searched(&group.name)).flat_map(|group| {
        group.versions.iter().map(move |version| async move {
            (group, version, client.list_api_group_resources(&version.group_version).await)
        })
    });
    let versions: Vec<_> = stream::iter(versions).buffered(MAX_CONCURRENT).collect().await;
    let (mut kinds, mut errors) = (BTreeMap::new(), Vec::new());
    for (group, version, found) in versions {
        let resources = found.map(|list| list.resources).unwrap_or_else(|error| {
            errors.push((version.group_version.clone(), error));
            Vec::new()
        });
        for resource in resources.into_iter().filter(|it| it.verbs.iter().any(|verb| verb == "list")) {
            let scope = if resource.namespaced { Scope::Namespaced } else { Scope::Cluster };
            let found = ApiResource {
                group: group.name.clone(),
                version: version.version.clone(),
                api_version: version.group_version.clone(),
                kind: resource.kind.clone(),
                plural: resource.name,
            };
            kinds.entry((&group.name, resource.kind)).or_insert((found, scope));
        }
    }
    (kinds.into_values().collect(), errors)
}
