//! Objects of any kind, and many of them at once: some are written at a time, and what a busy API server refuses is tried again.

use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, DynamicObject, Patch, PatchParams, PostParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::Value;
use tokio::time::sleep;

use crate::cluster::{Cluster, Error};

/// How many objects are written concurrently.
pub const WRITERS: usize = 16;
/// How often a write is tried that the API server was too busy for.
const ATTEMPTS: u32 = 6;

impl Cluster {
    /// Creates objects, some at a time and in no order. Each of them names its namespace.
    pub async fn create_all(&self, objects: impl Iterator<Item = Value>) -> Result<(), Error> {
        let writes = stream::iter(objects).map(|object| self.create_one(object)).buffer_unordered(WRITERS);
        writes.try_for_each(|()| std::future::ready(Ok(()))).await
    }

    /// Creates an object. What only a busy API server can cause is tried again.
    pub async fn create_one(&self, object: Value) -> Result<(), Error> {
        let (api, object) = self.with_api(object)?;
        let mut attempt = 1;
        loop {
            match api.create(&PostParams::default(), &object).await {
                // An attempt that seemed to fail had succeeded.
                Err(kube::Error::Api(status)) if attempt > 1 && status.is_already_exists() => return Ok(()),
                Err(error) if attempt < ATTEMPTS && is_temporary(&error) => {
                    sleep(Duration::from_millis(100 << attempt)).await;
                    attempt += 1;
                }
                Err(error) => {
                    return Err(format!("{}/{}: {error}", api.resource_url(), object.name_any()).into());
                }
                Ok(_) => return Ok(()),
            }
        }
    }

    /// Gives these fields to an object that exists. Lists are replaced.
    pub async fn change_one(&self, object: Value) -> Result<(), Error> {
        let (api, object) = self.with_api(object)?;
        api.patch(&object.name_any(), &PatchParams::default(), &Patch::Merge(&object)).await?;
        Ok(())
    }

    /// Deletes the object of this kind, namespace and name.
    pub async fn delete_one(&self, object: Value) -> Result<(), Error> {
        let (api, object) = self.with_api(object)?;
        api.delete(&object.name_any(), &DeleteParams::default()).await?;
        Ok(())
    }

    /// Returns an object with the API for its kind and namespace.
    fn with_api(&self, object: Value) -> Result<(Api<DynamicObject>, DynamicObject), Error> {
        let object: DynamicObject = serde_json::from_value(object)?;
        let kind = GroupVersionKind::try_from(object.types.as_ref().ok_or("an object has no kind")?)?;
        let api = self.api(&ApiResource::from_gvk(&kind), object.metadata.namespace.as_deref());
        Ok((api, object))
    }
}

/// Returns whether another attempt may succeed: the API server was busy or could not be reached.
fn is_temporary(error: &kube::Error) -> bool {
    match error {
        kube::Error::Api(status) => status.code == 429 || status.code >= 500,
        kube::Error::HyperError(_) | kube::Error::Service(_) => true,
        _ => false,
    }
}
