//! Replaces files with the output that Kustomize and Helm make from them, and follows what that output deploys.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use postern_output::failure::Failure;
use postern_translate::manifest::{self, Placed, Placement, Source, Treatment};
use serde_json::Value;

use super::{Context, Layout, MAX_CHAIN, MAX_VISITS, Walk, has_deployer, is_component, too_much};
use crate::location::location;
use crate::options::Options;
use crate::repository::render::{Overlay, Rendering};
use crate::repository::tree::is_kustomization;
use crate::repository::unapplied::Layer;

/// How many file visits one run of Kustomize counts as, towards `MAX_VISITS`.
const VISITS_OF_BUILD: usize = 40;

impl Layout<'_> {
    /// Returns what has been rendered so far.
    pub fn rendering(&mut self) -> &mut Rendering {
        &mut self.walk.rendering
    }

    /// Adds the manifests that Helm has rendered. Fails if following what they deploy exceeds `MAX_VISITS`.
    pub fn add(&mut self, rendered: Vec<Placed>) -> Result<(), Failure> {
        for Placed { source, placement } in rendered {
            self.walk.output(source, &Context { placement, ..Context::default() });
        }
        if self.walk.visits > MAX_VISITS { Err(too_much()) } else { Ok(()) }
    }

    /// Returns the output of Kustomize and Helm.
    pub fn outputs(&self, options: &Options) -> Vec<Placed> {
        let place = |Placed { source, placement }: Placed| {
            let placement = Placement {
                treatment: Treatment::Found,
                accepts_encrypted: true,
                announces: true,
                is_unlimited: options.no_size_limit,
                ..placement
            };
            Placed { source, placement }
        };
        self.walk.outputs.iter().cloned().map(place).collect()
    }
}

impl Walk<'_> {
    /// Follows the files of a folder that Flux or Argo CD deploys with further Kustomize `settings`, such as patches. If
    /// Kustomize is not run, the components in `settings` are followed too, and the settings are recorded as not applied.
    pub(super) fn deploy(
        &mut self,
        file: &Path,
        folder: &Path,
        files: Vec<PathBuf>,
        settings: &Value,
        context: &Context,
    ) {
        if self.tree.is_plain(folder) {
            self.close(folder);
        }
        let overlay = &Overlay::new(settings, folder);
        if !(self.builds && !overlay.is_empty() && self.build(&files, overlay, context)) {
            files.iter().chain(&overlay.components).for_each(|path| self.path(path, context));
            if !overlay.is_empty() {
                let members = [files, overlay.components.clone()].concat();
                self.leave_unbuilt(
                    file,
                    overlay.settings.clone().into(),
                    Some(members),
                    &overlay.components,
                    context,
                );
            }
        }
    }

    /// Records Kustomize settings that were not applied because Kustomize was not run. `members` are the files or folders that
    /// the settings apply to; `None` if they may apply to any file.
    pub(super) fn leave_unbuilt(
        &mut self,
        file: &Path,
        settings: Value,
        members: Option<Vec<PathBuf>>,
        components: &[PathBuf],
        context: &Context,
    ) {
        let tree = self.tree;
        let files = |path: PathBuf| match tree.kustomization(&path) {
            Some(kustomization) => vec![kustomization],
            None => tree.below(&path).chain([&*path]).map(Path::to_owned).collect(),
        };
        self.rendering.unbuilt.push(Layer {
            file: file.to_owned(),
            settings,
            members: members.map(|paths| paths.into_iter().flat_map(files).collect()),
            components: components.iter().filter_map(|folder| tree.kustomization(folder)).collect(),
            placement: context.placement.clone(),
        });
    }

    /// Builds a kustomization without settings of Flux or Argo CD, and returns whether that has worked. A component is not built.
    pub(super) fn build_alone(&mut self, file: &Path, context: &Context) -> bool {
        !self.tree.text(file).is_some_and(is_component)
            && self.build(&[file.to_owned()], &Overlay::default(), context)
    }

    fn build(&mut self, files: &[PathBuf], overlay: &Overlay, context: &Context) -> bool {
        let tree = self.tree;
        self.visits += VISITS_OF_BUILD;
        let name = files.first().and_then(|file| tree.name(file)).filter(|_| self.visits <= MAX_VISITS);
        let Some(name) = name else { return false };
        let name = Path::new(name).with_file_name("kustomization.yaml (built)").display().to_string();
        let resources = files.iter().filter_map(|file| match is_kustomization(file) {
            true => file.parent().map(Path::to_owned),
            false => tree.text(file)?.contains("apiVersion").then(|| file.clone()),
        });
        let built = overlay.build(&Vec::from_iter(resources), self.disk);
        let Ok(text) = built.map_err(|why| self.rendering.fail(&name, why)) else { return false };
        let replaced = Context { is_built: true, ..context.clone() };
        files.iter().chain(&overlay.components).for_each(|path| self.path(path, &replaced));
        self.output(Arc::new(Source { name, text }), context);
        true
    }

    fn output(&mut self, source: Arc<Source>, context: &Context) {
        let placed = Placed { source, placement: context.placement.clone() };
        // Flux and Argo CD usually deploy the files that configure them, so the same output can come up again.
        if self
            .outputs
            .iter()
            .any(|known| known.source == placed.source && known.placement == placed.placement)
        {
            return;
        }
        self.outputs.push(placed.clone());
        self.rendering
            .deployed
            .extend(context.deployer.clone().map(|deployer| (placed.source.clone(), deployer)));
        if self.chain.len() >= MAX_CHAIN {
            self.visits = MAX_VISITS + 1;
        } else if has_deployer(&placed.source.text) {
            let file = location(Path::new(&placed.source.name));
            self.chain.push(file.clone());
            self.deployers(&file, &manifest::documents(&placed), context);
            self.chain.pop();
        }
    }
}
