//! Finds the gaps of a repository: the parts that were not read or not applied. [`postern_explain::gaps`] decides which matter.

mod charts;
mod deployers;
mod fields;
mod folders;
mod known;
mod layers;
mod patches;
mod skipped;
mod sources;
mod used;
mod values;
mod variables;
pub mod written;

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use postern_explain::gaps::{Gap, words};
use postern_translate::api::OWN_GROUP;
use postern_translate::manifest::Placement;
use serde_json::Value;

pub use self::layers::Layer;
use self::used::Used;
use super::disk::Disk;
use super::documents::{self, Document};
use super::render::Rendering;
use super::tree::{Tree, is_kustomization};
use super::{Reading, Texts};
use crate::location::join;
use crate::options::Options;

const RENDER: &str = "add --render";

/// The fields that say only which pods run. They change all the time, and no route depends on them.
const OF_PODS: [&str; 6] = ["env", "image", "images", "replicaCount", "replicas", "resources"];

/// The search for unread and unapplied parts in one version of a repository.
struct Search<'a> {
    texts: &'a Texts,
    reading: &'a Reading,
    rendering: &'a Rendering,
    disk: &'a Disk,
    options: &'a Options,
    tree: Tree,
    /// The deployed objects of Flux and Argo CD, and those that they refer to.
    documents: Vec<Document>,
    used: OnceCell<Used>,
    /// The selectors by which patches choose their targets.
    selectors: BTreeSet<&'a str>,
}

/// An unread or unapplied part of a repository, with the file that has it.
struct Located {
    file: PathBuf,
    gap: Gap,
}

/// Returns the parts of a repository that were not read or not applied when it was loaded.
pub(super) fn find(
    texts: &Texts,
    reading: &Reading,
    rendering: &Rendering,
    disk: &Disk,
    options: &Options,
) -> Vec<Gap> {
    let search = Search::new(texts, reading, rendering, disk, options);
    let mut unread = charts::find(&search);
    unread.extend(skipped::ingresses(&search));
    let mut gaps = layers::find(&search, &unread.iter().map(|found| &*found.file).collect());
    gaps.extend(unread.into_iter().map(|found| found.gap));
    gaps.extend(deployers::find(&search));
    gaps.extend(variables::find(&search));
    gaps.extend(skipped::others(&search));
    for gap in gaps.iter_mut().filter(|gap| options.render && gap.hint == RENDER) {
        gap.hint = "--render cannot build it, so pass its output with -f and --exclude the file";
    }
    gaps
}

impl<'a> Search<'a> {
    fn new(
        texts: &'a Texts,
        reading: &'a Reading,
        rendering: &'a Rendering,
        disk: &'a Disk,
        options: &'a Options,
    ) -> Self {
        let tree = Tree::new(texts.texts.iter().map(|(source, _)| source));
        let selectors = rendering.unbuilt.iter().flat_map(|layer| {
            ["annotationSelector", "labelSelector"].map(|field| words::fields(&layer.settings, field))
        });
        let selectors = selectors.flatten().filter_map(Value::as_str).collect();
        let documents = documents::of(&reading.placed);
        Self { texts, reading, rendering, disk, options, tree, documents, used: OnceCell::new(), selectors }
    }

    /// Returns whether a field is a label or an annotation that may decide which objects a patch changes.
    fn selects_by(&self, path: &[String]) -> bool {
        let [top, _, key, ..] = path else { return false };
        top == "metadata" && self.selectors.iter().any(|selector| selector.contains(key))
    }

    fn used(&self) -> &Used {
        self.used.get_or_init(|| Used::new(&self.reading.loaded, self.options))
    }

    fn excludes(&self, file: &Path) -> bool {
        self.texts.folders.iter().any(|folder| self.options.excludes(folder, file))
    }

    /// Returns whether `--root` names a folder.
    fn has_root(&self, folder: &Path) -> bool {
        self.options
            .root
            .iter()
            .any(|root| self.texts.find_root(&self.tree, root).is_ok_and(|root| root == folder))
    }

    fn documents(&self, file: &Path) -> Vec<Value> {
        self.tree.documents(file, &Placement::default())
    }

    /// Returns a list of `value`, which is part of `file`, and of the documents in the YAML and JSON files that its strings name.
    /// Fields about pods, such as `image`, are left out.
    fn with_files(&self, file: &Path, value: &Value) -> Value {
        let mut all = vec![without_pods(value)];
        let is_file = |text: &&str| [".yaml", ".yml", ".json"].iter().any(|end| text.ends_with(end));
        let find = |path: &str| {
            // Argo CD starts a path from the top of a repository with `$SOURCE/` or `/`. Kustomize generators allow `KEY=PATH`.
            let path = if path.starts_with(['$', '/']) {
                path.split_once('/')?.1
            } else {
                path.rsplit('=').next()?
            };
            let mut candidates = file.ancestors().skip(1).map(|folder| join(folder, path));
            candidates.find(|named| self.tree.text(named).is_some() && !is_kustomization(named))
        };
        let named = BTreeSet::from_iter(words::strings(&all[0]).into_iter().filter(is_file).filter_map(find));
        all.extend(
            named.iter().flat_map(|file| self.documents(file)).map(|document| without_pods(&document)),
        );
        all.into()
    }
}

/// Returns whether a text names the group of the Gateway API or our own.
fn mentions_routes(text: &str) -> bool {
    text.contains("gateway.networking.") || text.contains(OWN_GROUP)
}

/// Returns whether a value sets nothing.
fn is_blank(value: &Value) -> bool {
    value.is_null() || value == "" || value.as_object().is_some_and(|fields| fields.values().all(is_blank))
}

fn without_pods(value: &Value) -> Value {
    match value {
        Value::Array(items) => items.iter().map(without_pods).collect(),
        Value::Object(fields) => {
            // A field such as `resources` is kept if it contains whole objects: some charts deploy the manifests listed there.
            let kept = fields.iter().filter(|(name, field)| {
                !OF_PODS.contains(&name.as_str()) || !words::fields(field, "kind").is_empty()
            });
            Value::Object(kept.map(|(name, field)| (name.clone(), without_pods(field))).collect())
        }
        other => other.clone(),
    }
}

/// Returns a hash for comparisons within this process.
pub(super) fn digest(content: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    content.hash(&mut hasher);
    hasher.finish()
}
