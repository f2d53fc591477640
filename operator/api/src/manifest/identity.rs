//! Finds the kind of a document, and distinguishes a misspelled kind of ours from a kind of another API.

use super::content::API_GROUPS;
use super::object::finding;
use super::tree::{Content, Finding, Node};
use crate::kinds::Kind;
use crate::nearest::{closest, is_typo_of};
use crate::types::{INGRESS_GROUP, OWN_GROUP};

/// The kind that a document declares.
pub(super) enum Identity {
    Known(Kind),
    Ignored { api_version: String, kind: String },
}

/// Returns a document's kind. Fails if the kind or version is missing, or is probably a misspelling of one that Postern reads.
pub(super) fn identify(node: &Node, reads_ingresses: bool) -> Result<Identity, Finding> {
    let missing = |field: &str, hint: &str| finding(node, field, "is required", hint);
    if !matches!(node.content, Content::Map(_)) {
        return Err(finding(
            node,
            "",
            "is not a Kubernetes object",
            "an object has apiVersion, kind and metadata",
        ));
    }
    let api_version = node.text("apiVersion").filter(|text| !text.is_empty());
    let kind = node.text("kind").filter(|text| !text.is_empty());
    let kind = kind.ok_or_else(|| missing("kind", "for example kind: HTTPRoute"))?;
    let known = Kind::find_ignoring_case(kind);
    let api_version = api_version.ok_or_else(|| {
        let like = known.map_or_else(|| "v1".into(), Kind::newest_api_version);
        missing("apiVersion", &format!("for example apiVersion: {like}"))
    })?;
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    if (api_version, kind) == ("v1", "List") {
        return Err(finding(node, "items", "must be a list of objects", ""));
    }
    let ignored = || Ok(Identity::Ignored { api_version: api_version.into(), kind: kind.into() });
    let kinds = Kind::all().filter(|it| reads_ingresses || !it.is_of_ingresses());
    // Objects of unknown kinds are not validated. But a second `kind` key may begin an object that Postern reads and whose
    // leading `---` was forgotten, so that case is an error.
    if let [_, second, ..] = kind_fields(node)[..]
        && kind_fields(node).iter().any(|value| kinds.clone().any(|it| value.as_text() == Some(it.as_str())))
    {
        let hint = "put a line with `---` between two objects";
        return Err(Finding { at: second.at, ..finding(node, "kind", "duplicate key `kind`", hint) });
    }
    let exact = kinds.clone().find(|it| known == Some(*it) && may_mean_group(group, *it));
    let Some(meant) = exact.or_else(|| misspelled(kind, kinds.filter(|it| it.group() == group))) else {
        if group != OWN_GROUP {
            return ignored();
        }
        let own = Vec::from_iter(Kind::all().filter(|it| it.group() == group).map(Kind::as_str));
        let hint = format!("this version of Postern has {}", own.join(", "));
        return Err(finding(node, "kind", format!("no kind {kind} in {api_version}"), &hint));
    };
    if meant.group() != group {
        let message = format!("no kind {kind} in {api_version}");
        return Err(finding(
            node,
            "apiVersion",
            message,
            &format!("use apiVersion: {}", meant.newest_api_version()),
        ));
    }
    if kind != meant {
        let message = format!("no kind {kind} in {api_version}");
        return Err(finding(node, "kind", message, &format!("use kind: {meant}")));
    }
    if !meant.versions().contains(&version) {
        let supported = meant
            .versions()
            .iter()
            .map(|version| meant.api_version(version))
            .collect::<Vec<_>>()
            .join(" or ");
        let message = format!("version {api_version} of {kind} is not supported");
        return Err(finding(node, "apiVersion", message, &format!("use {supported}")));
    }
    Ok(Identity::Known(meant))
}

/// Returns the kind that an invalid document was meant to have; `None` if that cannot be determined.
pub(super) fn meant_kind(node: &Node) -> Option<Kind> {
    let [kind] = kind_fields(node)[..] else { return None };
    // A reference such as a `targetRef` has a `kind` too, and looks like an object if a stray `---` precedes it.
    let kind = kind.as_text().filter(|_| node.has("apiVersion") || node.has("metadata"))?;
    let exact = Kind::find_ignoring_case(kind);
    let group = node.text("apiVersion").and_then(|text| text.split('/').next());
    // An unknown kind in Postern's API group could be a policy that protects its targets, so it counts as one.
    let unknown_policy = || {
        let targets = node.field("spec").map_or(&[][..], |spec| spec.items("targetRefs"));
        let is_for_backends = targets.iter().any(|target| target.text("kind") == Some("Service"));
        Some(if is_for_backends { Kind::BackendTlsPolicy } else { Kind::AccessPolicy })
    };
    exact
        .or_else(|| misspelled(kind, Kind::all().filter(|it| Some(it.group()) == group)))
        .or_else(|| unknown_policy().filter(|_| group == Some(OWN_GROUP)))
}

fn kind_fields(node: &Node) -> Vec<&Node> {
    node.entries().iter().filter(|entry| entry.key == "kind").map(|entry| &entry.value).collect()
}

/// Returns whether a group is the kind's group or a likely mistake for it. Ignoring such an object would drop its protection.
fn may_mean_group(group: &str, kind: Kind) -> bool {
    let is_of_our_apis = || {
        let group = group.to_lowercase();
        group.contains("postern")
            || group.starts_with("gateway.") && group.ends_with("k8s.io")
            || group.starts_with("gateway.networking")
            || group == INGRESS_GROUP
    };
    group == kind.group()
        || group.is_empty()
        || kind.is_of_ingresses() && (group == "extensions" || is_typo_of(group, kind.group()))
        || API_GROUPS.contains(&kind.group()) && (is_typo_of(group, kind.group()) || is_of_our_apis())
}

/// Returns the Gateway API, Ingress or Postern kind of which an unknown kind is the plural or a misspelling.
fn misspelled(kind: &str, kinds: impl Iterator<Item = Kind>) -> Option<Kind> {
    // These are real kinds of the Gateway API that Postern does not read, and not misspellings.
    if ["BackendLBPolicy", "ReferencePolicy", "XListenerSet", "XMesh"].contains(&kind) {
        return None;
    }
    let routing = kinds.filter(|it| API_GROUPS.contains(&it.group()) || it.is_of_ingresses());
    let meant = Kind::find(closest(kind, routing.map(Kind::as_str))?)?;
    let lower = kind.to_lowercase();
    (strsim::osa_distance(&lower, &meant.as_str().to_lowercase()) <= 2 || lower == meant.plural())
        .then_some(meant)
}
