//! `--render`: has Kustomize and Helm produce the objects that Flux and Argo CD would apply.

mod applications;
mod helm;
mod helm_releases;
mod overlay;

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_output::progress;
use postern_translate::manifest::{Placed, Placement, Source};

use self::helm::{Chart, Release};
pub use self::overlay::Overlay;
use super::disk::Disk;
use super::documents::{self, Document};
use super::layout::Deployer;
use super::tree::Tree;
use super::unapplied::Layer;
use crate::file::io_message;
use crate::location::location;
use crate::options::Options;

/// The separator with which messages name the output of a Helm release after its file, as in `apps/shop.yaml (release shop)`.
pub const RELEASE: &str = " (release ";
/// The most releases of one input. Charts can install further releases without end.
const MAX_RELEASES: usize = 2000;
/// How many charts are rendered at the same time.
const PARALLEL: usize = 4;

/// Why something cannot be rendered.
#[derive(Debug)]
pub struct Unrendered(String);

impl From<io::Error> for Unrendered {
    fn from(error: io::Error) -> Self {
        Self(io_message(&error))
    }
}

/// The record of which kustomizations and Helm releases have been rendered, have failed, or were not built.
#[derive(Default)]
pub struct Rendering {
    /// A message for each kustomization or release whose objects are missing.
    pub failures: BTreeSet<String>,
    /// The files and builds that Flux or Argo CD deploy.
    pub deployed: Vec<(Arc<Source>, Deployer)>,
    /// The kustomizations that were followed without being built.
    pub unbuilt: Vec<Layer>,
    /// The files with the values of rendered releases.
    values: BTreeSet<PathBuf>,
    /// The folders of the rendered charts.
    charts: BTreeSet<PathBuf>,
    releases: BTreeSet<Release>,
}

/// Where releases find their charts and values.
struct Surroundings<'a> {
    tree: &'a Tree,
    documents: &'a [Document],
    options: &'a Options,
}

impl Rendering {
    /// Records that the objects of a file are missing.
    pub fn fail(&mut self, name: &str, Unrendered(why): Unrendered) {
        self.failures.insert(format!("cannot render `{name}`: {why}"));
    }

    /// Renders the releases among the texts that are not rendered yet.
    pub fn new_releases(
        &mut self,
        tree: &Tree,
        disk: &Disk,
        placed: &[Placed],
        options: &Options,
    ) -> Vec<Placed> {
        let documents = documents::of(placed);
        let surroundings = Surroundings { tree, documents: &documents, options };
        let mut pending = Vec::new();
        for document in &documents {
            let releases = helm_releases::release(&surroundings, document).into_iter();
            for release in releases.chain(applications::releases(&surroundings, document)) {
                match release {
                    Ok(release) if self.releases.contains(&release) => {}
                    Ok(_) if self.releases.len() >= MAX_RELEASES => {
                        self.failures.insert(format!(
                            "cannot render more than {MAX_RELEASES} releases: select one cluster with --root"
                        ));
                    }
                    Ok(release) => {
                        self.releases.insert(release.clone());
                        pending.push((document, release));
                    }
                    Err(why) => self.fail(&document.source.name, why),
                }
            }
        }
        let texts = progress::during(&format!("rendering {} Helm releases", pending.len()), || {
            Vec::from_iter(pending.chunks(PARALLEL).flat_map(|chunk| render_together(chunk, disk)))
        });
        let rendered = pending.into_iter().zip(texts);
        rendered.filter_map(|((document, release), text)| self.record(document, release, text)).collect()
    }

    fn record(
        &mut self,
        document: &Document,
        release: Release,
        text: Result<String, Unrendered>,
    ) -> Option<Placed> {
        let name = format!("{}{RELEASE}{})", document.source.name, release.name);
        let text = text.map_err(|why| self.fail(&name, why)).ok()?;
        self.values.extend(release.files.into_iter().chain([document.file()]));
        if let Chart::Folder(folder) = release.chart {
            self.charts.insert(folder);
        }
        let placement = Placement { default_namespace: Some(release.namespace), ..Placement::default() };
        Some(Placed { source: Arc::new(Source { name, text }), placement })
    }

    /// Removes the templates of the rendered charts, and marks the files with their values.
    pub fn settle(&self, tree: &Tree, placed: &mut Vec<Placed>) {
        placed.retain_mut(|Placed { source, placement }| {
            let file = location(Path::new(&source.name));
            let is_of_chart = file.ancestors().any(|folder| self.charts.contains(folder));
            placement.is_rendered = is_of_chart || self.values.contains(&file);
            !is_of_chart || tree.chart_of(&file).is_none()
        });
    }
}

impl Surroundings<'_> {
    /// Returns the chart that `--chart` gives for the last segment of a name, path or URL.
    fn given_chart(&self, name: &str) -> Option<Chart> {
        let name = name.trim_end_matches('/').rsplit('/').next()?;
        let (_, path) = self.options.chart.iter().rfind(|(given, _)| given == name)?;
        Some(Chart::Folder(location(path)))
    }

    /// Returns the chart at a path of a Git repository.
    fn chart_in_git(&self, document: &Document, path: &str) -> Result<Chart, Unrendered> {
        let manifest = self.tree.file_from_top(&document.file(), &format!("{path}/Chart.yaml"));
        let own = || Some(Chart::Folder(manifest?.parent()?.to_owned()));
        self.given_chart(path).or_else(own).ok_or_else(|| {
            Unrendered(format!("the chart `{path}` is not in the input: name a copy with --chart NAME=PATH"))
        })
    }
}

fn render_together(releases: &[(&Document, Release)], disk: &Disk) -> Vec<Result<String, Unrendered>> {
    std::thread::scope(|scope| {
        let threads =
            Vec::from_iter(releases.iter().map(|(_, release)| scope.spawn(move || release.render(disk))));
        threads.into_iter().map(|thread| thread.join().expect("rendering does not panic")).collect()
    })
}
