//! Tells broken manifests of our kinds apart from other files, and finds routes that only other tools can render.

use super::foreign::ENVOY_GATEWAY;
use super::tree::{Content, Node};
use crate::kinds::Kind;
use crate::types::{GROUP, OWN_GROUP, X_GROUP};

/// The API groups whose objects decide what a Gateway does.
pub(super) const API_GROUPS: [&str; 3] = [GROUP, X_GROUP, OWN_GROUP];

/// Returns whether the kind is one of the Gateway API or of our own, or Ingress.
pub(super) fn is_routing_kind(kind: &str) -> bool {
    Kind::find_ignoring_case(kind)
        .is_some_and(|kind| API_GROUPS.contains(&kind.group()) || kind.is_of_ingresses())
}

fn is_known_kind(kind: &str) -> bool {
    Kind::find_ignoring_case(kind).is_some()
}

fn is_api_version(text: &str) -> bool {
    text.split_once('/').is_some_and(|(group, _)| API_GROUPS.contains(&group))
}

/// Returns the first word of the value of a field, given the text that follows its name.
fn value(after_name: &str) -> &str {
    let text = after_name.trim_start_matches(['"', '\'', ':', ' ', '\t']);
    text.split(|c: char| !c.is_ascii_alphanumeric() && !"./-".contains(c)).next().unwrap_or_default()
}

/// Returns whether a text, valid or not, has a kind that Postern reads at the top level of a document. Such a file may have no
/// skipped documents, since one that looks like no manifest could be the rest of an object after a stray `---`.
pub(super) fn declares_known_kind(text: &str) -> bool {
    text.lines().any(|line| {
        line.strip_prefix("kind:").is_some_and(|rest| is_known_kind(value(rest)))
            || line.strip_prefix("apiVersion:").is_some_and(|rest| is_api_version(value(rest)))
    })
}

/// Returns whether a text, valid or not, names Ingress or a Gateway API or Postern kind at any depth, outside of comments.
pub(super) fn names_routing_kind(text: &str) -> bool {
    text.lines().filter(|line| !line.trim_start().starts_with('#')).any(|line| {
        line.split("kind").skip(1).any(|rest| is_routing_kind(value(rest)))
            || line.split("apiVersion").skip(1).any(|rest| is_api_version(value(rest)))
    })
}

/// Returns whether a text has an `apiVersion`, and a line for one of our kinds that may have a wrong indentation or punctuation.
pub(super) fn has_kind_line(text: &str) -> bool {
    let mut kinds = text.lines().filter_map(|line| line.trim_start().strip_prefix("kind"));
    text.lines().any(|line| line.starts_with("apiVersion:"))
        && kinds.any(|rest| is_known_kind(value(rest.trim_start_matches(|c: char| !c.is_alphanumeric()))))
}

/// Returns whether a text, valid or not, has an object of Envoy Gateway, or a policy of any vendor for Gateways or routes.
pub(super) fn declares_foreign_kind(text: &str) -> bool {
    let versions = || text.lines().filter_map(|line| line.strip_prefix("apiVersion:"));
    let has_targets = || text.contains("targetRef") || text.contains("targetSelectors");
    versions().any(|rest| value(rest).starts_with(ENVOY_GATEWAY))
        || has_targets() && versions().next().is_some() && names_routing_kind(text)
}

/// Estimates the number of keys and values in a text's routes without parsing it. Stops counting soon after `enough`.
pub(super) fn values_of_routes(text: &str, enough: usize) -> usize {
    if !text.contains("Route") {
        return 0;
    }
    let mut values = 0;
    for document in text.split("\n---") {
        let kind = document.split_once("\nkind:").map(|(_, rest)| value(rest));
        if kind.is_some_and(|kind| kind.ends_with("Route") && is_routing_kind(kind)) {
            values += 2 * document.lines().filter(|line| line.contains(':') && !line.contains('#')).count();
        }
        if values > enough {
            break;
        }
    }
    values
}

/// Returns whether a document without `kind` or `apiVersion` was meant to be one of our objects. The two keys may be misspelled.
pub(super) fn resembles_known_kind(node: &Node) -> bool {
    let has_type = node.entries().iter().any(|entry| {
        let is_kind = entry.key.eq_ignore_ascii_case("kind") || node.has("metadata");
        entry.value.as_text().is_some_and(|text| is_api_version(text) || is_kind && is_known_kind(text))
    });
    let fields = ["parentRefs", "gatewayClassName", "targetRefs"];
    has_type || node.field("spec").is_some_and(|spec| fields.iter().any(|field| spec.has(field)))
}

/// Returns whether a document that Postern does not load has Helm values that configure a route. The document is either a values
/// file, or an object that embeds values, such as a HelmRelease.
pub(super) fn has_routes_in_values(node: &Node) -> bool {
    const HOLDERS: [&str; 6] =
        ["Application", "ApplicationSet", "HelmChart", "HelmChartConfig", "HelmRelease", "Kustomization"];
    let is_holder = node.text("kind").is_none_or(|kind| HOLDERS.contains(&kind)) || !node.has("apiVersion");
    // Patches are reported separately.
    let rest = node.entries().iter().filter(|entry| !entry.key.starts_with("patches"));
    is_holder && rest.into_iter().any(|entry| is_route(&entry.key, &entry.value))
}

fn is_route(key: &str, value: &Node) -> bool {
    let is_disabled = value.field("enabled").is_some_and(|it| matches!(it.content, Content::Bool(false)));
    match &value.content {
        Content::Map(_) if is_disabled => false,
        Content::List(items) if key == "parentRefs" => !items.is_empty(),
        Content::Map(_) if key.eq_ignore_ascii_case("httpRoute") && value.has("enabled") => true,
        Content::Map(entries) => entries.iter().any(|entry| is_route(&entry.key, &entry.value)),
        Content::List(items) => items.iter().any(|item| is_route("", item)),
        Content::Text(text) => key.starts_with("values") && text.contains("parentRefs:"),
        _ => false,
    }
}

/// Returns whether a kustomization, of Kustomize or of Flux, has a patch for Ingress or a kind of the Gateway API or of Postern.
pub(super) fn patches_routing_kind(node: &Node) -> bool {
    if node.text("kind").is_some_and(|kind| !["Component", "Kustomization"].contains(&kind)) {
        return false;
    }
    let settings = node.field("spec").unwrap_or(node);
    let mut patches = ["patches", "patchesJson6902"].into_iter().flat_map(|field| settings.items(field));
    patches.any(|patch| match patch.field("target").and_then(|target| target.text("kind")) {
        Some(kind) => is_routing_kind(kind),
        None => patch.text("patch").is_some_and(|it| declares_known_kind(it) && names_routing_kind(it)),
    })
}
