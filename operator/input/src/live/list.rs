//! Lists the objects of a kind, as far as they may be read.

use std::collections::BTreeMap;

use kube::Client;
use kube::api::{Api, DynamicObject, ListParams};
use kube::core::discovery::ApiResource;
use postern_translate::kinds::Scope;

use super::is_forbidden;

/// Objects in a page of a list.
const PAGE: u32 = 500;
/// The most kinds that a message names.
const MAX_NAMED: usize = 12;

/// The restriction under which a kind was listed, if not all of its objects could be read.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub enum Limit {
    /// Only the objects of this namespace may be read.
    Namespace(String),
    /// No object may be read.
    Nothing,
    /// The API server fails to list this kind, for this reason. The other kinds are still read.
    Failing(String),
}

/// Says in one sentence what may not be read of some kinds, and what follows from that. Returns `None` without any limit.
pub fn summary<'l>(
    limits: impl IntoIterator<Item = (&'l str, &'l Limit)>,
    consequence: &str,
) -> Option<String> {
    let mut kinds = BTreeMap::<_, Vec<_>>::new();
    limits.into_iter().for_each(|(kind, limit)| kinds.entry(limit).or_default().push(kind));
    let facts = kinds.iter().map(|(limit, kinds)| {
        let objects = match kinds.len() {
            ..=MAX_NAMED => format!("{} objects", kinds.join(", ")),
            count => format!("{count} kinds of objects"),
        };
        match limit {
            Limit::Namespace(only) => {
                format!("you have permission to list {objects} only in namespace {only}")
            }
            Limit::Nothing => format!("you lack permission to list {objects}"),
            Limit::Failing(why) => format!("the API server failed to list {objects} ({why})"),
        }
    });
    (!kinds.is_empty()).then(|| format!("{}: {consequence}", Vec::from_iter(facts).join(", and ")))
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
