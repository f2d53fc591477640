//! Reads one object: identifies its kind, validates it, sets defaults and parses it.

use postern_config::ObjectKey;

use super::defaults::set_defaults;
use super::identity::{Identity, identify};
use super::schema::check;
use super::schema::metadata::{FIELD_NAMES, metadata_of};
use super::tree::{Content, Entry, Finding, Node, push_key};
use super::{base64, generated, ingress, schema, service};
use crate::kinds::{AnyObject, Kind, ObjectRef, Scope};
use crate::types;
use crate::types::own::never_empty;
use crate::unread::{empty, invalid_guarded_hosts, misplaced_data};

/// The result of reading an object.
pub(super) enum Validated {
    Valid(AnyObject),
    Invalid {
        /// A label such as `HTTPRoute shop/app`, with the parts that are known.
        label: Option<String>,
        /// The kind and the name by which other objects would refer to this one, if it has both.
        name: Option<ObjectRef>,
        findings: Vec<Finding>,
        /// The part of the object that could be parsed.
        node: Node,
    },
    /// An object of a kind that is not read.
    Ignored {
        api_version: String,
        kind: String,
    },
}

/// Reads an object like [`read`], and also refuses mistakes that the schema allows but that would turn an access check off, such
/// as an AccessPolicy's `addresses:` without a value.
pub(super) fn read_for_use(node: Node, namespace: &str, reads_ingresses: bool) -> Validated {
    let (paths, message, hint) = match node.text("kind").and_then(Kind::find) {
        Some(Kind::Ingress) if reads_ingresses => {
            (invalid_guarded_hosts(&node.to_value()), "is not a hostname", "use letters, digits, `-` and `.`")
        }
        Some(Kind::ConfigMap) if reads_ingresses => (
            misplaced_data(&node.to_value()),
            "is not a field of a ConfigMap",
            "put the entries below `data`",
        ),
        Some(Kind::Parameters) => (
            empty::address_sources(&node.to_value()),
            "is empty, so guards could see another address than the client's",
            empty::HINT,
        ),
        Some(kind) if !never_empty::fields(kind).is_empty() => {
            (empty::checks(kind, &node.to_value()), empty::MESSAGE, empty::HINT)
        }
        _ => Default::default(),
    };
    if paths.is_empty() {
        return read(node, namespace, reads_ingresses);
    }
    let mut found = Vec::from_iter(paths.iter().map(|path| finding(&node, path, message, hint)));
    match read(node.clone(), namespace, reads_ingresses) {
        ignored @ Validated::Ignored { .. } => return ignored,
        Validated::Invalid { findings, .. } => found.extend(findings),
        Validated::Valid(_) => {}
    }
    invalid(node, namespace, found)
}

/// Reads an object. Its namespace defaults to `namespace`.
pub(super) fn read(mut node: Node, namespace: &str, reads_ingresses: bool) -> Validated {
    let kind = match identify(&node, reads_ingresses) {
        Ok(Identity::Known(kind)) => kind,
        Ok(Identity::Ignored { api_version, kind }) => return Validated::Ignored { api_version, kind },
        Err(finding) => return invalid(node, namespace, vec![finding]),
    };
    if encrypted(&node, namespace).is_some() {
        let hint = "decrypt it first, as in `-f <(sops decrypt FILE)`";
        let finding = finding(&node, "", "is encrypted with SOPS, and cannot be served", hint);
        return invalid(node, namespace, vec![finding]);
    }
    let found = validate(&mut node, kind, namespace);
    if !found.is_empty() {
        return invalid(node, namespace, found);
    }
    match typed(kind, &node) {
        Ok(mut object) => {
            set_defaults(&mut object);
            Validated::Valid(object)
        }
        Err(finding) => invalid(node, namespace, vec![finding]),
    }
}

/// Returns the kind and name of a Secret or ConfigMap that SOPS has encrypted. Anyone who can read the file knows the ciphertext,
/// so it must never be used as a password or key.
pub(super) fn encrypted(node: &Node, namespace: &str) -> Option<ObjectRef> {
    let has_data =
        node.text("apiVersion") == Some("v1") && matches!(node.text("kind"), Some("Secret" | "ConfigMap"));
    (has_data && generated::is_encrypted(node)).then(|| name(node, namespace))?
}

fn invalid(node: Node, namespace: &str, findings: Vec<Finding>) -> Validated {
    Validated::Invalid { label: label(&node), name: name(&node, namespace), findings, node }
}

/// Returns the kind and the name of an object whose version or spelling of the kind may be wrong.
fn name(node: &Node, namespace: &str) -> Option<ObjectRef> {
    let (kind, metadata) = (Kind::find_ignoring_case(node.text("kind")?)?, node.field("metadata")?);
    let namespace = match kind.scope() {
        Scope::Cluster => "",
        Scope::Namespaced => metadata.text("namespace").filter(|it| !it.is_empty()).unwrap_or(namespace),
    };
    Some((kind, ObjectKey::new(namespace, metadata.text("name")?)))
}

/// Validates an object, and sets its namespace and defaults. Returns the errors in the order of the text.
fn validate(node: &mut Node, kind: Kind, namespace: &str) -> Vec<Finding> {
    let mut found = node.flaws();
    set_namespace(node, kind, namespace);
    if found.is_empty() {
        found = validate_fields(node, kind);
    }
    found.sort_by_key(|finding| (finding.at.line, finding.at.column));
    found
}

/// Sets the namespace of an invalid object, and returns all errors that it has when validated as `kind`.
pub(super) fn all_findings(node: &mut Node, kind: Kind, namespace: &str) -> Vec<Finding> {
    set_namespace(node, kind, namespace);
    // Validate a copy: validation removes empty fields, but their names show what the object was meant to configure.
    let of_fields = validate_fields(&mut node.clone(), kind);
    node.flaws().into_iter().chain(of_fields).collect()
}

fn validate_fields(node: &mut Node, kind: Kind) -> Vec<Finding> {
    if [types::GROUP, types::X_GROUP, types::INFERENCE_GROUP, types::OWN_GROUP].contains(&kind.group()) {
        validate_custom(node, kind)
    } else {
        validate_core(node, kind)
    }
}

/// Sets the namespace as `kubectl apply -n` does, and removes that of cluster-scoped objects.
fn set_namespace(node: &mut Node, kind: Kind, namespace: &str) {
    let Some(metadata) = node.field_mut("metadata") else { return };
    if kind.scope() == Scope::Cluster {
        metadata.remove("namespace");
    } else if !metadata.has("namespace") || metadata.text("namespace") == Some("") {
        metadata.set("namespace", Content::Text(namespace.into()));
    }
}

/// Returns a label such as `HTTPRoute shop/app`, with the parts that the object has.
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

fn validate_custom(node: &mut Node, kind: Kind) -> Vec<Finding> {
    let mut found = check(schema::top_of(kind), node, "");
    found.extend(validate_metadata(node, kind));
    let version = node.text("apiVersion").and_then(|text| text.rsplit('/').next()).unwrap_or_default();
    if let (Some(schema), Some(spec)) = (schema::spec_of_version(kind, version), node.field_mut("spec")) {
        found.extend(check(schema, spec, "spec"));
    }
    found
}

/// Validates the metadata of a core kind. Unknown fields are dropped, because core kinds grow with every release of Kubernetes.
/// They are errors in an Ingress or an IngressClass, and in a Service if they look like a typo of a known field.
fn validate_core(node: &mut Node, kind: Kind) -> Vec<Finding> {
    let typos = match kind {
        Kind::IngressClass => ingress::check_class(node),
        Kind::Service => service::check(node),
        _ if ingress::is_ingress(node) => ingress::check(node),
        _ => Vec::new(),
    };
    if !typos.is_empty() {
        return typos;
    }
    let Some(Node { content: Content::Map(entries), .. }) = node.field_mut("metadata") else {
        return vec![finding(node, "metadata", "is required", "give the object a name")];
    };
    entries.retain(|entry| FIELD_NAMES.contains(&entry.key.as_str()));
    let mut found = validate_metadata(node, kind);
    let (text, binary) = match kind {
        Kind::Secret => ("stringData", "data"),
        Kind::ConfigMap => ("data", "binaryData"),
        _ => return found,
    };
    for field in [text, binary] {
        empty_nulls(node, field);
        if kind == Kind::Secret {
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

/// Returns whether a value looks like the path of a file, which a user may have written instead of the file's content.
pub fn is_like_path(value: &str) -> bool {
    let value = value.trim();
    !value.contains('\n')
        && (["/", "./", "../", "~/"].iter().any(|start| value.starts_with(start))
            || [".pem", ".crt", ".key", "htpasswd"].iter().any(|end| value.ends_with(end)))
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
                let hint = Some(match text == "stringData" && is_like_path(encoded) {
                    true => format!(
                        "paths are not read: put the content into `{text}`, or pass --secret NAMESPACE/NAME:KEY=FILE"
                    ),
                    false => format!("use `{text}` for plain text"),
                });
                found.push(Finding { at: value.at, path, message: "is not base64".into(), hint });
            }
        }
    }
    found
}

/// Replaces null values in a mapping of strings by empty strings, as the API server does.
fn empty_nulls(node: &mut Node, field: &str) {
    if let Some(Node { content: Content::Map(entries), .. }) = node.field_mut(field) {
        let nulls = entries.iter_mut().filter(|entry| entry.value.is_null());
        nulls.for_each(|entry| entry.value.content = Content::Text(String::new()));
    }
}

fn validate_metadata(node: &mut Node, kind: Kind) -> Vec<Finding> {
    let Some(metadata_node) = node.field_mut("metadata") else { return Vec::new() };
    for field in ["labels", "annotations"] {
        empty_nulls(metadata_node, field);
    }
    check(metadata_of(kind), metadata_node, "metadata")
}

fn typed(kind: Kind, node: &Node) -> Result<AnyObject, Finding> {
    AnyObject::parse_without_bad_status(kind, &mut node.to_value())
        .map_err(|error| finding(node, &error.path, error.message, ""))
}

/// Returns an error at a path of an object. `hint` may be empty.
pub(super) fn finding(node: &Node, path: &str, message: impl Into<String>, hint: &str) -> Finding {
    let at = node.nearest(path).at;
    let hint = (!hint.is_empty()).then(|| hint.to_owned());
    Finding { at, path: path.into(), message: message.into(), hint }
}
