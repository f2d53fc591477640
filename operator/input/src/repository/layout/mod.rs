//! Follows kustomizations, Flux Kustomizations and Argo CD Applications, to find the namespace and the variables of each file.
//!
//! Patches and other transformers are applied only with `--render`.

mod built;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_convert::json::items;
use postern_output::failure::{Failure, Message};
use postern_translate::manifest::{Placed, Placement, Treatment, Variables};
use serde_json::Value;

use super::argo;
use super::disk::Disk;
use super::flux::{self, Substitution, VariableSources};
use super::render::{Overlay, Rendering};
use super::tree::{Tree, is_kustomization};
use crate::location::{join, location};
use crate::options::Options;

/// The most file visits while following kustomizations. Overlays of overlays can multiply the visits.
const MAX_VISITS: usize = 200_000;
/// The longest chain of files that deploy each other.
const MAX_CHAIN: usize = 64;

/// The fields of a kustomization that list manifests and other kustomizations.
const RESOURCES: [&str; 3] = ["bases", "components", "resources"];
/// The fields of a kustomization that list files which Kustomize reads but does not deploy, such as patches. An entry is a path,
/// or an object with a field `path`.
const INPUTS: [&str; 7] = [
    "configurations",
    "generators",
    "patches",
    "patchesJson6902",
    "patchesStrategicMerge",
    "replacements",
    "transformers",
];

/// How the files of a repository are deployed.
pub struct Layout<'a> {
    walk: Walk<'a>,
    has_roots: bool,
}

/// What a file inherits from the files that deploy it.
#[derive(Clone, Default, Eq, Ord, PartialEq, PartialOrd)]
struct Context {
    placement: Placement,
    /// The `postBuild` variables that the Flux Kustomization which deploys this file patches into the Kustomizations in the file.
    for_children: Option<Arc<Substitution>>,
    /// Whether a Kustomize replacement sets the `targetNamespace` of the file's Flux Kustomizations to their own namespace.
    targets_own_namespace: bool,
    /// The tool that deploys the file, if any.
    deployer: Option<Deployer>,
    /// Whether the output of Kustomize takes the place of the file.
    is_built: bool,
}

/// A tool that deploys files.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub enum Deployer {
    /// Flux, with its variables.
    Flux(Arc<Substitution>),
    /// Argo CD.
    Argo,
}

struct Walk<'a> {
    tree: &'a Tree,
    disk: &'a Disk,
    variable_sources: Arc<VariableSources>,
    /// The variables of the command line, which take precedence over those of Flux.
    variables: Option<Arc<Variables>>,
    /// The file or folder at which the walk has begun.
    entry: PathBuf,
    /// The chain of files from `entry` to the current file.
    chain: Vec<PathBuf>,
    visits: usize,
    /// The contexts in which each file is deployed.
    deployed: BTreeMap<PathBuf, BTreeSet<Context>>,
    /// The files that are deployed by another file.
    reached: BTreeSet<PathBuf>,
    /// The files that kustomizations read without deploying them.
    inputs: BTreeSet<PathBuf>,
    /// The folders of the files that kustomizations list. The other files in them are not deployed.
    listed_folders: BTreeSet<PathBuf>,
    /// The folders whose deployed files are all known: plain folders that Flux or Argo CD deploy, and the folders of the
    /// kustomizations that Flux builds. Any other file in such a folder is not deployed.
    closed_folders: BTreeSet<PathBuf>,
    /// Whether kustomizations are built.
    builds: bool,
    rendering: Rendering,
    /// What Kustomize and Helm have printed.
    outputs: Vec<Placed>,
}

/// Follows everything that the `roots` deploy. Without any, begins at each file that deploys others and is not deployed itself.
///
/// Fails if the files exceed `MAX_VISITS` or `MAX_CHAIN`.
pub fn find<'a>(
    tree: &'a Tree,
    disk: &'a Disk,
    roots: &[PathBuf],
    options: &Options,
) -> Result<Layout<'a>, Failure> {
    let variables = options.variables();
    let sources = Arc::new(VariableSources::find(tree));
    let mut walk = Walk::new(tree, disk, sources.clone(), variables.clone());
    walk.builds = options.render;
    roots.iter().for_each(|root| walk.begin(root));
    if roots.is_empty() {
        let deploys = |(file, text): &(&Path, &str)| match is_kustomization(file) {
            true => !is_component(text),
            false => has_deployer(text),
        };
        let entries = Vec::from_iter(tree.files().filter(deploys).map(|(file, _)| file));
        let mut trial = Walk::new(tree, disk, sources, variables);
        for entry in &entries {
            if !trial.reached.contains(*entry) {
                trial.begin(entry);
            }
        }
        let is_root = |entry: &Path| !trial.reached.contains(entry) && !trial.is_disabled(entry);
        entries.into_iter().filter(|entry| is_root(entry)).for_each(|entry| walk.begin(entry));
        walk.visits = walk.visits.max(trial.visits);
    }
    if walk.visits > MAX_VISITS {
        return Err(too_much());
    }
    Ok(Layout { walk, has_roots: !roots.is_empty() })
}

/// Returns the failure for kustomizations that deploy more than can be read.
pub fn too_much() -> Failure {
    let fact = "the kustomizations of the input deploy more manifests than can be read";
    Failure::Unreadable(Message::new(fact).hint("select one cluster or overlay with --root"))
}

fn is_component(text: &str) -> bool {
    text.lines().any(|line| line.trim_end() == "kind: Component")
}

fn has_deployer(text: &str) -> bool {
    text.contains(flux::GROUP) && (text.contains("path") || text.contains("patches"))
        || text.contains(argo::GROUP) && text.contains("destination")
}

impl Layout<'_> {
    /// Returns one copy of a file for each combination of namespace and variables with which it is deployed.
    pub fn place(&self, Placed { source, placement: written }: Placed) -> Vec<Placed> {
        let (walk, file) = (&self.walk, location(Path::new(&source.name)));
        let contexts = walk.deployed.get(&file);
        let is_listed_nowhere = || {
            let folder = file.parent().unwrap_or(&file);
            walk.listed_folders.contains(folder)
                || walk.tree.kustomization(folder).is_some()
                || walk.is_disabled(&file)
        };
        // Without the application that installs a chart, not even the namespace of its plain manifests is known.
        let is_template =
            walk.tree.chart_of(&file).is_some() && (contexts.is_none() || source.text.contains("{{"));
        let treatment = match contexts {
            None if walk.inputs.contains(&file) => Treatment::Patch,
            None if self.has_roots => Treatment::Elsewhere,
            _ if is_template => Treatment::Template,
            None if is_listed_nowhere() => Treatment::Unlisted,
            _ => Treatment::Found,
        };
        let placements = match contexts {
            Some(contexts) => BTreeSet::from_iter(
                contexts.iter().filter(|context| !context.is_built).map(|context| &context.placement),
            ),
            None => BTreeSet::from([&written]),
        };
        let is_kustomized = file.parent().is_some_and(|folder| walk.listed_folders.contains(folder));
        let place = |placement: &Placement| {
            let placement = Placement {
                treatment,
                accepts_encrypted: true,
                announces: true,
                is_kustomized,
                is_unlimited: written.is_unlimited,
                ..placement.clone()
            };
            Placed { source: source.clone(), placement }
        };
        placements.into_iter().map(place).collect()
    }
}

impl<'a> Walk<'a> {
    fn new(
        tree: &'a Tree,
        disk: &'a Disk,
        variable_sources: Arc<VariableSources>,
        variables: Option<Arc<Variables>>,
    ) -> Self {
        Self {
            tree,
            disk,
            variable_sources,
            variables,
            entry: PathBuf::new(),
            chain: Vec::new(),
            visits: 0,
            deployed: BTreeMap::new(),
            reached: BTreeSet::new(),
            inputs: BTreeSet::new(),
            listed_folders: BTreeSet::new(),
            closed_folders: BTreeSet::new(),
            builds: false,
            rendering: Rendering::default(),
            outputs: Vec::new(),
        }
    }

    /// Returns whether an undeployed file is in a folder that Flux or Argo CD manage, like an application that is commented out.
    fn is_disabled(&self, file: &Path) -> bool {
        file.ancestors().any(|folder| self.closed_folders.contains(folder))
    }

    fn close(&mut self, folder: &Path) {
        if !self.entry.starts_with(folder) {
            self.closed_folders.insert(folder.to_owned());
        }
    }

    fn begin(&mut self, entry: &Path) {
        self.entry = entry.to_owned();
        self.path(entry, &self.fresh());
    }

    /// Returns the context of a file that inherits nothing.
    fn fresh(&self) -> Context {
        Context {
            placement: Placement { variables: self.variables.clone(), ..Placement::default() },
            ..Context::default()
        }
    }

    /// Follows a deployed file, or the files that a deployed folder contributes.
    fn path(&mut self, path: &Path, context: &Context) {
        self.files_of(path).iter().for_each(|file| self.file(file, context));
    }

    /// Returns the files that deploying a path starts from: the file itself, or a folder's kustomization. For a folder without
    /// one, these are all files below it, as in Flux, except that a subfolder with a kustomization contributes only that file.
    fn files_of(&mut self, path: &Path) -> Vec<PathBuf> {
        let tree = self.tree;
        if let Some(file) = tree.text(path).map(|_| path.to_owned()).or_else(|| tree.kustomization(path)) {
            return vec![file];
        }
        let mut files = Vec::new();
        for file in tree.below(path).take((MAX_VISITS + 1).saturating_sub(self.visits)) {
            let folders = file.ancestors().skip(1).take_while(|folder| *folder != path);
            let outermost = folders.filter_map(|folder| tree.kustomization(folder)).last();
            if outermost.is_none_or(|it| it == file) {
                files.push(file.to_owned());
            }
            self.visits += 1;
        }
        files
    }

    fn file(&mut self, file: &Path, context: &Context) {
        self.visits += 1;
        // Cycles are normal: Flux and Argo CD usually deploy the files that configure them.
        if self.chain.iter().any(|it| it == file) || self.visits > MAX_VISITS {
            return;
        }
        if self.chain.len() >= MAX_CHAIN {
            self.visits = MAX_VISITS + 1;
            return;
        }
        if !self.chain.is_empty() {
            self.reached.insert(file.to_owned());
        }
        if self.builds && !context.is_built && is_kustomization(file) && self.build_alone(file, context) {
            return;
        }
        if !self.deployed.entry(file.to_owned()).or_default().insert(context.clone()) {
            return;
        }
        let tree = self.tree;
        self.rendering.deployed.extend(tree.source(file).cloned().zip(context.deployer.clone()));
        self.chain.push(file.to_owned());
        if is_kustomization(file) {
            let documents = tree.documents(file, &Placement::default());
            documents.iter().take(1).for_each(|it| self.kustomization(file, it, context));
        } else if !context.is_built && tree.text(file).is_some_and(has_deployer) {
            self.deployers(file, &tree.documents(file, &context.placement), context);
        }
        self.chain.pop();
    }

    /// Follows the objects of Flux and Argo CD among the documents of a file.
    fn deployers(&mut self, file: &Path, documents: &[Value], context: &Context) {
        for document in documents {
            self.flux(file, document, context);
            for application in argo::applications(self.tree, file, document) {
                argo::sources(&application).for_each(|source| self.argo(file, &application, source));
            }
        }
    }

    /// Follows a source of an Application. Of a plain folder, Argo CD enters subfolders only if it is told to.
    fn argo(&mut self, file: &Path, application: &Value, source: &Value) {
        let Some(folder) = source["path"].as_str().and_then(|path| self.tree.folder_from_top(file, path))
        else {
            return;
        };
        let mut files: Vec<PathBuf> = if self.tree.is_plain(&folder)
            && source["directory"]["recurse"] != true
            && source["plugin"].is_null()
        {
            self.tree.below(&folder).filter(|it| it.parent() == Some(&folder)).map(Path::to_owned).collect()
        } else {
            self.files_of(&folder)
        };
        // Argo CD ignores extensions in upper case, such as `.YAML`.
        files.retain(|file| {
            file.extension().is_some_and(|end| end == "yaml" || end == "yml" || end == "json")
        });
        let namespace = application["spec"]["destination"]["namespace"].as_str();
        let mut context = Context { deployer: Some(Deployer::Argo), ..self.fresh() };
        context.placement.default_namespace =
            namespace.filter(|it| !it.is_empty() && !it.contains("{{")).map(Into::into);
        self.deploy(file, &folder, files, &source["kustomize"], &context);
    }

    fn kustomization(&mut self, file: &Path, settings: &Value, context: &Context) {
        let folder = file.parent().unwrap_or(file);
        let paths = |fields: &[&str]| {
            let entries = fields.iter().flat_map(|field| items(&settings[*field]));
            Vec::from_iter(
                entries.filter_map(|it| it.as_str().or(it["path"].as_str())).map(|it| join(folder, it)),
            )
        };
        let mut context = context.clone();
        // The namespace of the outermost kustomization wins.
        if context.placement.namespace.is_none() {
            context.placement.namespace =
                settings["namespace"].as_str().filter(|it| !it.is_empty()).map(Into::into);
        }
        // A component transforms all resources of the kustomization that includes it.
        let components = paths(&["components"]).into_iter().filter_map(|it| self.tree.kustomization(&it));
        let mut replacements =
            std::iter::once(file.to_owned()).chain(paths(&["replacements"])).chain(components);
        context.targets_own_namespace |= replacements
            .any(|it| self.tree.text(&it).is_some_and(|text| text.contains("spec.targetNamespace")));
        if matches!(context.deployer, Some(Deployer::Flux(_))) {
            self.close(folder);
        }
        self.inputs.extend(paths(&INPUTS));
        if context.is_built {
            let generated =
                items(&settings["configMapGenerator"]).iter().flat_map(|map| items(&map["files"]));
            let values = items(&settings["helmCharts"]).iter().map(|chart| &chart["valuesFile"]);
            let read = generated.chain(values).filter_map(|entry| entry.as_str()?.rsplit('=').next());
            for input in read.map(|path| join(folder, path)).chain(paths(&INPUTS)) {
                self.deployed.entry(input).or_default().insert(context.clone());
            }
        } else {
            self.leave_unbuilt(
                file,
                settings.clone(),
                Some(paths(&RESOURCES)),
                &paths(&["components"]),
                &context,
            );
        }
        for path in paths(&RESOURCES) {
            if self.tree.text(&path).is_some() {
                self.listed_folders.extend(path.parent().map(Path::to_owned));
            }
            self.path(&path, &context);
        }
    }

    /// Follows a document if it is a Flux Kustomization, which inherits only what its parent patches into it.
    fn flux(&mut self, file: &Path, document: &Value, parent: &Context) {
        let spec = &document["spec"];
        if !flux::is_kustomization(document) {
            return;
        }
        let Some(folder) = spec["path"].as_str().and_then(|path| self.tree.folder_from_top(file, path))
        else {
            // `spec.path` names no folder of the input. It may be the top of this repository or of another one in the input, so
            // the Kustomization's settings are recorded as possibly applying to any file.
            return self.leave_unbuilt(
                file,
                Overlay::new(spec, file).settings.into(),
                None,
                &[],
                &self.fresh(),
            );
        };
        let own_namespace = parent.placement.namespace.as_deref().filter(|_| parent.targets_own_namespace);
        let namespace = own_namespace.or(spec["targetNamespace"].as_str()).map(String::from);
        let own = self.variable_sources.variables(&spec["postBuild"], &self.entry);
        let given = self.variables.as_deref().cloned().map(Substitution::new);
        let merged = [own, parent.for_children.as_deref().cloned(), given]
            .into_iter()
            .flatten()
            .reduce(Substitution::then);
        let variables = merged.as_ref().map(|merged| Arc::new(merged.values.clone()));
        let context = Context {
            placement: Placement { namespace, variables, ..Placement::default() },
            for_children: self.variable_sources.for_children(spec, &self.entry).map(Arc::new),
            deployer: Some(Deployer::Flux(Arc::new(merged.unwrap_or_default()))),
            ..Context::default()
        };
        // Flux takes no JSON unless a kustomization lists it.
        let mut files = self.files_of(&folder);
        files.retain(|file| file.extension().is_some_and(|end| end == "yaml" || end == "yml"));
        self.deploy(file, &folder, files, spec, &context);
    }
}
