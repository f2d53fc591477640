//! Lists the objects of a kind, as far as they may be read.

use kube::Client;
use kube::api::{Api, DynamicObject, ListParams};
use kube::core::discovery::ApiResource;
use postern_translate::kinds::Scope;

use super::is_forbidden;

/// Objects in a page of a list.
const PAGE: u32 = 500;

/// How much of a kind may be read.
#[derive(Clone)]
pub enum Limit {
    /// The objects of one namespace.
    Namespace(String),
    /// Nothing.
    Nothing,
    /// Nothing, since the API server fails to list them, with its reason. It goes on with all others.
    Failing(String),
}

impl Limit {
    /// Says what is missing of a kind, and what follows from that.
    pub fn message(&self, kind: &str, consequence: &str) -> String {
        match self {
            Self::Namespace(only) => {
                format!("you have permission to list {kind} objects only in namespace {only}: {consequence}")
            }
            Self::Nothing => format!("you lack permission to list {kind} objects: {consequence}"),
            Self::Failing(why) => {
                format!("the API server failed to list {kind} objects ({why}): {consequence}")
            }
        }
    }
}

/// Lists the objects of a kind: all, else those of one namespace, else none.
pub async fn list(
    client: &Client,
    scope: Scope,
    resource: &ApiResource,
    namespace: &str,
) -> kube::Result<(Vec<DynamicObject>, Option<Limit>)> {
    match pages(&Api::all_with(client.clone(), resource)).await {
        Err(error) if is_forbidden(&error) => {}
        Err(kube::Error::Api(status)) if status.code >= 500 => {
            return Ok((Vec::new(), Some(Limit::Failing(status.message))));
        }
        listed => return Ok((listed?, None)),
    }
    if scope == Scope::Cluster {
        return Ok((Vec::new(), Some(Limit::Nothing)));
    }
    match pages(&Api::namespaced_with(client.clone(), namespace, resource)).await {
        Err(error) if is_forbidden(&error) => Ok((Vec::new(), Some(Limit::Nothing))),
        listed => Ok((listed?, Some(Limit::Namespace(namespace.into())))),
    }
}

async fn pages(api: &Api<DynamicObject>) -> kube::Result<Vec<DynamicObject>> {
    let mut objects = Vec::new();
    let mut page = ListParams::default().limit(PAGE);
    loop {
        let list = api.list(&page).await?;
        objects.extend(list.items);
        match list.metadata.continue_.filter(|token| !token.is_empty()) {
            Some(token) => page = page.continue_token(&token),
            None => return Ok(objects),
        }
    }
}
