//! Discovers which policy kinds of other Gateway API implementations the cluster has.

use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use kube::{Api, Client};
use postern_convert::foreign::kinds::WATCHED;

use crate::watch::WatchTarget;
use crate::watch::confirm::Resources;

/// Returns other implementations' policy kinds. A `known` one stays until its CRD is gone: a starting API server lists too few.
///
/// Fails if the API server gives no clear response.
pub async fn find(client: &Client, known: Option<&Resources>) -> kube::Result<Resources> {
    let mut found = Resources::new();
    let groups = or_nothing(client.list_api_groups().await)?.groups;
    for group in groups.iter().filter(|group| WATCHED.iter().any(|it| it.group() == group.name)) {
        // A group can have other kinds in each version. The preferred version comes first.
        for version in &group.versions {
            let resources =
                or_nothing(client.list_api_group_resources(&version.group_version).await)?.resources;
            let of_group = WATCHED.iter().filter(|it| it.group() == group.name);
            for kind in of_group.filter(|kind| resources.iter().any(|it| it.name == kind.plural())) {
                let name = GroupVersionKind::gvk(&group.name, &version.version, kind.kind);
                let resource = ApiResource::from_gvk_with_plural(&name, kind.plural());
                found.entry(WatchTarget::Foreign(kind)).or_insert(resource);
            }
        }
    }
    for (target, resource) in known.into_iter().flatten() {
        if let WatchTarget::Foreign(kind) = target
            && !found.contains_key(target)
            && !is_removed(client, kind.crd).await
        {
            found.insert(*target, resource.clone());
        }
    }
    Ok(found)
}

fn or_nothing<T: Default>(listed: kube::Result<T>) -> kube::Result<T> {
    match listed {
        Err(kube::Error::Api(status)) if [403, 404].contains(&status.code) => Ok(T::default()),
        listed => listed,
    }
}

/// Returns whether the API server confirms that a CRD does not exist.
async fn is_removed(client: &Client, crd: &str) -> bool {
    match Api::<CustomResourceDefinition>::all(client.clone()).get_metadata(crd).await {
        Err(kube::Error::Api(status)) => {
            status.code == 404 && status.details.as_ref().is_some_and(|details| details.name == crd)
        }
        _ => false,
    }
}
