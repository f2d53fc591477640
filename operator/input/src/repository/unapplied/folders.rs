//! Finds the folders in which Flux and Argo CD deploy a different set of files than Postern has read.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use postern_convert::json::{items, text};
use postern_explain::gaps::{Gap, Reach};
use postern_translate::kinds::ObjectRef;
use postern_translate::manifest::object_name;
use postern_translate::relations::GUARD_KINDS;
use serde_json::{Value, json};

use super::deployers::Deployer;
use super::sources::is_top;
use super::used::{self, is_routing};
use super::{OF_PODS, Search, digest, is_blank, mentions_routes, without_pods};
use crate::folder::{is_hidden, is_manifest};
use crate::location::location;
use crate::repository::documents::{Document, MARKS, parse};
use crate::repository::layout;
use crate::repository::patterns::{Pattern, first_ignored};
use crate::repository::render::RELEASE;
use crate::repository::tree::is_kustomization;

/// The annotations and labels with which an object tells Flux, Argo CD or Helm whether to deploy it.
const SKIPS: [&str; 4] = [
    "argocd.argoproj.io/hook",
    "helm.sh/hook",
    "kustomize.toolkit.fluxcd.io/reconcile",
    "kustomize.toolkit.fluxcd.io/ssa",
];
/// The values of the annotations and labels in `SKIPS` with which an object is deployed as usual.
const USUAL: [&str; 3] = ["enabled", "merge", "override"];
/// The comment with which a file tells Argo CD to skip it.
const SKIPS_FILE: &str = "+argocd:skip-file-rendering";
const LEFT_OUT: &str = "--exclude the files that it leaves out";

/// What all Flux and Argo CD objects together say about the deployed folders, for finding files that are read but not deployed.
#[derive(Default)]
pub(super) struct Folders {
    /// Whether a Flux or Argo CD object deploys files that cannot be determined, so that any file of the input may be deployed.
    pub may_be_any: bool,
    /// The top folders of the repositories that Flux deploys from.
    tops: BTreeSet<PathBuf>,
    /// The folders of the charts that Flux deploys from Git repositories.
    charts: BTreeSet<PathBuf>,
    /// The ignore lists of Flux sources. The key is the folder that a list applies to and the list's text. The value is its name
    /// in messages, such as "a `.sourceignore`".
    ignores: BTreeMap<(PathBuf, String), String>,
}

impl Deployer<'_> {
    /// Examines a folder that Flux deploys from this path of a source.
    pub fn folder_of_flux(&mut self, folder: &Path, path: &str, source: Option<&Document>) {
        let depth = Path::new(path).components().filter(|part| matches!(part, Component::Normal(_))).count();
        let top = folder.ancestors().nth(depth).unwrap_or(folder).to_owned();
        if let Some(source) = source
            && let Some(list) = source.value["spec"]["ignore"].as_str()
        {
            self.folders
                .ignores
                .insert((top.clone(), list.into()), format!("`spec.ignore` in `{}`", source.source.name));
        }
        self.folders.tops.insert(top);
        if self.search.tree.is_chart(folder) {
            self.folders.charts.insert(folder.to_owned());
        } else if self.search.tree.is_plain(folder) {
            for file in self.search.disk.below(folder) {
                self.unread_manifest("spec.path", folder, &file);
                // The artifacts of Flux have no symbolic links.
                if self.search.disk.path(&file).is_symlink()
                    && (self.search.matters(&file) || self.search.tree.has_folder(&file))
                {
                    self.left_out("spec.path", folder, &file);
                }
            }
            if is_top(path) {
                self.left_out_of_top("spec.path", folder, |file| {
                    file.extension().is_none_or(|it| it != "json")
                });
            }
        }
    }

    /// Examines the folder of an Application's source.
    pub fn folder_of_argo(&mut self, folder: &Path, source: &Value) {
        let (search, directory) = (self.search, &source["directory"]);
        let is_entered = |file: &Path| directory["recurse"] == true || file.parent() == Some(folder);
        for file in search.disk.below(folder).iter().filter(|file| is_entered(file)) {
            let name = file.file_name().unwrap_or_default().to_string_lossy();
            if name.starts_with(".argocd-source") {
                self.unread("spec.source.path", folder, file, |text| !sets_only_pods(text));
            } else if search.tree.is_plain(folder) && name.ends_with(".jsonnet") {
                self.unread("spec.source.path", folder, file, |_| true);
            } else if search.tree.is_plain(folder) {
                self.unread_manifest("spec.source.path", folder, file);
            }
        }
        if is_top(text(&source["path"])) && search.tree.is_plain(folder) {
            self.left_out_of_top("spec.source.path", folder, is_entered);
        }
        let patterns = ["exclude", "include"].map(|field| text(&directory[field]));
        if !search.tree.is_plain(folder) && (directory["recurse"] == true || patterns != ["", ""]) {
            // With `directory` set, Argo CD runs neither Helm nor Kustomize.
            return self.unapplied("spec.source.directory", directory);
        }
        if search.tree.is_chart(folder) && search.tree.kustomization(folder).is_none() {
            for file in search.tree.below(folder).filter(|file| search.tree.chart_of(file).is_none()) {
                if search.objects_of(file).iter().any(|(kind, _)| is_routing(kind.as_str())) {
                    self.left_out("spec.source.path", folder, file);
                }
            }
        }
        for (field, keeps_matches) in [("exclude", false), ("include", true)] {
            let Some(pattern) =
                directory[field].as_str().filter(|text| !text.is_empty()).map(Pattern::of_paths)
            else {
                continue;
            };
            let is_kept = |path: &Path| pattern.as_ref().is_some_and(|it| it.matches(path) == keeps_matches);
            for file in search.tree.below(folder).filter(|file| is_entered(file) && search.matters(file)) {
                if !file.strip_prefix(folder).is_ok_and(is_kept) {
                    self.left_out(&format!("spec.source.directory.{field}"), folder, file);
                }
            }
        }
    }

    /// Records a file that Postern has read, but that Flux or Argo CD may not deploy.
    fn left_out(&mut self, field: &str, folder: &Path, file: &Path) {
        let path = file.strip_prefix(folder).unwrap_or(file).display().to_string();
        self.note(Reach::Adds, field, &format!("may leave out `{path}`"), LEFT_OUT, &path.as_str().into());
    }

    /// For a Flux or Argo CD object that deploys the `top` folder of a repository, records the files with an
    /// AccessPolicy or RateLimitPolicy that it skips and nothing else deploys. The module `layout` does not follow top
    /// folders, so it misses these.
    fn left_out_of_top(&mut self, field: &str, top: &Path, is_taken: impl Fn(&Path) -> bool) {
        let search = self.search;
        let deployed = deployed_files(search);
        for (file, objects) in &search.used().files {
            if file.starts_with(top)
                && !is_taken(file)
                && !deployed.contains(file)
                && objects.iter().any(|(kind, _)| GUARD_KINDS.contains(kind))
            {
                self.left_out(field, top, file);
            }
        }
    }

    /// Records a file in a deployed folder that Postern skips for its name: a hidden manifest or kustomization, or
    /// `Kustomization`.
    fn unread_manifest(&mut self, field: &str, folder: &Path, file: &Path) {
        let is_hidden = file.strip_prefix(folder).is_ok_and(|path| path.iter().any(is_hidden));
        if file.ends_with("Kustomization") || is_hidden && is_kustomization(file) {
            self.unread(field, folder, file, |_| true);
        } else if is_hidden && is_manifest(file) {
            self.unread(field, folder, file, |text| text.contains("apiVersion") && may_route(text));
        }
    }

    /// Records a file that Flux or Argo CD reads and Postern does not, unless its text shows that it does not matter.
    fn unread(&mut self, field: &str, folder: &Path, file: &Path, matters: fn(&str) -> bool) {
        let text = self.search.disk.text(file);
        if text.as_deref().is_none_or(matters) && !self.search.excludes(file) {
            let predicate =
                format!("has `{}`, which is not read", file.strip_prefix(folder).unwrap_or(file).display());
            self.note(Reach::Adds, field, &predicate, self.fields.hint, &text.into());
        }
    }
}

/// Returns whether the text of an `.argocd-source.yaml` sets only fields about pods, such as the Argo CD Image Updater's images.
fn sets_only_pods(overrides: &str) -> bool {
    let is_of_pods =
        |parameter: &Value| text(&parameter["name"]).split('.').any(|key| OF_PODS.contains(&key));
    parse(overrides).iter().all(|document| {
        let (mut rest, parameters) = (without_pods(document), items(&document["helm"]["parameters"]));
        if let Some(listed) = rest.pointer_mut("/helm/parameters") {
            listed.take();
        }
        parameters.iter().all(is_of_pods) && is_blank(&rest)
    })
}

/// Returns whether a text may have routing objects, or deploy some.
fn may_route(text: &str) -> bool {
    mentions_routes(text) || MARKS.iter().any(|mark| text.contains(mark))
}

impl Search<'_> {
    fn objects_of(&self, file: &Path) -> &[ObjectRef] {
        self.used().files.get(file).map(Vec::as_slice).unwrap_or_default()
    }

    /// Returns whether a Gateway can depend on a file.
    fn matters(&self, file: &Path) -> bool {
        is_kustomization(file)
            || self.tree.text(file).is_some_and(may_route)
            || self.objects_of(file).iter().any(|(kind, key)| self.used().has(*kind, &key.name))
    }
}

impl Folders {
    /// Reports the files and objects that were read, but that Flux or Argo CD may not deploy.
    pub fn gaps(self, search: &Search<'_>) -> Vec<Gap> {
        let mut gaps = skipped(search);
        if search.options.root.is_empty() && !self.may_be_any {
            gaps.extend(unreached(search));
        }
        gaps.extend(self.ignored(search));
        gaps
    }

    /// Reports each `.sourceignore` and `spec.ignore` that matches a file that Flux would deploy.
    fn ignored(mut self, search: &Search<'_>) -> Vec<Gap> {
        let of_flux =
            search.rendering.deployed.iter().filter(|(_, tool)| matches!(tool, layout::Deployer::Flux(_)));
        let mut files = BTreeSet::from_iter(of_flux.map(|(source, _)| location(Path::new(&source.name))));
        files.retain(|file| {
            search.tree.text(file).is_some_and(|text| text.contains("kind")) || is_kustomization(file)
        });
        files.extend(self.charts.iter().flat_map(|chart| search.tree.below(chart)).map(Path::to_owned));
        let folders = BTreeSet::from_iter(files.iter().flat_map(|file| file.ancestors().skip(1)));
        for folder in folders.into_iter().filter(|folder| self.tops.iter().any(|top| folder.starts_with(top)))
        {
            let list = search.disk.text(&folder.join(".sourceignore"));
            self.ignores.extend(list.map(|list| ((folder.to_owned(), list), "a `.sourceignore`".into())));
        }
        let mut gaps = Vec::new();
        for ((folder, list), subject) in &self.ignores {
            if let Some(path) =
                first_ignored(list, files.iter().filter_map(|file| file.strip_prefix(folder).ok()))
            {
                let fact = format!("{subject} may leave out `{}`", path.display());
                let gap = Gap::new(Reach::Adds, fact, LEFT_OUT);
                gaps.push(Gap { digest: Some(digest((list, path))), is_wide: true, ..gap });
            }
        }
        gaps
    }
}

/// Returns the annotation or label with which an object asks Flux, Argo CD or Helm to leave it out.
pub(super) fn skip_mark(metadata: &Value) -> Option<&'static str> {
    SKIPS.into_iter().find(|key| {
        let mut values =
            ["annotations", "labels"].into_iter().filter_map(|field| metadata[field][*key].as_str());
        values.any(|value| !USUAL.contains(&&*value.to_lowercase()))
    })
}

/// Reports each deployed routing object that asks Flux, Argo CD or Helm to leave it out.
fn skipped(search: &Search<'_>) -> Vec<Gap> {
    let (loaded, mut gaps) = (&search.reading.loaded, Vec::new());
    let releases =
        search.reading.placed.iter().map(|it| &it.source).filter(|source| source.name.contains(RELEASE));
    for source in search.rendering.deployed.iter().map(|(source, _)| source).chain(releases) {
        let objects = search.objects_of(&location(Path::new(&source.name))).iter();
        for name @ (kind, key) in objects.filter(|(kind, _)| is_routing(kind.as_str())) {
            let mark = loaded.objects.get(*kind, key).and_then(|object| skip_mark(&json!(object.metadata())));
            if let Some(mark) = mark.or(source.text.contains(SKIPS_FILE).then_some(SKIPS_FILE)) {
                let fact = format!("`{mark}` in `{}` may leave out {kind} {}", source.name, object_name(key));
                let gap = Gap::new(Reach::Changes, fact, "--exclude the file if it is not deployed");
                let mut gap = Gap { digest: Some(digest(name)), ..gap };
                used::add_to(&mut gap, name, &loaded.objects);
                gaps.push(gap);
            }
        }
    }
    gaps
}

fn deployed_files(search: &Search<'_>) -> BTreeSet<PathBuf> {
    search.rendering.deployed.iter().map(|(source, _)| location(Path::new(&source.name))).collect()
}

/// Reports each routing object that neither Flux nor Argo CD deploys, in a folder of which they deploy other files.
fn unreached(search: &Search<'_>) -> Vec<Gap> {
    const HINT: &str = "name the folders that are applied by other means with --root";
    let deployed = deployed_files(search);
    let folders =
        search.texts.folders.iter().filter(|folder| deployed.iter().any(|file| file.starts_with(folder)));
    let folders = Vec::from_iter(folders);
    let any = Gap::new(Reach::Details, "only one version has files that Flux or Argo CD deploy", HINT);
    let mut gaps =
        vec![Gap { digest: Some(digest(folders.is_empty())), setting: Some("deployers".into()), ..any }];
    for (name @ (kind, key), origin) in search.reading.loaded.origins.iter().filter(|_| !folders.is_empty()) {
        let file = location(Path::new(&origin.source));
        let is_reached = deployed.contains(&file) || origin.source.contains(RELEASE);
        if is_routing(kind.as_str()) && !is_reached && folders.iter().any(|folder| file.starts_with(folder)) {
            // An AccessPolicy or RateLimitPolicy that may not be deployed must not make an `every` test pass. `Reach::Unknown`
            // leaves such tests undecided.
            let reach = if GUARD_KINDS.contains(kind) { Reach::Unknown } else { Reach::Details };
            let fact = format!("neither Flux nor Argo CD deploys {kind} {} at {origin}", object_name(key));
            gaps.push(Gap { digest: Some(digest(name)), ..Gap::new(reach, fact, HINT) });
        }
    }
    gaps
}
