//! What one watch reads, for listing the same objects and for restarting it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use kube::Client;
use kube::api::{ApiResource, DynamicObject, ListMeta, ListParams};
use kube::core::{Request, Resource};
use postern_config::ObjectKey;
use postern_translate::kinds::Kind;
use serde::Deserialize;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::references::Collection;

/// How long a watch waits for [`Source::newest_version`] before it is resumed.
const VERSION_WAIT: Duration = Duration::from_secs(2);

/// The kind, namespace and selector that one watch reads.
pub struct Source {
    pub(super) client: Client,
    pub(super) resource: ApiResource,
    /// The watched namespace; `None` for the whole cluster.
    pub(super) namespace: Option<String>,
    pub(super) field_selector: Option<String>,
    /// Whether the last request of the watch has failed.
    pub(super) is_failing: AtomicBool,
    pub(super) restart: Notify,
}

/// The resource versions of the objects of one kind in one namespace.
#[derive(Default)]
pub struct Versions {
    /// The resource version of each object.
    pub by_name: BTreeMap<String, u64>,
    /// The resource version of the collection as a whole.
    pub newest: u64,
}

/// The result of a list.
#[derive(Default)]
pub struct Listed {
    collections: BTreeMap<Collection, BTreeMap<String, u64>>,
    version: u64,
}

/// A page with only the fields that the API server itself validates, so that no object can keep it from being decoded.
#[derive(Deserialize)]
struct Page {
    metadata: ListMeta,
    items: Option<Vec<Item>>,
}

#[derive(Deserialize)]
struct Item {
    metadata: Identity,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Identity {
    name: String,
    namespace: String,
    resource_version: Option<String>,
}

/// Returns a resource version as a number; 0 if it is none.
pub fn version_number(version: Option<&str>) -> u64 {
    version.and_then(|version| version.parse().ok()).unwrap_or(0)
}

impl Listed {
    /// Returns the listed resource versions of the wanted objects in one collection.
    pub fn part(&self, collection: &Collection, is_wanted: impl Fn(&str) -> bool) -> Versions {
        let wanted =
            self.collections.get(collection).into_iter().flatten().filter(|(name, _)| is_wanted(name));
        let by_name = wanted.map(|(name, version)| (name.clone(), *version)).collect();
        Versions { by_name, newest: self.version }
    }
}

impl Source {
    /// Returns whether the watch covers a namespace, or the whole cluster if `namespace` is empty.
    pub fn covers(&self, namespace: &str) -> bool {
        // A tenant can write any text into a reference, and a list for it would fail for ever.
        let is_name = namespace.len() <= 63
            && namespace.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-'));
        is_name && self.namespace.as_ref().is_none_or(|watched| watched == namespace)
    }

    /// Asks the watch to begin again with a list.
    pub fn restart(&self) {
        self.restart.notify_waiters();
    }

    /// Lists the objects of some watches in a namespace, or in all if that is empty. With a `name`, the API server reads only
    /// that object. The result includes every write that had completed before the request.
    pub async fn list(
        sources: Vec<Arc<Self>>,
        Collection { kind, namespace }: Collection,
        name: Option<String>,
    ) -> kube::Result<Listed> {
        let mut listed = Listed::default();
        for source in sources {
            source.add_to(&mut listed, kind, &namespace, name.as_deref()).await.inspect_err(|error| {
                tracing::debug!(kind = kind.as_str(), namespace, %error, "cannot confirm that a watch is current");
                // The watch would not notice the loss of the permission to list, since it is resumed without a list.
                if matches!(error, kube::Error::Api(status) if status.code == 403) {
                    source.restart();
                }
            })?;
        }
        Ok(listed)
    }

    /// Returns the resource version that the API server has reached; `None` if it does not say so in time.
    pub async fn newest_version(&self) -> Option<u64> {
        let params =
            ListParams { field_selector: self.field_selector.clone(), ..ListParams::default().limit(1) };
        let request = Request::new(DynamicObject::url_path(&self.resource, self.namespace.as_deref()));
        let page = self.client.request::<Page>(request.list_metadata(&params).ok()?);
        timeout(VERSION_WAIT, page).await.ok()?.ok()?.metadata.resource_version?.parse().ok()
    }

    async fn add_to(
        &self,
        listed: &mut Listed,
        kind: Kind,
        namespace: &str,
        name: Option<&str>,
    ) -> kube::Result<()> {
        // Only metadata is listed, but Secrets and ConfigMaps still get smaller pages: `kubectl apply` copies their data into an
        // annotation.
        let mut params = ListParams::default().limit(if kind.is_content() { 100 } else { 500 });
        let mut namespace = Some(namespace).filter(|namespace| !namespace.is_empty());
        // A tenant can write any text into a reference, and a list with a malformed selector would fail for ever.
        let name =
            name.filter(|name| name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-.".contains(&it)));
        let name = namespace.take_if(|_| kind == Kind::Namespace).or(name);
        let by_name = name.map(|name| format!("metadata.name={name}"));
        params.field_selector = by_name.or_else(|| self.field_selector.clone());
        let request = Request::new(DynamicObject::url_path(&self.resource, namespace));
        loop {
            let request = request.list_metadata(&params).map_err(kube::Error::BuildRequest)?;
            let page: Page = self.client.request(request).await?;
            for Item { metadata } in page.items.into_iter().flatten() {
                let name = (kind, ObjectKey::new(metadata.namespace, metadata.name));
                let version = version_number(metadata.resource_version.as_deref());
                listed
                    .collections
                    .entry(Collection::of(&name))
                    .or_default()
                    .insert(name.1.name.clone(), version);
            }
            listed.version = version_number(page.metadata.resource_version.as_deref());
            params.continue_token = page.metadata.continue_.filter(|token| !token.is_empty());
            if params.continue_token.is_none() {
                return Ok(());
            }
        }
    }
}
