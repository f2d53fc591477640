//! Checks what discovery leaves out. An API server that is starting answers 404 for kinds that it has, so discovery alone proves
//! only that a kind exists, never that it is gone.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::api::{DynamicObject, ListParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use kube::{Api, Client};
use postern_translate::kinds::Kind;
use tokio::sync::Notify;

use super::source::Listed;
use super::{MANAGED_KINDS, ManagedKind, WatchTarget};

/// The API resource of each kind that is to be watched.
pub type Resources = BTreeMap<WatchTarget, ApiResource>;

/// What is known of a kind that discovery has left out.
enum Presence {
    Served(ApiResource),
    Gone,
    /// The API server does not let us ask, or its response does not say whether the kind exists.
    Unknown,
}

/// Adds to `found` the kinds that exist although API discovery has left them out. `known` has the kinds that are watched already,
/// if the operator has started. Returns the kinds whose absence cannot be confirmed. Those that are in `known` are added to
/// `found` too.
///
/// Fails if the API server gives no clear response.
pub async fn complete(
    client: &Client,
    kinds: Vec<Kind>,
    found: &mut Resources,
    known: Option<&Resources>,
) -> kube::Result<Vec<Kind>> {
    // Every supported version of Kubernetes has the kinds that workloads consist of.
    for ManagedKind { group, version, kind, .. } in MANAGED_KINDS {
        let built_in = || ApiResource::from_gvk(&GroupVersionKind::gvk(group, version, kind));
        found.entry(WatchTarget::Managed(kind)).or_insert_with(built_in);
    }
    let mut unconfirmed = Vec::new();
    for kind in kinds {
        let target = WatchTarget::Input(kind);
        if found.contains_key(&target) {
            continue;
        }
        let before = known.and_then(|known| known.get(&target));
        let presence = match known {
            _ if kind.has_crd() => by_crd(client, kind, before.is_some()).await?,
            _ if !kind.is_optional() => Presence::Served(resource(kind, kind.versions()[0])),
            None => by_list(client, kind).await?,
            Some(_) => Presence::Unknown,
        };
        match presence {
            Presence::Served(resource) => _ = found.insert(target, resource),
            Presence::Gone => {}
            Presence::Unknown => {
                unconfirmed.push(kind);
                found.extend(before.map(|resource| (target, resource.clone())));
            }
        }
    }
    Ok(unconfirmed)
}

/// Stands in for the watch of a protecting policy kind whose CRD is not installed, by checking that the CRD is still missing. If
/// a CRD, a policy and its route are applied in quick succession, the route must not take effect before the policy.
#[derive(Clone)]
pub struct MissingKind {
    pub client: Client,
    /// Makes discovery look for new kinds at once; `None` if discovery has already found this kind.
    pub discovery: Option<Arc<Notify>>,
}

impl MissingKind {
    /// Returns an empty list while the kind has no CRD, and `None` if it may have objects.
    pub async fn list(self, kind: Kind) -> Option<Listed> {
        if matches!(by_crd(&self.client, kind, false).await.ok()?, Presence::Served(_)) {
            self.discovery.inspect(|discovery| discovery.notify_one());
            return None;
        }
        Some(Listed::default())
    }
}

/// Asks for the CRD of a kind, which the API server reads from its storage.
async fn by_crd(client: &Client, kind: Kind, was_served: bool) -> kube::Result<Presence> {
    let name = format!("{}.{}", kind.plural(), kind.group());
    let crd = match Api::<CustomResourceDefinition>::all(client.clone()).get(&name).await {
        Ok(crd) => crd,
        Err(kube::Error::Api(status)) if status.code == 403 => return Ok(Presence::Unknown),
        Err(kube::Error::Api(status))
            if status.code == 404 && status.details.as_ref().is_some_and(|details| details.name == name) =>
        {
            return Ok(Presence::Gone);
        }
        Err(error) => return Err(error),
    };
    // A CRD counts as absent until it is `Established`: it can have no objects before, and with conflicting names it never will.
    let mut conditions = crd.status.iter().flat_map(|status| status.conditions.iter().flatten());
    let is_established = was_served || conditions.any(|it| it.type_ == "Established" && it.status == "True");
    let is_served = |version: &str| crd.spec.versions.iter().any(|it| it.served && it.name == version);
    let version = kind.versions().iter().find(|version| is_established && is_served(version));
    Ok(version.map_or(Presence::Gone, |version| Presence::Served(resource(kind, version))))
}

/// Tries to list a built-in kind that not every cluster serves, as it has no CRD to ask for.
async fn by_list(client: &Client, kind: Kind) -> kube::Result<Presence> {
    for version in kind.versions() {
        let resource = resource(kind, version);
        let api = Api::<DynamicObject>::all_with(client.clone(), &resource);
        match api.list_metadata(&ListParams::default().limit(1)).await {
            Ok(_) => return Ok(Presence::Served(resource)),
            Err(kube::Error::Api(status)) if status.code == 404 => {}
            Err(kube::Error::Api(_)) => return Ok(Presence::Unknown),
            Err(error) => return Err(error),
        }
    }
    Ok(Presence::Gone)
}

fn resource(kind: Kind, version: &str) -> ApiResource {
    ApiResource::from_gvk_with_plural(
        &GroupVersionKind::gvk(kind.group(), version, kind.as_str()),
        &kind.plural(),
    )
}
