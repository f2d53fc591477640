//! Reads objects of kinds that are not translated, such as Ingresses and the policies of other implementations.

use postern_config::ObjectKey;
use serde::de::DeserializeOwned;

use super::object::{finding, label};
use super::tree::{Content, Node};
use super::{DEFAULT_NAMESPACE, ManifestError, Origin, Text, ingress};
use crate::kinds::{self, Foreign, Kind};

/// The API group of Envoy Gateway.
pub const ENVOY_GATEWAY: &str = "gateway.envoyproxy.io";
/// The fields of a `spec` by which policies name their targets.
pub const TARGET_FIELDS: [&str; 3] = ["targetRef", "targetRefs", "targetSelectors"];
/// The API groups with objects that configure a gateway without naming it in one of the [`TARGET_FIELDS`].
const GROUPS: [&str; 4] = [ENVOY_GATEWAY, "cilium.io", "configuration.konghq.com", "security.istio.io"];

/// Returns an object as a [`Foreign`] if it may configure another implementation. Its namespace defaults to `namespace`.
pub(super) fn keep(node: &Node, origin: &Origin, namespace: &str) -> Option<Foreign> {
    let (group, _) = node.text("apiVersion")?.split_once('/')?;
    let has_targets = node.field("spec").is_some_and(|spec| TARGET_FIELDS.iter().any(|it| spec.has(it)));
    let is_of_istio = matches!(node.text("kind"), Some("EnvoyFilter" | "WasmPlugin"));
    if !(has_targets || is_of_istio || GROUPS.contains(&group))
        || Kind::all().any(|kind| kind.group() == group)
    {
        return None;
    }
    whole(node, group, origin, namespace)
}

/// Returns a Deployment or DaemonSet as a `Foreign` if its containers mention nginx, for example in an image or a command.
pub(super) fn keep_nginx(node: &Node, origin: &Origin, namespace: &str) -> Option<Foreign> {
    node.text("kind").filter(|kind| ["DaemonSet", "Deployment"].contains(kind))?;
    let containers = ["spec", "template", "spec", "containers"]
        .into_iter()
        .try_fold(node, |node, name| node.field(name))?;
    containers.to_value().to_string().contains("nginx").then(|| whole(node, "apps", origin, namespace))?
}

fn whole(node: &Node, group: &str, origin: &Origin, namespace: &str) -> Option<Foreign> {
    let metadata = |field| node.field("metadata")?.text(field).filter(|text| !text.is_empty());
    Some(Foreign {
        group: group.into(),
        kind: node.text("kind")?.into(),
        key: ObjectKey::new(
            metadata("namespace").unwrap_or(namespace),
            metadata("name").unwrap_or("unnamed"),
        ),
        origin: Some(origin.clone()),
        value: node.to_value(),
        flaw: node.flaws().into_iter().next().map(|flaw| format!("{}: {}", flaw.path, flaw.message)),
    })
}

/// Returns the objects of a kind that [`super::load`] ignores, and an error for each one that does not fit the type `T`. Texts
/// that are not valid YAML are left out, since `load` reports them.
pub fn read_kind<T: DeserializeOwned>(
    sources: &[impl Text],
    api_version: &str,
    kind: &str,
) -> (Vec<T>, Vec<ManifestError>) {
    let (mut objects, mut errors) = (Vec::new(), Vec::new());
    for text in sources.iter().filter(|text| text.placement().treatment.is_loaded()) {
        let source = text.source();
        for mut node in super::objects(source, text.placement()).flatten() {
            let is_ingress = kind == Kind::Ingress && ingress::is_ingress(&node);
            if !is_ingress && (node.text("apiVersion"), node.text("kind")) != (Some(api_version), Some(kind))
            {
                continue;
            }
            if let Some(metadata) = node.field_mut("metadata")
                && !metadata.has("namespace")
            {
                metadata.set("namespace", Content::Text(DEFAULT_NAMESPACE.into()));
            }
            let error = |finding| ManifestError::new(&source.name, label(&node), finding);
            if let Some(flaw) = node.flaws().into_iter().next() {
                errors.push(error(flaw));
                continue;
            }
            let findings = if is_ingress { ingress::check(&node) } else { Vec::new() };
            if !findings.is_empty() {
                errors.extend(findings.into_iter().map(error));
                continue;
            }
            match kinds::parse(&node.to_value()) {
                Ok(object) => objects.push(object),
                Err(wrong) => errors.push(error(finding(&node, &wrong.path, wrong.message, ""))),
            }
        }
    }
    (objects, errors)
}
