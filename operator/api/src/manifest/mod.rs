//! Loads manifests: text in, valid objects with the API's defaults out, and errors with file, line and field.
//!
//! Objects that the API server would reject are rejected here, by schemas written over our own types. An
//! invalid object is reported and left out; all others are loaded.

mod base64;
mod defaults;
mod foreign;
mod object;
mod report;
mod scalar;
mod schema;
mod template;
mod tree;
mod yaml;

use std::collections::{BTreeMap, BTreeSet};

pub use foreign::{ENVOY_GATEWAY, Foreign, TARGET_FIELDS, read_kind};
use object::Validated;
use postern_config::ObjectKey;
pub use report::{Duplicate, FieldError, Ignored, ManifestError, Origin};
use schema::Finding;
pub use schema::{openapi, openapi_of_version};
use tree::{Content, Node, Position};

use crate::kinds::{AnyObject, Invalid, KINDS, KindInfo, ObjectSet};

/// The namespace of objects that name none, unless somebody who applies them chooses another.
pub const DEFAULT_NAMESPACE: &str = "default";

const ACCESS_POLICY: &str = "AccessPolicy";
/// The name of the stand-in for AccessPolicies whose own names are not known. No object can have it.
const LOST_POLICY: &str = "(unreadable)";

/// A text, for example the content of a file.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Source {
    /// The name to show in errors: `routes.yaml`, or `-` for standard input.
    pub name: String,
    /// YAML or JSON with any number of objects.
    pub text: String,
}

/// The result of loading.
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The valid objects, with defaults.
    pub objects: ObjectSet,
    /// The origin of each object, by kind (`HTTPRoute`) and name.
    pub origins: BTreeMap<(&'static str, ObjectKey), Origin>,
    /// The errors in the order of the texts. An object with an error is not in `objects`, except that an AccessPolicy has a stand-in
    /// there, which refuses the requests of its targets.
    pub errors: Vec<ManifestError>,
    /// Objects of other kinds, by apiVersion and kind.
    pub ignored: Vec<Ignored>,
    /// Objects that are defined more than once. The last definition counts, as with `kubectl apply`.
    pub duplicates: Vec<Duplicate>,
    /// The ignored objects that may configure another implementation of the Gateway API.
    pub foreign: Vec<Foreign>,
}

/// Loads manifests: YAML with any number of documents, JSON, `List`s and arrays, also as `kubectl get -o
/// yaml` prints them.
///
/// Never fails or panics: errors are in [`Loaded::errors`].
pub fn load(sources: &[Source]) -> Loaded {
    load_into(sources, DEFAULT_NAMESPACE)
}

/// Does the same with objects that are of `namespace` where they name none, as `kubectl apply -n` puts them there.
pub fn load_into(sources: &[Source], namespace: &str) -> Loaded {
    let mut loading = Loading { namespace, ..Loading::default() };
    for source in sources {
        let first_error = loading.loaded.errors.len();
        for document in yaml::documents(&source.text) {
            match document {
                Ok(document) => loading.document(&source.name, document),
                Err(error) => loading.loaded.errors.push(ManifestError {
                    source: source.name.clone(),
                    line: error.at.line,
                    column: error.at.column,
                    object: None,
                    path: String::new(),
                    message: error.message,
                    hint: None,
                }),
            }
        }
        // A document with a syntax error has no kind, so every such error counts in a file that may have a policy.
        let mut errors = loading.loaded.errors[first_error..].iter();
        if let Some(error) = errors.find(|it| it.object.is_none()).filter(|_| names_policy(&source.text)) {
            loading.lost_policy.get_or_insert(Origin { source: source.name.clone(), line: error.line });
        }
        template::explain(&source.text, &mut loading.loaded.errors[first_error..]);
    }
    loading.replace_lost_policy();
    Loaded { ignored: loading.ignored.into_values().collect(), ..loading.loaded }
}

/// Returns whether a line of a text, other than a comment, names the kind AccessPolicy.
fn names_policy(text: &str) -> bool {
    text.lines().any(|line| line.contains(ACCESS_POLICY) && !line.trim_start().starts_with('#'))
}

/// Validates one object, including `apiVersion` and `kind`. Returns no errors for a valid object and for
/// kinds that are not read.
pub fn validate(object: &serde_json::Value) -> Vec<FieldError> {
    match object::read(Node::from_value(object.clone(), Position::default()), DEFAULT_NAMESPACE) {
        Validated::Valid(..) | Validated::Ignored { .. } => Vec::new(),
        Validated::Invalid { findings, .. } => {
            let field_error = |Finding { path, message, hint, .. }| FieldError { path, message, hint };
            findings.into_iter().map(field_error).collect()
        }
    }
}

/// The state of loading, with ignored objects by apiVersion and kind.
#[derive(Default)]
struct Loading<'a> {
    /// That of objects that name none.
    namespace: &'a str,
    loaded: Loaded,
    ignored: BTreeMap<(String, String), Ignored>,
    /// The first error that may have cost an AccessPolicy whose name is not known.
    lost_policy: Option<Origin>,
}

impl Loading<'_> {
    /// Loads an object, a list of objects, or nothing.
    fn document(&mut self, source: &str, node: Node) {
        let Node { at, content } = node;
        match content {
            Content::Null => {}
            Content::List(items) => items.into_iter().for_each(|item| self.document(source, item)),
            content => {
                let mut node = Node::new(at, content);
                match list_items(&mut node) {
                    Some(items) => items.into_iter().for_each(|item| self.document(source, item)),
                    None => self.object(source, node),
                }
            }
        }
    }

    fn object(&mut self, source: &str, node: Node) {
        let origin = Origin { source: source.into(), line: node.at.line };
        self.loaded.foreign.extend(foreign::keep(&node, &origin, self.namespace));
        match object::read(node, self.namespace) {
            Validated::Valid(info, object) => self.insert(origin, info, object),
            Validated::Ignored { api_version, kind } => self.ignore(origin, api_version, kind),
            Validated::Invalid { label, name, findings, node } => {
                let place =
                    Origin { line: findings.first().map_or(origin.line, |first| first.at.line), ..origin };
                let why = Invalid::InFile(place.to_string());
                match &name {
                    Some((kind, key)) => self.stand_in(&place, kind, key, &node),
                    None if node.text("kind").is_some_and(|it| it.eq_ignore_ascii_case(ACCESS_POLICY)) => {
                        self.lost_policy.get_or_insert(place);
                    }
                    None => {}
                }
                self.loaded.objects.invalid.extend(name.map(|name| (name, why)));
                self.loaded.errors.extend(findings.into_iter().map(|finding| ManifestError {
                    source: source.into(),
                    line: finding.at.line,
                    column: finding.at.column,
                    object: label.clone(),
                    path: finding.path,
                    message: finding.message,
                    hint: finding.hint,
                }));
            }
        }
    }

    /// Adds the stand-in for an invalid object whose first error is at `place`, if its kind has one.
    fn stand_in(&mut self, place: &Origin, kind: &'static str, key: &ObjectKey, node: &Node) {
        let why = Invalid::InFile(place.to_string()).to_string();
        if let Some(object) = AnyObject::stand_in(kind, key, &node.to_value(), &why) {
            self.loaded.objects.insert(object);
            self.loaded.origins.insert((kind, key.clone()), place.clone());
        }
    }

    /// Closes all Gateways if an AccessPolicy is so broken that not even its name is known.
    fn replace_lost_policy(&mut self) {
        let Some(place) = self.lost_policy.take() else { return };
        let namespaces =
            BTreeSet::from_iter(self.loaded.objects.gateways.keys().map(|it| it.namespace.clone()));
        let nothing = Node::new(Position::default(), Content::Null);
        for namespace in namespaces {
            self.stand_in(&place, ACCESS_POLICY, &ObjectKey::new(namespace, LOST_POLICY), &nothing);
        }
    }

    fn insert(&mut self, origin: Origin, info: &KindInfo, object: AnyObject) {
        let key = object.key();
        self.loaded.objects.insert(object);
        if let Some(replaced) = self.loaded.origins.insert((info.kind, key.clone()), origin.clone()) {
            self.loaded.duplicates.push(Duplicate { kind: info.kind, key, kept: origin, replaced });
        }
    }

    fn ignore(&mut self, first: Origin, api_version: String, kind: String) {
        let name = (api_version.clone(), kind.clone());
        let ignored = self.ignored.entry(name).or_insert(Ignored { api_version, kind, count: 0, first });
        ignored.count += 1;
    }
}

/// Returns the items of a `List`, or of a list of one kind as the API returns it (`HTTPRouteList`), whose
/// items may omit apiVersion and kind.
fn list_items(node: &mut Node) -> Option<Vec<Node>> {
    let kind = node.text("kind")?.strip_suffix("List")?.to_owned();
    let api_version = node.text("apiVersion")?.to_owned();
    if !kind.is_empty() && !KINDS.iter().any(|info| info.kind == kind) {
        return None;
    }
    let items = match node.field_mut("items") {
        Some(Node { content: Content::List(items), .. }) => std::mem::take(items),
        Some(_) => return None,
        None => Vec::new(),
    };
    let with_type = |mut item: Node| {
        for (field, value) in [("apiVersion", &api_version), ("kind", &kind)] {
            if !kind.is_empty() && matches!(item.content, Content::Map(_)) && !item.has(field) {
                item.set(field, Content::Text(value.clone()));
            }
        }
        item
    };
    Some(items.into_iter().map(with_type).collect())
}
