//! Loads manifests: text in, valid objects with the API's defaults out, and errors with file, line and field.
//!
//! Objects that the API server would reject are rejected here, by schemas written over our own types. An invalid object is
//! reported and left out, and what it could have protected [fails closed](crate::unread).

mod base64;
mod cache;
mod content;
mod defaults;
mod foreign;
mod generated;
mod identity;
mod ingress;
mod object;
mod placement;
mod pods;
mod rejected;
mod report;
pub mod scalar;
mod schema;
mod service;
mod template;
pub mod tree;
pub mod variables;
mod yaml;

use std::cell::LazyCell;
use std::collections::BTreeMap;

pub use cache::Cache;
pub use foreign::{ENVOY_GATEWAY, TARGET_FIELDS, read_kind};
pub use generated::Generated;
use object::Validated;
pub use object::is_like_path;
pub use placement::{Placed, Placement, Source, Text, Treatment};
pub use pods::PodTemplate;
use postern_config::SharedMap;
use rejected::Rejected;
pub use report::{Duplicate, FieldError, Ignored, ManifestError, Rejection, Skip, Skipped, object_name};
pub use schema::{check_convertible, openapi, openapi_of_version};
use tree::{Content, Finding, Node, Position};
pub use variables::{Variables, has_unset_variable, is_variable_name};
use yaml::SyntaxError;

use crate::kinds::{AnyObject, Invalid, Kind, ObjectRef, ObjectSet};
pub use crate::kinds::{Foreign, Origin};
use crate::unread::{Effect, scope};

/// The namespace of objects that name none, unless the user chooses another, as with `kubectl apply -n`.
pub const DEFAULT_NAMESPACE: &str = "default";

/// The most YAML values that all loaded objects may have together, so that they and their translation fit into memory. The values
/// of Gateways, routes and policies count twice, because they are translated.
const MAX_LOADED_VALUES: usize = 8_000_000;
/// The most errors that are reported for one object.
const MAX_REPORTED_ERRORS: usize = 100;
/// How many YAML values one error counts as toward the limit on loaded values, going by the memory that it takes.
const ERROR_SIZE: usize = 16;

/// The result of loading manifests.
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The valid objects, with defaults.
    pub objects: ObjectSet,
    /// The origin of each object, by kind (`HTTPRoute`) and name.
    pub origins: SharedMap<ObjectRef, Origin>,
    /// The errors in the order of the files. An object with an error is not in `objects`, but may have a
    /// [placeholder](crate::unread) in it that refuses its requests.
    pub errors: Vec<ManifestError>,
    /// The documents that were rejected for the `errors`.
    pub rejections: Vec<Rejection>,
    /// Objects of kinds that Postern does not read, by apiVersion and kind.
    pub ignored: Vec<Ignored>,
    /// Objects that are defined more than once. The last definition counts, as with `kubectl apply`.
    pub duplicates: Vec<Duplicate>,
    /// The ignored objects that may configure another implementation of the Gateway API, in the order of the files.
    pub foreign: Vec<Foreign>,
    /// The Deployments and DaemonSets that may run ingress-nginx. They are collected only if Ingresses are read.
    pub nginx_workloads: Vec<Foreign>,
    /// The files that were not read because of their [`Treatment`], once for each file and reason.
    pub skipped: Vec<Skipped>,
    /// The objects that the cluster has although the files do not define them in a readable form.
    pub generated: Generated,
    /// Whether the files exceed the size limit. No object is loaded then, because a subset could lack an access policy.
    pub is_too_large: bool,
}

/// Loads manifests: YAML with any number of documents, JSON, `List`s and arrays, also as `kubectl get -o
/// yaml` prints them.
///
/// Never fails or panics: errors are in [`Loaded::errors`].
pub fn load(sources: &[impl Text]) -> Loaded {
    load_into(sources, DEFAULT_NAMESPACE)
}

/// Like `load`, but puts objects without a namespace into `namespace`, as `kubectl apply -n` does.
pub fn load_into(sources: &[impl Text], namespace: &str) -> Loaded {
    Loading::read(sources, namespace, |loading, source, placement| loading.text(source, placement)).finish()
}

/// Fails if the routes alone exceed the limit on YAML values. This estimate is quick, while parsing up to the limit is slow.
fn refuse_early(sources: &[impl Text]) -> Result<(), Box<ManifestError>> {
    let is_limited = |it: &Placement| it.treatment.is_loaded() && !it.is_unlimited;
    let mut room = MAX_LOADED_VALUES / 2;
    for Source { name, text } in sources.iter().filter(|it| is_limited(it.placement())).map(Text::source) {
        room = room.checked_sub(content::values_of_routes(text, room)).ok_or_else(|| too_large(name, 1))?;
    }
    Ok(())
}

fn is_kustomization(name: &str) -> bool {
    name.contains("kustomization.")
}

fn too_large(source: &str, line: usize) -> Box<ManifestError> {
    let message = format!(
        "with this file, the objects exceed the limit of {MAX_LOADED_VALUES} values, so none is loaded"
    );
    let hint = Some("pass fewer files, or add --no-size-limit if this machine has the memory".into());
    Box::new(ManifestError { hint, ..text_error(source, Position { line, column: 1 }, message) })
}

/// Returns the documents of a text as they are, whatever their kinds. Those that are not valid YAML are left out.
pub fn documents(text: &impl Text) -> Vec<serde_json::Value> {
    objects(text.source(), text.placement()).flatten().map(|node| node.to_value()).collect()
}

/// Returns the objects of a text, also those in lists, after setting their namespaces and substituting variables.
fn objects(source: &Source, placement: &Placement) -> impl Iterator<Item = Result<Node, SyntaxError>> {
    let mut documents = yaml::documents(&source.text);
    let mut lists: Vec<std::vec::IntoIter<Node>> = Vec::new();
    std::iter::from_fn(move || {
        loop {
            let next = match lists.last_mut() {
                Some(list) => list.next(),
                None => match documents.next()? {
                    Ok(document) => Some(document),
                    Err(error) => return Some(Err(error)),
                },
            };
            match next {
                None => _ = lists.pop(),
                Some(Node { content: Content::Null, .. }) => {}
                Some(Node { content: Content::List(items), .. }) => lists.push(items.into_iter()),
                Some(mut node) => match list_items(&mut node) {
                    Some(items) => lists.push(items.into_iter()),
                    None => {
                        placement.apply(&mut node);
                        return Some(Ok(node));
                    }
                },
            }
        }
    })
}

/// Validates one object, including `apiVersion` and `kind`. Returns no errors for a valid object and for
/// kinds that are not read.
pub fn validate(object: &serde_json::Value) -> Vec<FieldError> {
    match object::read(Node::from_value(object.clone(), Position::default()), DEFAULT_NAMESPACE, false) {
        Validated::Valid(_) | Validated::Ignored { .. } => Vec::new(),
        Validated::Invalid { findings, .. } => {
            let field_error = |Finding { path, message, hint, .. }| FieldError { path, message, hint };
            findings.into_iter().map(field_error).collect()
        }
    }
}

/// The state of loading manifests, with ignored objects by apiVersion and kind.
#[derive(Default)]
struct Loading<'a> {
    /// The namespace of objects that name none.
    namespace: &'a str,
    loaded: Loaded,
    ignored: BTreeMap<(String, String), Ignored>,
    /// The documents with errors.
    rejected: Vec<Rejected>,
    skipped: BTreeMap<(Skip, String), Skipped>,
    /// The number of YAML keys and values loaded so far. Each error counts as `ERROR_SIZE` values.
    size: usize,
    /// If the text is loaded for a [`Cache`], its valid objects are collected here instead of in `loaded`.
    held: Option<Vec<cache::Found>>,
}

impl<'a> Loading<'a> {
    /// Calls `add` for each manifest file. If `add` fails because the files have too many YAML values, only that error is kept.
    fn read(
        sources: &[impl Text],
        namespace: &'a str,
        mut add: impl FnMut(&mut Loading<'_>, &Source, &Placement) -> Result<(), Box<ManifestError>>,
    ) -> Self {
        let mut loading = Self { namespace, ..Self::default() };
        let add_all =
            |()| sources.iter().try_for_each(|text| add(&mut loading, text.source(), text.placement()));
        match refuse_early(sources).and_then(add_all) {
            Ok(()) => loading,
            Err(error) => {
                let loaded = Loaded { errors: vec![*error], is_too_large: true, ..Loaded::default() };
                Self { loaded, ..Self::default() }
            }
        }
    }

    /// Makes everything that the rejected documents could have protected fail closed, and returns the result.
    fn finish(self) -> Loaded {
        let Self { mut loaded, rejected, ignored, skipped, .. } = self;
        // If an object is defined twice, the last definition counts, as with `kubectl apply`.
        loaded.objects.foreign = loaded.foreign.iter().cloned().map(Foreign::into_entry).collect();
        let effects = scope::decide(
            &mut loaded.objects,
            &Vec::from_iter(rejected.iter().map(|document| &document.unread)),
        );
        for (document, effect) in rejected.into_iter().zip(effects) {
            let (name, Rejected { place, is_last, unread, cut_line }) = (document.name(), document);
            let hides_gateway = name.is_none() && unread.keys.has_any(&["gatewayClassName"]);
            match (&effect, &name) {
                (Effect::StandIn(object), _) => {
                    _ = loaded.origins.insert((object.kind(), object.key()), place.clone())
                }
                // Record the document as invalid under the kind that it was meant to have, since its `kind` may be misspelled.
                (Effect::FailsIngresses, Some(name)) => {
                    _ = loaded.objects.invalid.insert(name.clone(), Invalid::InFile(place.to_string()))
                }
                _ => {}
            }
            loaded.rejections.push(Rejection { place, name, is_last, cut_line, hides_gateway, effect });
        }
        Loaded {
            ignored: ignored.into_values().collect(),
            skipped: skipped.into_values().collect(),
            ..loaded
        }
    }

    /// Loads one manifest file. Fails if the objects so far exceed the limit on loaded YAML values.
    fn text(&mut self, source: &Source, placement: &Placement) -> Result<(), Box<ManifestError>> {
        let Source { name, text } = source;
        let reason = match placement.treatment {
            Treatment::Strict | Treatment::Found => return self.manifests(source, placement),
            Treatment::Unlisted => {
                let mut alone = Loading { namespace: self.namespace, size: self.size, ..Loading::default() };
                alone.manifests(source, placement)?;
                // A kustomization that listed the file would also provide its variables, so missing variables are not errors.
                let errors = alone.loaded.errors.into_iter().filter(|error| error.variable().is_none());
                self.loaded.errors.extend(errors);
                self.size = alone.size;
                // A kustomization never lists Helm values and other non-manifests as resources, so do
                // not report them as unlisted.
                if alone.skipped.keys().any(|(reason, _)| *reason == Skip::NoManifest) {
                    self.skipped.append(&mut alone.skipped);
                    return Ok(());
                }
                Skip::Unlisted
            }
            Treatment::Template => {
                let namespace = placement.namespace.as_ref().or(placement.default_namespace.as_ref());
                self.loaded.generated.add_chart(namespace.map(String::as_str));
                Skip::Template
            }
            Treatment::Patch => Skip::Patch,
            Treatment::Elsewhere => Skip::Elsewhere,
        };
        let has_routing = content::declares_known_kind(text) && content::names_routing_kind(text)
            || content::declares_foreign_kind(text);
        self.skip(reason, name, 1, has_routing);
        Ok(())
    }

    fn manifests(&mut self, source: &Source, placement: &Placement) -> Result<(), Box<ManifestError>> {
        let Source { name, text } = source;
        let first_error = self.loaded.errors.len();
        let is_lenient = placement.treatment != Treatment::Strict && !content::declares_known_kind(text);
        // Whether a syntax error is reported instead of skipped. In a kustomization it is, because that sets the
        // namespaces of other files.
        let must_parse = LazyCell::new(|| {
            !is_lenient
                || content::names_routing_kind(text)
                || content::declares_foreign_kind(text)
                || content::has_kind_line(text)
                || is_kustomization(name)
        });
        let mut neighbors = rejected::Neighbors::new(text);
        for document in objects(source, placement) {
            let (rejected, is_parsed) = (self.rejected.len(), document.is_ok());
            let (errors, line) = (self.loaded.errors.len(), document.as_ref().map_or(1, |node| node.at.line));
            match document {
                Ok(node) => {
                    let may_continue = neighbors.may_continue(&node);
                    self.document(name, node, placement, is_lenient);
                    // A `---` that comes too early joins the end of one object, such as its `spec`, to the next object. Record
                    // that end as a rejected document of its own, because it does not have the next object's kind.
                    if may_continue && (neighbors.follows_error() || self.rejected.len() > rejected) {
                        self.rejected.insert(rejected, Rejected::at(Origin::new(name.clone(), line)));
                    }
                }
                Err(error) if *must_parse => {
                    self.rejected.push(Rejected::at(Origin::new(name.clone(), error.at.line)));
                    self.loaded.errors.push(text_error(name, error.at, error.message))
                }
                Err(error) => self.skip(Skip::NoManifest, name, error.at.line, false),
            }
            for document in &mut self.rejected[rejected..] {
                document.unread.ignores_ingresses = !placement.reads_ingresses;
            }
            neighbors.follow(&mut self.rejected, rejected, is_parsed.then_some(line));
            self.size += ERROR_SIZE * (self.loaded.errors.len() - errors);
            if self.size > MAX_LOADED_VALUES && !placement.is_unlimited {
                return Err(too_large(name, line));
            }
        }
        neighbors.end(&mut self.rejected, None);
        template::explain(text, &mut self.loaded.errors[first_error..]);
        Ok(())
    }

    /// Loads a document, unless it is skipped or encrypted.
    fn document(&mut self, source: &str, node: Node, placement: &Placement, is_lenient: bool) {
        if placement.announces {
            self.loaded.generated.observe(&node, placement, self.namespace);
            if !placement.is_rendered && content::has_routes_in_values(&node) {
                self.skip(Skip::Values, source, node.at.line, true);
            }
            if content::patches_routing_kind(&node) {
                self.skip(Skip::Patch, source, node.at.line, true);
            }
        }
        self.loaded.generated.pods.extend(PodTemplate::read(&node, self.namespace));
        // SOPS can encrypt `apiVersion` and `kind`, too.
        let has_type =
            ["apiVersion", "kind"].iter().all(|it| node.text(it).is_some_and(|it| !it.starts_with("ENC[")));
        let may_be_ours = || {
            content::resembles_known_kind(&node) || placement.reads_ingresses && ingress::has_lost_kind(&node)
        };
        if is_lenient && !has_type && !may_be_ours() {
            return self.skip(Skip::NoManifest, source, node.at.line, false);
        }
        if placement.accepts_encrypted
            && let Some((kind, key)) = object::encrypted(&node, self.namespace)
        {
            return self.loaded.generated.add(kind, key);
        }
        let (errors, rejected, line) = (self.loaded.errors.len(), self.rejected.len(), node.at.line);
        let is_policy = node.text("kind") == Some("AccessPolicy");
        let is_core = node.text("apiVersion") == Some("v1");
        let is_renamable = placement.is_kustomized && is_core && node.text("kind") == Some("Namespace");
        self.object(source, node, placement.reads_ingresses);
        // Most Secrets and Services of a repository have nothing to do with a Gateway, so a missing variable only skips them. An
        // object that refers to a skipped one reports it as invalid.
        let errors_of_object = &self.loaded.errors[errors..];
        let needs_variable =
            !errors_of_object.is_empty() && errors_of_object.iter().all(|it| it.variable().is_some());
        if placement.treatment != Treatment::Strict
            && placement.accepts_encrypted
            && is_core
            && needs_variable
        {
            self.loaded.errors.truncate(errors);
            self.skip(Skip::Variable, source, line, false);
        } else if is_renamable && matches!(errors_of_object, [only] if only.path == "metadata.name") {
            self.loaded.errors.truncate(errors);
            self.skip(Skip::Base, source, line, false);
        }
        // Files that are only analyzed, not served, get their variables later, when they are deployed. So an object that lacks a
        // variable must not block other objects, unless it is a policy.
        if self.loaded.errors.len() == errors || placement.accepts_encrypted && needs_variable && !is_policy {
            self.rejected.truncate(rejected);
        }
    }

    fn skip(&mut self, reason: Skip, source: &str, line: usize, has_routing: bool) {
        let origin = Origin::new(source, line);
        self.skipped.entry((reason, source.into())).or_insert(Skipped { reason, origin, has_routing });
    }

    fn object(&mut self, source: &str, node: Node, reads_ingresses: bool) {
        let rules = node.field("spec").map_or(&[][..], |spec| spec.items("rules"));
        let rules = rules.iter().map(|rule| rule.at.line.saturating_sub(node.at.line)).collect();
        let origin = Origin { source: source.into(), line: node.at.line, rules };
        let foreign = foreign::keep(&node, &origin, self.namespace);
        let workload = reads_ingresses.then(|| foreign::keep_nginx(&node, &origin, self.namespace)).flatten();
        if foreign.is_some() || workload.is_some() || node.text("kind").and_then(Kind::find).is_some() {
            self.size +=
                node.size() * if node.text("kind").is_some_and(content::is_routing_kind) { 2 } else { 1 };
        }
        self.loaded.foreign.extend(foreign);
        self.loaded.nginx_workloads.extend(workload);
        match object::read_for_use(node, self.namespace, reads_ingresses) {
            Validated::Valid(object) => self.insert(origin, object),
            Validated::Ignored { api_version, kind } => self.ignore(origin, api_version, kind),
            Validated::Invalid { label, name, mut findings, node } => {
                let place = Origin::new(source, findings.first().map_or(origin.line, |first| first.at.line));
                let why = Invalid::InFile(place.to_string());
                self.loaded.objects.invalid.extend(name.map(|name| (name, why)));
                let mut unset = BTreeMap::new();
                variables::remaining(&node, &mut unset);
                self.rejected.push(Rejected::object(place, node, &findings, self.namespace));
                shorten(&mut findings);
                let variable =
                    |at: Position| unset.get(&(at.line, at.column)).map(|it| report::variable_hint(it));
                self.loaded.errors.extend(findings.into_iter().map(|finding| {
                    let hint = variable(finding.at).or(finding.hint);
                    ManifestError::new(source, label.clone(), Finding { hint, ..finding })
                }));
            }
        }
    }

    fn insert(&mut self, origin: Origin, object: AnyObject) {
        if let Some(held) = &mut self.held {
            return held.push((origin, object));
        }
        let (kind, key) = (object.kind(), object.key());
        let lost = self.loaded.objects.get(kind, &key).filter(|earlier| *earlier != object);
        self.loaded.objects.insert(object);
        if let Some(replaced) = self.loaded.origins.insert((kind, key.clone()), origin.clone()) {
            self.loaded.duplicates.push(Duplicate { kind, key, kept: origin, replaced, lost });
        }
    }

    fn ignore(&mut self, first: Origin, api_version: String, kind: String) {
        let name = (api_version.clone(), kind.clone());
        let ignored = self.ignored.entry(name).or_insert(Ignored { api_version, kind, count: 0, first });
        ignored.count += 1;
    }
}

/// Replaces the errors of an object that are past the limit with one that counts them.
fn shorten(findings: &mut Vec<Finding>) {
    let more = findings.len().saturating_sub(MAX_REPORTED_ERRORS);
    if more > 1 {
        findings.truncate(MAX_REPORTED_ERRORS + 1);
        let last = &mut findings[MAX_REPORTED_ERRORS];
        *last = Finding {
            at: last.at,
            path: String::new(),
            message: format!("has {more} more errors"),
            hint: None,
        };
    }
}

/// Returns an error that is about a file as a whole, and not about one of its objects.
fn text_error(source: &str, at: Position, message: String) -> ManifestError {
    ManifestError::new(source, None, Finding { at, path: String::new(), message, hint: None })
}

/// Returns the items of a `List`, or of a list of one kind as the API returns it (`HTTPRouteList`), whose
/// items may omit apiVersion and kind.
fn list_items(node: &mut Node) -> Option<Vec<Node>> {
    let kind = node.text("kind")?.strip_suffix("List")?.to_owned();
    let api_version = node.text("apiVersion")?.to_owned();
    if !kind.is_empty() && Kind::find(&kind).is_none() {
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
