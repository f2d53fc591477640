//! The schema of `metadata`, with the rules for names and labels.

use std::sync::LazyLock;

use super::super::tree::Entry;
use super::pattern::{DNS_1035_LABEL, DNS_LABEL, DNS_SUBDOMAIN, LABEL_KEY, LABEL_VALUE, TRUST_BUNDLE_NAME};
use super::rules::{violated, violating_keys};
use super::{Node, RelativePath, Schema, Shape, Step, any, integer, list, map, object, optional, string};
use crate::kinds::Kind;

/// The fields of `metadata`, in alphabetical order.
pub(crate) static FIELD_NAMES: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let Shape::Object(fields) = metadata(any()).shape else { return Vec::new() };
    let mut names = Vec::from_iter(fields.iter().map(|field| field.name));
    names.sort_unstable();
    names
});

/// Returns the schema of `metadata` for a kind.
pub(crate) fn metadata_of(kind: Kind) -> &'static Schema {
    static SERVICE: LazyLock<Schema> =
        LazyLock::new(|| metadata(string().min(1).max(63).pattern(&DNS_1035_LABEL)));
    static NAMESPACE: LazyLock<Schema> =
        LazyLock::new(|| metadata(string().min(1).max(63).pattern(&DNS_LABEL)));
    static CLUSTER_TRUST_BUNDLE: LazyLock<Schema> =
        LazyLock::new(|| metadata(string().min(1).pattern(&TRUST_BUNDLE_NAME)));
    static OTHER: LazyLock<Schema> =
        LazyLock::new(|| metadata(string().min(1).max(253).pattern(&DNS_SUBDOMAIN)));
    match kind {
        Kind::Service => &SERVICE,
        Kind::Namespace => &NAMESPACE,
        Kind::ClusterTrustBundle => &CLUSTER_TRUST_BUNDLE,
        _ => &OTHER,
    }
}

fn metadata(name: Schema) -> Schema {
    object([
        optional("name", name),
        optional("generateName", string()),
        optional("namespace", string().min(1).max(63).pattern(&DNS_LABEL)),
        optional("labels", labels()),
        optional("annotations", annotations()),
        optional("creationTimestamp", string()),
        optional("deletionTimestamp", string()),
        optional("deletionGracePeriodSeconds", integer()),
        optional("finalizers", list(string())),
        optional("generation", integer()),
        optional("managedFields", list(any())),
        optional("ownerReferences", list(any())),
        optional("resourceVersion", string()),
        optional("selfLink", string()),
        optional("uid", string()),
    ])
    .rule("is required", |metadata| name_is_missing(metadata, false))
    .rule("generateName has no effect: only the API server generates names", |metadata| {
        name_is_missing(metadata, true)
    })
    .hint("set metadata.name")
}

fn name_is_missing(metadata: &Node, generated: bool) -> Vec<RelativePath> {
    let missing = !metadata.has("name") && metadata.has("generateName") == generated;
    let field = if generated { "generateName" } else { "name" };
    violated(missing).into_iter().map(|_| vec![Step::Field(field)]).collect()
}

fn labels() -> Schema {
    map(string().max(63).pattern(&LABEL_VALUE))
        .rule("is not a valid label key", malformed_keys)
        .hint(QUALIFIED_NAME)
}

/// Returns the labels whose keys are not valid.
pub(super) fn malformed_keys(labels: &Node) -> Vec<RelativePath> {
    violating_keys(labels, |key| !is_qualified_name(key))
}

fn annotations() -> Schema {
    const MAX: usize = 256 << 10;
    map(string())
        .rule("is not a valid annotation key", |annotations| {
            violating_keys(annotations, |key| !is_qualified_name(&key.to_lowercase()))
        })
        .hint(QUALIFIED_NAME)
        .rule("must have at most 262144 bytes in total", |annotations| {
            let size = |entry: &Entry| entry.key.len() + entry.value.as_text().map_or(0, str::len);
            violated(annotations.entries().iter().map(size).sum::<usize>() > MAX)
        })
}

const QUALIFIED_NAME: &str =
    "must be at most 63 letters, digits, '-', '_' and '.', with an optional domain and '/' in front";

fn is_qualified_name(key: &str) -> bool {
    LABEL_KEY.is_match(key) && key.rsplit_once('/').is_none_or(|(domain, _)| domain.len() <= 253)
}
