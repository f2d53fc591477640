//! Reads one object: identifies its kind, validates it, sets defaults and parses it.

use postern_config::ObjectKey;

use super::content::API_GROUPS;
use super::defaults::set_defaults;
use super::schema::metadata::metadata_of;
use super::schema::{Finding, check};
use super::tree::{Content, Entry, Flaw, Node, push_key};
use super::{base64, generated, ingress, schema};
use crate::kinds::{AnyObject, KINDS, KindInfo, Scope};
use crate::nearest::closest;
use crate::types;

/// The result of reading an object.
pub(super) enum Validated {
    Valid(&'static KindInfo, AnyObject),
    Invalid {
        /// Such as `HTTPRoute shop/app`, as far as it is known.
        label: Option<String>,
        /// The kind and the name by which others would refer to it, if it has both.
        name: Option<(&'static str, ObjectKey)>,
        findings: Vec<Finding>,
        /// What could be read of it.
        node: Node,
    },
    /// An object of a kind that is not read.
    Ignored {
        api_version: String,
        kind: String,
    },
}

/// Reads an object, which is of `namespace` if it names none.
pub(super) fn read(mut node: Node, namespace: &str, reads_ingresses: bool) -> Validated {
    let (info, api_version) = match identify(&node, reads_ingresses) {
        Ok(Kind::Known(info)) => (info, node.text("apiVersion").unwrap_or_default().to_owned()),
        Ok(Kind::Ignored { api_version, kind }) => return Validated::Ignored { api_version, kind },
        Err(finding) => return invalid(node, namespace, vec![finding]),
    };
    if encrypted(&node, namespace).is_some() {
        let hint = "decrypt it first, as in `-f <(sops decrypt FILE)`";
        let finding = finding(&node, "", "is encrypted with SOPS, and cannot be served", hint);
        return invalid(node, namespace, vec![finding]);
    }
    let found = validate(&mut node, info, namespace);
    if !found.is_empty() {
        return invalid(node, namespace, found);
    }
    match typed(info, &node, &api_version) {
        Ok(mut object) => {
            set_defaults(&mut object);
            Validated::Valid(info, object)
        }
        Err(finding) => invalid(node, namespace, vec![finding]),
    }
}

/// Returns the kind and the name of a Secret or ConfigMap that SOPS has encrypted. Its ciphertext is public, and must not become a key.
pub(super) fn encrypted(node: &Node, namespace: &str) -> Option<(&'static str, ObjectKey)> {
    let has_data =
        node.text("apiVersion") == Some("v1") && matches!(node.text("kind"), Some("Secret" | "ConfigMap"));
    (has_data && generated::is_encrypted(node)).then(|| name(node, namespace))?
}

fn invalid(node: Node, namespace: &str, findings: Vec<Finding>) -> Validated {
    Validated::Invalid { label: label(&node), name: name(&node, namespace), findings, node }
}

/// Returns the kind and the name of an object whose version or spelling of the kind may be wrong.
fn name(node: &Node, namespace: &str) -> Option<(&'static str, ObjectKey)> {
    let (kind, metadata) = (node.text("kind")?, node.field("metadata")?);
    let info = KINDS.iter().find(|info| info.kind.eq_ignore_ascii_case(kind))?;
    let namespace = match info.scope {
        Scope::Cluster => "",
        Scope::Namespaced => metadata.text("namespace").filter(|it| !it.is_empty()).unwrap_or(namespace),
    };
    Some((info.kind, ObjectKey::new(namespace, metadata.text("name")?)))
}

/// Validates an object, and sets its namespace and defaults. Returns the errors in the order of the text.
fn validate(node: &mut Node, info: &KindInfo, namespace: &str) -> Vec<Finding> {
    let mut found: Vec<Finding> = node.flaws().into_iter().map(Finding::from).collect();
    set_namespace(node, info, namespace);
    if found.is_empty() {
        found = if [types::GROUP, types::X_GROUP, types::OWN_GROUP].contains(&info.group) {
            validate_custom(node, info)
        } else {
            validate_core(node, info)
        };
    }
    found.sort_by_key(|finding| (finding.at.line, finding.at.column));
    found
}

enum Kind {
    Known(&'static KindInfo),
    Ignored { api_version: String, kind: String },
}

fn identify(node: &Node, reads_ingresses: bool) -> Result<Kind, Finding> {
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
    let known = |info: &KindInfo| info.kind.eq_ignore_ascii_case(kind);
    let api_version = api_version.ok_or_else(|| {
        let like = KINDS.iter().find(|info| known(info)).map_or_else(|| "v1".into(), newest);
        missing("apiVersion", &format!("for example apiVersion: {like}"))
    })?;
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    if (api_version, kind) == ("v1", "List") {
        return Err(finding(node, "items", "must be a list of objects", ""));
    }
    let ignored = || Ok(Kind::Ignored { api_version: api_version.into(), kind: kind.into() });
    let mut kinds = KINDS.iter().filter(|info| reads_ingresses || !info.is_of_ingresses());
    // An AccessPolicy that is ignored protects nothing, so a likely mistake in its group is an error.
    let is_near = group == types::GROUP || group == types::X_GROUP || group.contains("postern");
    let is_meant = |info: &KindInfo| {
        info.group == group
            || group.is_empty()
            || group == "extensions" && info.is_of_ingresses()
            || is_near && info.kind == "AccessPolicy"
    };
    let Some(info) = kinds.find(|info| known(info) && is_meant(info)) else {
        return misspelled(node, group, kind).map_or_else(ignored, Err);
    };
    if info.group != group {
        let message = format!("no kind {kind} in {api_version}");
        return Err(finding(node, "apiVersion", message, &format!("use apiVersion: {}", newest(info))));
    }
    if info.kind != kind {
        let message = format!("no kind {kind} in {api_version}");
        return Err(finding(node, "kind", message, &format!("use kind: {}", info.kind)));
    }
    if !info.versions.contains(&version) {
        let supported =
            info.versions.iter().map(|version| qualified(info, version)).collect::<Vec<_>>().join(" or ");
        let message = format!("version {api_version} of {kind} is not supported");
        return Err(finding(node, "apiVersion", message, &format!("use {supported}")));
    }
    Ok(Kind::Known(info))
}

/// Returns the error for an object of an unknown kind that is a typo away from one of the Gateway API or of our own.
fn misspelled(node: &Node, group: &str, kind: &str) -> Option<Finding> {
    // Real kinds of the Gateway API that are not read.
    if ["BackendLBPolicy", "ReferencePolicy", "XListenerSet", "XMesh"].contains(&kind) {
        return None;
    }
    let ours = || KINDS.iter().filter(|info| API_GROUPS.contains(&info.group));
    let message = || format!("no kind {kind} in {}", node.text("apiVersion").unwrap_or_default());
    if let Some(info) = ours().find(|info| info.kind == kind) {
        let is_near = strsim::osa_distance(&group[..group.floor_char_boundary(64)], info.group) <= 2;
        let hint = format!("use apiVersion: {}", newest(info));
        return is_near.then(|| finding(node, "apiVersion", message(), &hint));
    }
    let meant = closest(kind, ours().filter(|info| info.group == group).map(|info| info.kind))?;
    (strsim::osa_distance(kind, meant) <= 2)
        .then(|| finding(node, "kind", message(), &format!("use kind: {meant}")))
}

fn newest(info: &KindInfo) -> String {
    qualified(info, info.versions[0])
}

fn qualified(info: &KindInfo, version: &str) -> String {
    if info.group.is_empty() { version.into() } else { format!("{}/{version}", info.group) }
}

/// Sets the namespace as `kubectl apply -n` does, and removes that of cluster-scoped objects.
fn set_namespace(node: &mut Node, info: &KindInfo, namespace: &str) {
    let Some(metadata) = node.field_mut("metadata") else { return };
    if info.scope == Scope::Cluster {
        metadata.remove("namespace");
    } else if !metadata.has("namespace") || metadata.text("namespace") == Some("") {
        metadata.set("namespace", Content::Text(namespace.into()));
    }
}

/// Returns `HTTPRoute shop/app`, as far as it is known.
pub(super) fn label(node: &Node) -> Option<String> {
    let kind = node.text("kind")?;
    let metadata = node.field("metadata");
    let text = |field| metadata.and_then(|metadata| metadata.text(field));
    Some(match (text("namespace"), text("name").or_else(|| text("generateName"))) {
        (Some(namespace), Some(name)) => format!("{kind} {namespace}/{name}"),
        (None, Some(name)) => format!("{kind} {name}"),
        (_, None) => kind.into(),
    })
}

fn validate_custom(node: &mut Node, info: &KindInfo) -> Vec<Finding> {
    let mut found = check(schema::top_of(info), node, "");
    found.extend(validate_metadata(node, info));
    let version = node.text("apiVersion").and_then(|text| text.rsplit('/').next()).unwrap_or_default();
    if let (Some(schema), Some(spec)) = (schema::spec_of_version(info.kind, version), node.field_mut("spec"))
    {
        found.extend(check(schema, spec, "spec"));
    }
    found
}

/// Validates the metadata of a core kind. Unknown fields are dropped, because core kinds grow with every
/// release of Kubernetes.
fn validate_core(node: &mut Node, info: &KindInfo) -> Vec<Finding> {
    if ingress::is_ingress(node) {
        let found = ingress::check(node);
        if !found.is_empty() {
            return found;
        }
    }
    let schema = metadata_of(info.kind);
    let Some(Node { content: Content::Map(entries), .. }) = node.field_mut("metadata") else {
        return vec![finding(node, "metadata", "is required", "give the object a name")];
    };
    if let schema::Shape::Object(fields) = &schema.shape {
        entries.retain(|entry| fields.iter().any(|field| field.name == entry.key));
    }
    let mut found = validate_metadata(node, info);
    let (text, binary) = match info.kind {
        "Secret" => ("stringData", "data"),
        "ConfigMap" => ("data", "binaryData"),
        _ => return found,
    };
    for field in [text, binary] {
        empty_nulls(node, field);
        if info.kind == "Secret" {
            found.extend(secret_types(node, field));
        }
    }
    found.extend(canonical_base64(node, binary, text));
    found
}

/// Checks that a field of a Secret is a mapping of strings. Unlike the errors of the typed object, these do not quote the value.
fn secret_types(node: &Node, field: &str) -> Vec<Finding> {
    let Some(node) = node.field(field) else { return Vec::new() };
    let wrong = |node: &Node, path, message: &str, hint: &str| Finding {
        at: node.at,
        path,
        message: message.into(),
        hint: Some(hint.into()),
    };
    let entries = match &node.content {
        Content::Map(entries) => entries,
        Content::Null => return Vec::new(),
        _ => return vec![wrong(node, field.into(), "must be a mapping", "write `KEY: VALUE`, with a space")],
    };
    let others = entries.iter().filter(|entry| !matches!(entry.value.content, Content::Text(_)));
    let findings = others.map(|Entry { key, value, .. }| {
        let mut path = field.to_owned();
        push_key(&mut path, key);
        wrong(value, path, "must be a string", "add quotes")
    });
    findings.collect()
}

/// Rewrites base64 values in the one form that the typed object accepts. `text` is the field for plain text.
fn canonical_base64(node: &mut Node, field: &str, text: &str) -> Vec<Finding> {
    let Some(Node { content: Content::Map(entries), .. }) = node.field_mut(field) else { return Vec::new() };
    let mut found = Vec::new();
    for Entry { key, value, .. } in entries {
        let Content::Text(encoded) = &mut value.content else { continue };
        match base64::decode(encoded) {
            Some(bytes) => *encoded = base64::encode(&bytes),
            None => {
                let mut path = field.to_owned();
                push_key(&mut path, key);
                let hint = Some(format!("use `{text}` for plain text"));
                found.push(Finding { at: value.at, path, message: "is not base64".into(), hint });
            }
        }
    }
    found
}

/// Replaces null values in a mapping of strings by empty ones, which is what they are to the API server.
fn empty_nulls(node: &mut Node, field: &str) {
    if let Some(Node { content: Content::Map(entries), .. }) = node.field_mut(field) {
        let nulls = entries.iter_mut().filter(|entry| entry.value.is_null());
        nulls.for_each(|entry| entry.value.content = Content::Text(String::new()));
    }
}

fn validate_metadata(node: &mut Node, info: &KindInfo) -> Vec<Finding> {
    let Some(metadata_node) = node.field_mut("metadata") else { return Vec::new() };
    for field in ["labels", "annotations"] {
        empty_nulls(metadata_node, field);
    }
    check(metadata_of(info.kind), metadata_node, "metadata")
}

fn typed(info: &KindInfo, node: &Node, api_version: &str) -> Result<AnyObject, Finding> {
    let mut value = node.to_value();
    let parsed = match AnyObject::parse(info.group, info.kind, &value) {
        // Controllers write the status: if it cannot be parsed, the object is read without it.
        Some(Err(error)) if error.path.starts_with("status") => {
            value.as_object_mut().and_then(|object| object.remove("status"));
            AnyObject::parse(info.group, info.kind, &value)
        }
        other => other,
    };
    match parsed {
        Some(Ok(object)) => Ok(object),
        Some(Err(error)) => {
            let at = node.nearest(&error.path).at;
            Err(Finding { at, path: error.path, message: error.message, hint: None })
        }
        None => Err(finding(node, "kind", format!("{} is not supported in {api_version}", info.kind), "")),
    }
}

fn finding(node: &Node, path: &str, message: impl Into<String>, hint: &str) -> Finding {
    let at = node.nearest(path).at;
    let hint = (!hint.is_empty()).then(|| hint.to_owned());
    Finding { at, path: path.into(), message: message.into(), hint }
}

impl From<Flaw> for Finding {
    fn from(flaw: Flaw) -> Self {
        Self { at: flaw.at, path: flaw.path, message: flaw.message, hint: None }
    }
}
