//! Reads objects of a kind that is not translated, such as Ingresses.

use serde::de::DeserializeOwned;

use super::object::label;
use super::tree::{Content, Node, Position};
use super::{DEFAULT_NAMESPACE, ManifestError, Source, list_items, yaml};
use crate::kinds;

/// Returns the objects of a kind that [`super::load`] ignores, and an error for each that is not of the kind's shape. Texts that are
/// no YAML are left out, since `load` reports them.
pub fn read_kind<T: DeserializeOwned>(
    sources: &[Source],
    api_version: &str,
    kind: &str,
) -> (Vec<T>, Vec<ManifestError>) {
    let (mut objects, mut errors) = (Vec::new(), Vec::new());
    for source in sources {
        let mut nodes = Vec::new();
        yaml::documents(&source.text).flatten().for_each(|document| collect(document, &mut nodes));
        nodes.retain(|node| (node.text("apiVersion"), node.text("kind")) == (Some(api_version), Some(kind)));
        for node in nodes {
            let error = |at: Position, path: String, message: String| ManifestError {
                source: source.name.clone(),
                line: at.line,
                column: at.column,
                object: label(&node),
                path,
                message,
                hint: None,
            };
            if let Some(flaw) = node.flaws().into_iter().next() {
                errors.push(error(flaw.at, flaw.path, flaw.message));
                continue;
            }
            match kinds::parse(&node.to_value()) {
                Ok(object) => objects.push(object),
                Err(wrong) => errors.push(error(node.nearest(&wrong.path).at, wrong.path, wrong.message)),
            }
        }
    }
    (objects, errors)
}

/// Collects the objects of a document, with the namespace that `kubectl apply` gives them.
fn collect(document: Node, found: &mut Vec<Node>) {
    let Node { at, content } = document;
    if let Content::List(items) = content {
        return items.into_iter().for_each(|item| collect(item, found));
    }
    let mut node = Node::new(at, content);
    if let Some(items) = list_items(&mut node) {
        return items.into_iter().for_each(|item| collect(item, found));
    }
    if let Some(metadata) = node.field_mut("metadata")
        && !metadata.has("namespace")
    {
        metadata.set("namespace", Content::Text(DEFAULT_NAMESPACE.into()));
    }
    found.push(node);
}
