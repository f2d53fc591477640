//! Finds the loaded objects that kustomizations would change if they were built.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use postern_config::Hostname;
use postern_convert::json::{items, text};
use postern_explain::gaps::{Gap, Reach, words};
use postern_translate::kinds::{Kind, ObjectRef};
use postern_translate::manifest::{Placement, object_name};
use serde_json::{Value, json};

use super::charts::is_key_of_routes;
use super::known::{Effect, Fields};
use super::patches::Patch;
use super::used::{self, is_routing};
use super::{RENDER, Search, digest, without_pods};
use crate::repository::tree::is_kustomization;

/// The work limit for examining all kustomizations, where checking one file or object is one look. Beyond the limit, a single
/// message reports the remaining kustomizations as not applied.
const MAX_LOOKS: usize = 5_000_000;
/// How much serializing one object counts towards the work limit `MAX_LOOKS`.
const LOOKS_OF_OBJECT: usize = 20;
/// How much parsing one file counts towards the work limit `MAX_LOOKS`.
const LOOKS_OF_FILE: usize = 100;

/// The kinds that deploy other files.
const DEPLOYERS: [&str; 3] = ["Application", "ApplicationSet", "Kustomization"];
/// The fields in the `spec` of a deploying kind that choose the deployed files, or the names of their objects.
const DEPLOYING: [&str; 8] =
    ["components", "destination", "namePrefix", "nameSuffix", "path", "source", "sources", "targetNamespace"];

/// A kustomization that was not built, or the settings that Flux or Argo CD add to one.
pub struct Layer {
    /// The file that has the kustomization or the settings.
    pub file: PathBuf,
    /// The fields of the kustomization.
    pub settings: Value,
    /// The files and further kustomizations that the kustomization lists. `None` if it may list any file.
    pub members: Option<Vec<PathBuf>>,
    /// The kustomization files of the components that the kustomization includes.
    pub components: Vec<PathBuf>,
    /// The namespace and the variables that the kustomization's output gets.
    pub placement: Placement,
}

impl Layer {
    pub(super) fn folder(&self) -> &Path {
        self.file.parent().unwrap_or(&self.file)
    }
}

/// The examination of one field of a kustomization that was not built.
pub(super) struct Step<'a> {
    pub search: &'a Search<'a>,
    pub layer: &'a Layer,
    pub field: &'a str,
    /// Whether the module `layout` has already applied the kustomization's `namespace` to all objects that it includes.
    pub applies_namespace: bool,
    scope: &'a Scope<'a>,
    gaps: &'a mut Vec<Gap>,
}

/// The files that a kustomization and its components apply to, with the namespace and the variables that they get.
struct Scope<'a> {
    files: BTreeSet<&'a Path>,
    /// The files with Helm releases that were not rendered or Ingresses that were skipped. They are already reported as unread.
    unread: Vec<&'a Path>,
    placement: &'a Placement,
    looks: &'a Cell<usize>,
}

impl Scope<'_> {
    /// Returns those of a file's `objects` that belong to this kustomization. A base that several overlays include is loaded once
    /// for each overlay's namespace, and the copies in the other namespaces are left out.
    fn own<'n>(&self, objects: &'n [ObjectRef]) -> impl Iterator<Item = &'n ObjectRef> {
        let place =
            |(kind, key): &'n ObjectRef| if *kind == Kind::Namespace { &key.name } else { &key.namespace };
        let own =
            self.placement.namespace.as_ref().filter(|own| objects.iter().any(|name| place(name) == *own));
        objects.iter().filter(move |name| place(name).is_empty() || own.is_none_or(|own| own == place(name)))
    }

    /// Adds `looks` to the work done so far, and returns whether the total is still within `MAX_LOOKS`.
    fn admits(&self, looks: usize) -> bool {
        self.looks.set(self.looks.get().saturating_add(looks));
        self.looks.get() <= MAX_LOOKS
    }
}

/// Reports what all unbuilt kustomizations would change. The files in `unread` are already reported as unread.
pub(super) fn find(search: &Search<'_>, unread: &BTreeSet<&Path>) -> Vec<Gap> {
    let of_files = search.rendering.unbuilt.iter().filter(|layer| is_kustomization(&layer.file));
    let by_file = BTreeMap::from_iter(of_files.map(|layer| (&*layer.file, layer)));
    let (mut all, looks) = (Vec::new(), Cell::new(0));
    for owner in search.rendering.unbuilt.iter().filter(|layer| layer.settings["kind"] != "Component") {
        let files = match owner.members {
            Some(_) => BTreeSet::from_iter(closure(&by_file, owner, |layer| {
                layer.members.as_deref().unwrap_or_default()
            })),
            None => search.tree.files().map(|(file, _)| file).collect(),
        };
        let unread =
            files.iter().copied().chain([&*owner.file]).filter(|file| unread.contains(file)).collect();
        let scope = Scope { files, unread, placement: &owner.placement, looks: &looks };
        let components = closure(&by_file, owner, |layer| &layer.components);
        let mut gaps = Vec::new();
        for layer in components.iter().filter_map(|file| by_file.get(file).copied()).chain([owner]) {
            let applies_namespace = is_kustomization(&layer.file) && layer.file == owner.file;
            for (field, value) in BTreeMap::from_iter(layer.settings.as_object().into_iter().flatten()) {
                let mut step =
                    Step { search, layer, field, applies_namespace, scope: &scope, gaps: &mut gaps };
                let entries = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
                let set = entries.iter().filter(|entry| !entry.is_null() && **entry != "");
                set.take_while(|_| scope.admits(1)).for_each(|entry| step.examine(entry));
            }
        }
        all.append(&mut gaps);
        if !scope.admits(scope.files.len()) {
            all.push(super::written::too_much());
            break;
        }
    }
    all
}

/// Returns the files that a kustomization includes, directly or through further kustomizations.
fn closure<'a>(
    by_file: &BTreeMap<&Path, &'a Layer>,
    first: &'a Layer,
    next: fn(&Layer) -> &[PathBuf],
) -> Vec<&'a Path> {
    let (mut files, mut seen, mut pending) = (Vec::new(), BTreeSet::new(), vec![first]);
    while let Some(layer) = pending.pop() {
        for file in next(layer).iter().map(PathBuf::as_path).filter(|file| seen.insert(*file)) {
            files.push(file);
            pending.extend(by_file.get(file).copied());
        }
    }
    files
}

impl<'a> Step<'a> {
    pub fn object(&self, (kind, key): &ObjectRef) -> Value {
        self.scope.admits(LOOKS_OF_OBJECT);
        json!(self.search.reading.loaded.objects.get(*kind, key))
    }

    /// Returns the objects in which a patch can change something that a Gateway depends on.
    pub fn reached(&self, patch: &Patch) -> Vec<&'a ObjectRef> {
        if !self.scope.admits(self.scope.files.len()) {
            return Vec::new();
        }
        let used = self.search.used();
        let affix = |field: &str| text(&self.layer.settings[field]);
        let renames = ["namePrefix", "nameSuffix"].contains(&self.field);
        let is_used = |kind: Kind, name: &str| {
            used.has(kind, name) || used.has(kind, &[affix("namePrefix"), name, affix("nameSuffix")].concat())
        };
        let objects = self
            .scope
            .files
            .iter()
            .filter_map(|file| used.files.get(*file))
            .flat_map(|all| self.scope.own(all));
        let reached = objects.filter(|(kind, key)| {
            self.scope.admits(1)
                && patch.may_select(kind.as_str(), &key.name)
                && is_used(*kind, &key.name)
                && !(renames && *kind == Kind::Namespace)
                && patch.paths.iter().any(|path| used.reads(*kind, path))
        });
        Vec::from_iter(BTreeSet::from_iter(reached))
    }

    pub fn objects_with(&self, has: fn(&Value) -> bool) -> Vec<&'a ObjectRef> {
        let all = self.reached(&Patch::of_all(Value::Null));
        all.into_iter().filter(|name| has(&self.object(name))).collect()
    }

    pub fn change_all(&mut self, patches: impl IntoIterator<Item = Patch>) {
        for patch in patches {
            self.change(&patch, &self.reached(&patch));
            self.change_unread(&patch);
            let changes_pods = self.changes_pods(&patch);
            if changes_pods || patch.paths.iter().any(|path| self.search.selects_by(path)) {
                let gap = self.gap(Reach::Details, &json!([patch.target, patch.content]));
                self.gaps.push(Gap { changes_pods, ..gap });
            }
        }
    }

    /// Returns whether a patch can change the ports of a workload's pods, or a label by which a Service selects them.
    fn changes_pods(&self, patch: &Patch) -> bool {
        const LABELS: &str = "spec.template.metadata.labels.";
        let changes_labels =
            |path: String| match path.strip_prefix(LABELS).or(path.strip_prefix("metadata.labels.")) {
                Some(label) => self.search.used().labels_of_pods.contains(label),
                None => LABELS.starts_with(&path),
            };
        let mut workloads = self.search.reading.loaded.generated.pods.iter();
        (patch.paths.iter().map(|path| path.join(".")).any(changes_labels)
            || patch.content.to_string().contains("containerPort"))
            && workloads.any(|it| patch.may_select(&it.kind, &it.key.name))
    }

    /// Records that a patch which Postern has not applied can change the `reached` objects.
    pub fn change(&mut self, patch: &Patch, reached: &[&ObjectRef]) {
        let Some((kind, key)) = reached.first() else { return };
        let mut gap = self.gap(Reach::Changes, &patch.content);
        gap.fact += &format!(", and can change {kind} {}", object_name(key));
        let objects = Vec::from_iter(reached.iter().map(|name| self.object(name)));
        reached.iter().for_each(|name| used::add_to(&mut gap, name, &self.search.reading.loaded.objects));
        // Reordering the patches of one object can change the result, so the hash includes that of the object's previous patch.
        let earlier = self.gaps.iter().rfind(|other| !other.objects.is_disjoint(&gap.objects));
        let content = (gap.digest, patch, reached, earlier.map(|other| other.digest));
        gap.digest = gap.digest.and(Some(digest(content)));
        if patch.paths.iter().all(|path| path.get(..2).is_some_and(|top| top == ["spec", "rules"])) {
            gap.hosts = hosts(&objects).unwrap_or_default();
        }
        self.gaps.push(gap);
    }

    /// Records the changes of a patch that copies from the object that `source` selects.
    pub fn change_from(&mut self, source: &Value, patch: Patch, reached: &[&ObjectRef]) {
        if reached.is_empty() {
            return;
        }
        let name = text(source.get("name").unwrap_or(&source["kind"]));
        let mut content = vec![patch.content];
        for file in self.scope.files.iter().copied().chain([&*self.layer.file]) {
            // Every kustomization is searched, since it may generate or patch the object that a Kustomize
            // replacement copies from.
            let may_have =
                is_kustomization(file) || self.search.tree.text(file).is_some_and(|text| text.contains(name));
            if may_have && self.scope.admits(LOOKS_OF_FILE) {
                let documents = self.search.with_files(file, &self.search.documents(file).into());
                content.extend(documents.to_string().contains(name).then_some(documents));
            }
        }
        self.change(&Patch { content: if_known(content.into()), ..patch }, reached);
    }

    /// Records what a patch may do to objects that are not translated: Flux and Argo CD objects, and Ingresses that were skipped.
    pub fn change_unread(&mut self, patch: &Patch) {
        let content = json!([patch.target, without_pods(&patch.content)]);
        let names = |kind: &&str| !patch.target["kind"].is_null() && patch.may_select_kind(kind);
        let is_of_deployer = DEPLOYERS.iter().any(names);
        let has_routing = || {
            let words = words::all(&patch.content.to_string().replace("\\n", " ").into());
            words.iter().any(|word| is_routing(word) || is_key_of_routes(word))
        };
        let changes_ingress = || {
            patch.may_select_kind("Ingress")
                && patch.paths.iter().any(|path| self.search.used().reads(Kind::Ingress, path))
        };
        // Patches of a HelmRelease's chart or values do not count here. The last branch below records them, but only if the
        // release is itself reported as unrendered.
        let writes_unread = |kind: &str, fields: &Fields| {
            let mut paths = patch.paths.iter().filter_map(|path| path.strip_prefix(&["spec".to_owned()]));
            paths.any(|path| match fields.effect(&path.join(".")) {
                Some(Effect::Harmless) => false,
                Some(Effect::Compared | Effect::Unknown) => true,
                Some(Effect::Applied) | None => kind != "HelmRelease",
            })
        };
        if is_of_deployer && patch.writes(&DEPLOYING)
            || (is_of_deployer || names(&"HelmRelease")) && has_routing()
        {
            self.note(Reach::Adds, &content);
        } else if Fields::all().any(|(kind, fields)| names(&kind) && writes_unread(kind, fields)) {
            self.note(Reach::Details, &content);
        } else if patch.may_select_kind("HelmRelease")
            && patch.writes(&["chart", "chartRef", "postRenderers", "values", "valuesFrom"])
            || is_routing(text(&patch.target["kind"]))
            || changes_ingress()
        {
            self.note_if_unread(&content, "");
        }
    }

    /// Records the current field as not applied, if it may affect an unrendered Helm release or a skipped Ingress. That is
    /// assumed if the kustomization includes a file with such an object, and the file's text contains `mark`.
    pub fn note_if_unread(&mut self, content: &Value, mark: &str) {
        if self
            .scope
            .unread
            .iter()
            .any(|file| self.search.tree.text(file).is_some_and(|text| text.contains(mark)))
        {
            self.note(Reach::Details, content);
        }
    }

    /// Records that the kustomization field being examined is not applied, without saying which objects it would change.
    pub fn note(&mut self, reach: Reach, content: &Value) {
        self.gaps.push(self.gap(reach, content));
    }

    /// Records that an entry of a kustomization, such as a URL in `resources`, adds objects that are not in the input.
    pub fn note_missing(&mut self, entry: &Value) {
        let mut gap = self.gap(Reach::Adds, entry);
        gap.fact += " in full, since it has objects from outside the input";
        if !self.search.options.render {
            gap.hint = "add --render, or --exclude the entry as it is written if it has no routes";
        }
        // `words` is for the names of objects and hosts that the entry mentions. The segments of a path or URL are no such names.
        gap.words.clear();
        self.gaps.push(gap);
    }

    /// Describes the kustomization field being examined as not applied. `content` is the field's value, or null if that could not
    /// be read, in which case `diff` assumes that it may have changed.
    fn gap(&self, reach: Reach, content: &Value) -> Gap {
        let file = &self.layer.file;
        let name = self.search.tree.name(file).map_or_else(|| file.display().to_string(), String::from);
        let written = content.to_string();
        let variables = self.scope.placement.variables.as_deref().into_iter().flatten();
        let variables = Vec::from_iter(variables.filter(|(name, _)| written.contains(name.as_str())));
        Gap {
            digest: (!content.is_null()).then(|| digest((self.field, content, variables))),
            words: words::all(content),
            ..Gap::new(reach, format!("`{}` in `{name}` is not applied", self.field), RENDER)
        }
    }
}

/// Returns `content`, or null (unknown) if it has a ConfigMap or Secret generator with `envs` or `files`. Such files are usually
/// not manifests, so they were not read.
pub(super) fn if_known(content: Value) -> Value {
    let is_known = ["envs", "files"].iter().all(|field| words::fields(&content, field).is_empty());
    if is_known { content } else { Value::Null }
}

/// Returns the hostnames of objects, if all of them have some.
fn hosts(objects: &[Value]) -> Option<Vec<Hostname>> {
    let lists = || objects.iter().map(|object| items(&object["spec"]["hostnames"]));
    lists()
        .all(|list| !list.is_empty())
        .then(|| lists().flatten().map(|host| text(host).parse().ok()).collect())?
}
