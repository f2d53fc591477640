//! Reads folders as GitOps repositories: each manifest gets the namespace and variables that Kustomize, Flux or Argo CD give it.

mod argo;
pub mod assumed;
mod classes;
mod disk;
mod documents;
mod flux;
pub mod gateways;
mod layout;
mod patterns;
mod render;
mod scratch;
mod served;
mod tree;
mod unapplied;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_explain::gaps::Gap;
use postern_output::failure::{Failure, Message};
use postern_output::progress;
use postern_translate::kinds::Kind;
use postern_translate::manifest::{
    self, Cache, Generated, Loaded, Placed, Placement, Skip, Source, Treatment,
};

use self::disk::Disk;
use self::layout::Layout;
use self::render::Rendering;
use self::tree::Tree;
use super::messages::count;
use super::options::Options;
use super::revision;
use super::source::{Argument, ArgumentKind};
use super::text::ENCRYPTED;
use crate::file::Total;
use crate::location::{join, location, split_revision};

/// The longest chain of charts that install each other.
const MAX_NESTED_CHARTS: usize = 16;

/// The purpose for which manifests are read.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Purpose {
    /// To explain or check the manifests. Folders are read as Kustomize, Flux and Argo CD deploy them, and objects that are
    /// created only in the cluster get placeholders.
    Analysis,
    /// To serve the manifests. Every manifest counts as it is written, and no missing object gets a placeholder.
    Serving,
}

/// The texts of the files that a command line names.
pub struct Texts {
    /// Each text with the kind of the argument that it comes from.
    texts: Vec<(Arc<Source>, ArgumentKind)>,
    /// The folders of the command line, as they are written there.
    arguments: Vec<PathBuf>,
    /// The absolute paths of the folders in `arguments`.
    folders: Vec<PathBuf>,
    /// The files that git-crypt has encrypted.
    encrypted: Vec<Encrypted>,
    /// A cache of the objects that were parsed from earlier versions of the files.
    cache: Option<Rc<RefCell<Cache>>>,
}

/// A file that git-crypt has encrypted.
struct Encrypted {
    file: PathBuf,
    /// A hash of the encrypted bytes. git-crypt encrypts equal content to equal bytes, so the hash shows whether
    /// the file changed.
    digest: Option<u64>,
}

impl Encrypted {
    fn new(path: &Path) -> Self {
        let bytes = match split_revision(path) {
            Some((revision, path)) => revision::bytes(revision, path),
            None => std::fs::read(path).ok(),
        };
        Self { file: location(path), digest: bytes.map(unapplied::digest) }
    }
}

/// The texts of manifests, and the objects that were loaded from them.
pub struct Reading {
    /// The texts, each with the namespace and the variables that it is deployed with.
    pub placed: Vec<Placed>,
    /// The objects in the texts.
    pub loaded: Loaded,
    /// Warnings about how the files were read.
    pub warnings: Vec<String>,
    /// Why kustomizations or releases could not be rendered.
    pub failures: Vec<String>,
    /// Whether files of git-crypt were left out.
    pub has_encrypted_files: bool,
    /// The parts of the repository that were not read or not applied, such as patches and charts.
    pub gaps: Vec<Gap>,
}

impl Texts {
    /// Collects the texts of the files that `arguments` stand for. The name of each of the `sources` is the path of its file.
    pub fn new(arguments: &[Argument], sources: Vec<Source>) -> Self {
        let files =
            arguments.iter().flat_map(|it| it.files.iter().map(|file| (file.path.as_path(), it.kind)));
        let kinds = BTreeMap::from_iter(files);
        let with_kind = |source: Source| {
            let kind = kinds.get(Path::new(&source.name)).copied().unwrap_or(ArgumentKind::File);
            (Arc::new(source), kind)
        };
        let folders = arguments.iter().filter(|it| it.kind == ArgumentKind::Folder).map(|it| it.path.clone());
        let folders = Vec::from_iter(folders);
        let files = arguments.iter().flat_map(|argument| &argument.files);
        let encrypted = files.filter(|file| file.text.as_ref().is_err_and(|reason| reason == ENCRYPTED));
        Self {
            encrypted: encrypted.map(|file| Encrypted::new(&file.path)).collect(),
            texts: sources.into_iter().map(with_kind).collect(),
            folders: folders.iter().map(|folder| location(folder)).collect(),
            arguments: folders,
            cache: None,
        }
    }

    /// Lets the texts be loaded through a cache.
    pub fn with_cache(self, cache: &Rc<RefCell<Cache>>) -> Self {
        Self { cache: Some(Rc::clone(cache)), ..self }
    }

    fn as_written(&self, purpose: Purpose, options: &Options) -> Vec<Placed> {
        let (accepts_encrypted, variables) = (purpose == Purpose::Analysis, options.variables());
        let place = |(source, kind): &(Arc<Source>, ArgumentKind)| {
            let (announces, variables) =
                (accepts_encrypted && *kind != ArgumentKind::File, variables.clone());
            let is_unlimited = options.no_size_limit;
            let placement =
                Placement { accepts_encrypted, announces, is_unlimited, variables, ..Placement::default() };
            Placed { source: source.clone(), placement }
        };
        self.texts.iter().map(place).collect()
    }

    /// Opens the folders on disk only if files other than manifests can matter, because checking out a Git revision is slow.
    fn disk(&self, options: &Options) -> Result<Disk, Failure> {
        let has_tools = |(source, _): &(Arc<Source>, ArgumentKind)| {
            source.name.ends_with("Chart.yaml")
                || documents::MARKS.iter().any(|mark| source.text.contains(mark))
        };
        if options.render || self.texts.iter().any(has_tools) {
            Disk::open(&self.arguments)
        } else {
            Ok(Disk::default())
        }
    }

    /// Returns the texts as Flux, Argo CD and Kustomize deploy them. Fails if the folder of a `--root` is not in the input, or if
    /// following what is deployed exceeds a limit such as `MAX_NESTED_CHARTS`.
    fn as_deployed(&self, disk: &Disk, options: &Options) -> Result<(Vec<Placed>, Rendering), Failure> {
        let found = self.texts.iter().filter(|(_, kind)| *kind == ArgumentKind::Folder);
        let tree = Tree::new(found.map(|(source, _)| source));
        let roots =
            options.root.iter().map(|root| self.find_root(&tree, root)).collect::<Result<Vec<_>, _>>()?;
        let mut layout = layout::find(&tree, disk, &roots, options)?;
        if !options.render {
            return Ok((self.place(&layout, options)?, std::mem::take(layout.rendering())));
        }
        for _ in 0..MAX_NESTED_CHARTS {
            let mut placed = self.place(&layout, options)?;
            let rendered = layout.rendering().new_releases(&tree, disk, &placed, options);
            if rendered.is_empty() {
                layout.rendering().settle(&tree, &mut placed);
                return Ok((placed, std::mem::take(layout.rendering())));
            }
            layout.add(rendered)?;
        }
        Err(layout::too_much())
    }

    fn place(&self, layout: &Layout<'_>, options: &Options) -> Result<Vec<Placed>, Failure> {
        let mut placed = Vec::new();
        for (written, (_, kind)) in self.as_written(Purpose::Analysis, options).into_iter().zip(&self.texts) {
            match kind {
                ArgumentKind::Folder => placed.extend(layout.place(written)),
                ArgumentKind::File | ArgumentKind::Built => placed.push(written),
            }
        }
        placed.extend(layout.outputs(options));
        if !Total::new(options.no_size_limit).admits(placed.iter().map(|it| it.source.text.len()).sum()) {
            return Err(layout::too_much());
        }
        Ok(placed)
    }

    /// Finds the folder that `--root` names: relative to the current folder, or else to a folder of the command line. The second
    /// form lets one `--root` apply to both versions in `diff OLD NEW`.
    fn find_root(&self, tree: &Tree, root: &Path) -> Result<PathBuf, Failure> {
        let inside = self.folders.iter().map(|folder| join(folder, root));
        std::iter::once(location(root)).chain(inside).find(|path| tree.has_folder(path)).ok_or_else(|| {
            let fact = format!("--root `{}` is not a folder with manifests in the input", root.display());
            let hint = "pass the whole repository with -f, and one of its folders with --root: `-f . --root clusters/prod`";
            Failure::Usage(Message::new(fact).hint(hint))
        })
    }
}

impl Reading {
    fn new(texts: &Texts, mut placed: Vec<Placed>, options: &Options, namespace: &str) -> Self {
        placed.iter_mut().for_each(|it| it.placement.reads_ingresses = options.ingresses.ingress);
        let size = placed.iter().map(|it| it.source.text.len()).sum::<usize>().div_ceil(1 << 20);
        let mut loaded =
            progress::during(&format!("reading {size} MiB of manifests"), || match &texts.cache {
                Some(cache) => cache.borrow_mut().load_into(&placed, namespace),
                None => manifest::load_into(&placed, namespace),
            });
        let warnings = apply_options(&mut loaded, options);
        let mut reading = Self {
            placed,
            loaded,
            warnings,
            failures: Vec::new(),
            has_encrypted_files: false,
            gaps: Vec::new(),
        };
        options.assume.iter().cloned().for_each(|(kind, key)| reading.loaded.generated.add(kind, key));
        if options.assume_secrets || !texts.encrypted.is_empty() {
            reading.loaded.generated.add(Kind::Secret, ObjectKey::new(Generated::ANY, Generated::ANY));
        }
        if !texts.encrypted.is_empty() {
            reading.has_encrypted_files = true;
            reading.warnings.push(format!(
                "ignored {} {ENCRYPTED}",
                count(texts.encrypted.len(), "file that is", "files that are")
            ));
        }
        reading
    }

    /// Returns whether a kustomization, Flux, Argo CD or a chart has changed how any file is read, such as by setting
    /// its namespace.
    fn has_layout(&self, options: &Options) -> bool {
        let variables = options.variables();
        self.placed.iter().map(|it| &it.placement).any(|it| {
            let has_namespace = it.namespace.is_some() || it.default_namespace.is_some();
            has_namespace
                || it.variables != variables
                || !matches!(it.treatment, Treatment::Strict | Treatment::Found)
        })
    }
}

/// Applies `--secret` and `--adopt-class`, and returns warnings.
pub fn apply_options(loaded: &mut Loaded, options: &Options) -> Vec<String> {
    options.secret.iter().for_each(|file| file.add_to(&mut loaded.objects));
    classes::adopt(&mut loaded.objects, &options.adopt_class)
}

/// Loads one or several versions of manifests for analysis, all in the same way. Objects that get no other namespace get
/// `namespace`. `problems` counts what is wrong with the objects.
///
/// If a folder has no more problems when its kustomizations are ignored, its manifests are read as they are written. `serve` and
/// `kubectl apply -f` read them that way too, and the user's tests may name the namespaces that result from it.
pub fn analyze(
    versions: &[Texts],
    options: &Options,
    namespace: &str,
    problems: fn(&Loaded) -> usize,
) -> Result<Vec<Reading>, Failure> {
    let read = |texts: &Texts| -> Result<Reading, Failure> {
        let disk = texts.disk(options)?;
        let (placed, rendering) = texts.as_deployed(&disk, options)?;
        let mut reading = Reading::new(texts, placed, options, namespace);
        reading.failures.extend(rendering.failures.iter().cloned());
        reading.gaps = unapplied::find(texts, &reading, &rendering, &disk, options);
        Ok(reading)
    };
    if options.render {
        return versions.iter().map(read).collect();
    }
    let as_written = || {
        let read = |texts: &Texts| {
            Reading::new(texts, texts.as_written(Purpose::Analysis, options), options, namespace)
        };
        Vec::from_iter(versions.iter().map(read))
    };
    let has_other_files = |it: &Reading| it.loaded.skipped.iter().any(|it| it.reason == Skip::NoManifest);
    let is_plain = |it: &Reading| it.loaded.errors.is_empty() && !has_other_files(it);
    let deployed = match versions.iter().map(read).collect::<Result<Vec<_>, Failure>>() {
        Err(failure) if options.root.is_empty() => {
            let warning = "the manifests are read as they are written, because their kustomizations deploy too much: \
                           add --root DIR to apply those of one cluster";
            let mut written = Some(as_written()).filter(|it| it.iter().all(is_plain));
            written
                .iter_mut()
                .flatten()
                .for_each(|reading| reading.gaps.push(unapplied::written::too_much()));
            return written.map(|it| warned(it, warning)).ok_or(failure);
        }
        deployed => deployed?,
    };
    if !options.root.is_empty()
        || deployed.iter().any(has_other_files)
        || !deployed.iter().any(|it| it.has_layout(options))
    {
        return Ok(deployed);
    }
    let mut written = as_written();
    for (written, of_layout) in written.iter_mut().zip(&deployed) {
        let (own, other) = (&written.loaded, &of_layout.loaded);
        if !own.errors.is_empty() || !other.is_too_large && own.duplicates.len() > other.duplicates.len() {
            return Ok(deployed);
        }
        if other.is_too_large {
            written.gaps.push(unapplied::written::too_much());
            continue;
        }
        let order = problems(own).cmp(&problems(other));
        if order.is_gt() {
            return Ok(deployed);
        }
        written.gaps = unapplied::written::gaps(written, of_layout, order.is_lt(), options);
    }
    let warning = "the manifests are read as they are written, because they need nothing from their kustomizations: \
                   add --root DIR to apply those";
    Ok(warned(written, warning))
}

/// Adds a warning that concerns all versions to the first one, so that it is printed once.
fn warned(mut readings: Vec<Reading>, warning: &str) -> Vec<Reading> {
    readings.iter_mut().take(1).for_each(|it| it.warnings.push(warning.into()));
    readings
}
