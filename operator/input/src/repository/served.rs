//! How `serve` reads folders, and where that differs from how they are deployed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use postern_explain::gaps::{Gap, Reach};
use postern_translate::manifest::{self, Placed, Treatment, object_name};

use super::tree::Tree;
use super::{Purpose, Reading, Texts, apply_options};
use crate::location::location;
use crate::options::Options;
use crate::source::ArgumentKind;

impl Texts {
    /// Returns the texts as they are written. Below folders, those that are no manifests and the templates of charts are skipped.
    pub fn as_served(&self, options: &Options) -> Vec<Placed> {
        let tree = Tree::new(
            self.texts.iter().filter(|(_, kind)| *kind == ArgumentKind::Folder).map(|(source, _)| source),
        );
        let (mut placed, mut charts) =
            (self.as_written(Purpose::Serving, options), BTreeMap::<PathBuf, Vec<&mut Placed>>::new());
        for (text, (_, kind)) in placed.iter_mut().zip(&self.texts) {
            text.placement.reads_ingresses = options.ingresses.ingress;
            if *kind == ArgumentKind::Folder {
                text.placement.treatment = Treatment::Found;
                if let Some(chart) = tree.chart_of(&location(Path::new(&text.source.name))) {
                    charts.entry(chart.into()).or_default().push(text);
                }
            }
        }
        charts.into_values().for_each(skip_templates);
        placed
    }
}

/// Skips those templates of one chart that are invalid until Helm renders them. Templates that are valid as they are count as
/// manifests. If a valid template has a route or an Ingress, no template is skipped, since a skipped one could have the policy
/// that protects it.
fn skip_templates(templates: Vec<&mut Placed>) {
    let mut unrendered = Vec::new();
    for template in templates {
        let loaded = manifest::load(std::slice::from_ref(&*template));
        if !loaded.errors.is_empty() && template.source.text.contains("{{") {
            unrendered.push(template);
        } else if loaded.objects.routes().next().is_some() || !loaded.objects.ingresses.is_empty() {
            return;
        }
    }
    unrendered.into_iter().for_each(|template| template.placement.treatment = Treatment::Template);
}

impl Reading {
    /// Warns if `serve -f`, which applies no kustomizations, would read other objects from the files than this analysis has. The
    /// first such object is also recorded in `gaps`, which leaves `every` tests undecided.
    pub fn compare_with_serve(&mut self, texts: &Texts, options: &Options) {
        if !self.has_layout(options) {
            return;
        }
        let mut served = manifest::load(&texts.as_served(options));
        apply_options(&mut served, options);
        let mut all = self.loaded.origins.iter().chain(&served.origins);
        let differing = all
            .find(|((kind, key), _)| self.loaded.objects.get(*kind, key) != served.objects.get(*kind, key));
        if let Some(((kind, key), origin)) = differing {
            let fact = format!(
                "`serve -f` applies no kustomizations, and would read {kind} {} at {origin} differently",
                object_name(key)
            );
            let gap = Gap::new(
                Reach::Doubt,
                fact,
                "use -k DIR for both, or add --root DIR if the files are for a cluster",
            );
            self.warnings.push(gap.to_string());
            self.gaps.push(gap);
        }
    }
}
