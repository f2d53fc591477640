//! Finds the fields of Flux and Argo CD objects that affect what is deployed, and that Postern does not apply.

use postern_convert::json::{items, text};
use postern_explain::gaps::{Gap, Reach, words};
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

use super::folders::{Folders, skip_mark};
use super::known::{APPLICATION, APPLICATION_SET, Effect, Fields};
use super::used::is_routing;
use super::{Search, charts, digest, is_blank, values, without_pods};
use crate::repository::argo;
use crate::repository::documents::Document;

/// The state for finding the unapplied fields of one Flux or Argo CD object that deploys other objects, such as a HelmRelease.
pub(super) struct Deployer<'a> {
    pub search: &'a Search<'a>,
    pub document: &'a Document,
    pub fields: &'static Fields,
    /// The object's name and the paths that it deploys. `diff` recognizes the object in another version by any one of them.
    pub names: Vec<String>,
    /// What an unapplied field of this object can do: `Adds` if the object may deploy routes, and otherwise `Unknown`.
    pub reach: Reach,
    pub folders: &'a mut Folders,
    pub gaps: &'a mut Vec<Gap>,
}

/// Reports what Postern does not apply or read of all Flux and Argo CD objects, and of the folders that they deploy.
pub(super) fn find(search: &Search<'_>) -> Vec<Gap> {
    let (mut gaps, mut folders) = (Vec::new(), Folders::default());
    for document in &search.documents {
        if let Some(fields) = Fields::of(&document.value) {
            let (names, reach) = (vec![document.name().into()], Reach::Unknown);
            Deployer { search, document, fields, names, reach, folders: &mut folders, gaps: &mut gaps }
                .examine();
        }
    }
    gaps.extend(folders.gaps(search));
    gaps
}

impl Deployer<'_> {
    fn examine(mut self) {
        let (search, document) = (self.search, self.document);
        let (kind, spec) = (text(&document.value["kind"]), &document.value["spec"]);
        let applications = argo::applications(&search.tree, &document.file(), &document.value);
        let has_path =
            |application: &Value| argo::sources(application).any(|source| source.get("path").is_some());
        if kind == "Kustomization"
            || applications.iter().any(has_path)
            || charts::may_have_routes(search, document)
        {
            self.reach = Reach::Adds;
        }
        if self.reach == Reach::Adds
            && let Some(mark) = skip_mark(&document.value["metadata"])
        {
            let hint = "--exclude the file if it is not deployed";
            self.note(Reach::Adds, mark, "may leave out that object", hint, &Value::Null);
        }
        match kind {
            "Kustomization" => {
                self.names.push(text(&spec["path"]).into());
                self.spec(spec);
                self.flux_source(document, text(&spec["path"]), &spec["sourceRef"]);
            }
            "HelmRelease" => {
                self.spec(spec);
                self.chart_source();
                self.values_from();
            }
            "ApplicationSet" => {
                self.spec(spec);
                let templates = words::fields(&spec["generators"], "template").into_iter();
                // Manifests that are exported from Argo CD have a generator `template` of only empty strings, which sets nothing.
                for template in templates.filter(|template| !is_blank(template)) {
                    self.unapplied("spec.generators.template", template);
                }
            }
            _ => {}
        }
        self.fields = &APPLICATION;
        applications.iter().for_each(|application| self.application(application));
    }

    fn application(&mut self, application: &Value) {
        let paths = argo::sources(application).filter_map(|source| source["path"].as_str());
        self.names = paths.chain([text(&application["metadata"]["name"])]).map(String::from).collect();
        self.spec(&application["spec"]);
        if let Some(operation) = application.get("operation") {
            self.unapplied("operation", operation);
        }
        let labels = &application["spec"]["syncPolicy"]["managedNamespaceMetadata"]["labels"];
        let is_read = |key: &String| {
            self.search.used().reads(Kind::Namespace, &["metadata".into(), "labels".into(), key.clone()])
        };
        if labels.as_object().is_some_and(|labels| labels.keys().any(is_read)) {
            self.unapplied("spec.syncPolicy.managedNamespaceMetadata.labels", labels);
        }
        let (tree, file) = (&self.search.tree, self.document.file());
        for source in argo::sources(application) {
            let is_chart = argo::is_chart(tree, &file, source);
            // Unfilled `{{...}}` in a chart's source mostly needs no report without `--render`, because a chart that may have
            // routes is then already reported as unrendered.
            let matters = !is_chart
                || text(&source["path"]).contains("{{")
                || self.search.options.render && self.reach == Reach::Adds;
            if matters && !argo::is_filled(application, source, is_chart) {
                self.folders.may_be_any = true;
                let reach = if is_chart { self.reach } else { Reach::Unknown };
                let content = json!([without_pods(source), application["spec"]["destination"]]);
                self.note(
                    reach,
                    "spec.template",
                    "has expressions that are not evaluated",
                    APPLICATION_SET.hint,
                    &content,
                );
            }
            self.argo_source(source);
            for entry in values::missing_files(self.search, &file, source) {
                let hint = "add the file with -f, or --exclude this one if the chart has no routes";
                self.note(
                    self.reach,
                    "spec.source.helm.valueFiles",
                    "names a file that is not in the input",
                    hint,
                    entry,
                );
            }
        }
    }

    /// Records the fields of a `spec` that Postern does not know, and passes those that only `diff` cares about to `compare`.
    pub fn spec(&mut self, spec: &Value) {
        let set = self.fields.set_in(spec);
        for (path, _, value) in set.iter().filter(|(_, effect, _)| *effect == Effect::Unknown) {
            self.unapplied(&format!("spec.{path}"), value);
        }
        for field in self.fields.compared() {
            let values = set.iter().filter(|(path, _, value)| path == field && **value != false);
            let entries = values
                .flat_map(|(.., value)| value.as_array().map_or(std::slice::from_ref(*value), Vec::as_slice));
            self.compare(field, &entries.filter(|entry| may_select_routing(entry)).cloned().collect());
        }
    }

    /// Records the sources of a HelmRelease's values that were not read.
    fn values_from(&mut self) {
        let (search, document) = (self.search, self.document);
        for reference in items(&document.value["spec"]["valuesFrom"]) {
            let is_read = values::of_reference(search, &document.value, reference).is_some();
            // If nothing suggests that the release has routes, an entry is harmless if it was read or has a `targetPath`. That
            // path shows what the entry sets, even if its value is unknown.
            let is_harmless = self.reach != Reach::Adds && (is_read || reference.get("targetPath").is_some());
            if is_harmless || is_read && !(search.options.render && reference["kind"] == Kind::Secret) {
                continue;
            }
            let holder = document.follow(reference, &search.documents);
            let content = json!([reference, holder.map(|it| [&it.value["data"], &it.value["stringData"]])]);
            let name = format!("{} {}", text(&reference["kind"]), text(&reference["name"]).escape_debug());
            self.note(
                self.reach,
                "spec.valuesFrom",
                &format!("names {name}, whose values are not read"),
                self.fields.hint,
                &content,
            );
        }
    }

    pub fn unapplied(&mut self, field: &str, value: &Value) {
        self.note(self.reach, field, "is not applied", self.fields.hint, value);
    }

    /// Records that a field was not applied and may change any deployed object. `predicate` follows its name in the message.
    pub fn note(&mut self, reach: Reach, field: &str, predicate: &str, hint: &'static str, content: &Value) {
        let gap = Gap::new(reach, format!("{} {predicate}", self.describe(field)), hint);
        self.gaps.push(Gap { digest: Some(digest((field, content, &self.names))), is_wide: true, ..gap });
    }

    /// Records the value of a field below `spec`, such as `suspend`, so that `diff` warns if two versions have different values.
    pub fn compare(&mut self, field: &str, value: &Value) {
        let fact = format!(
            "{} has changed, so that other objects may be deployed",
            self.describe(&format!("spec.{field}"))
        );
        for name in self.names.iter().filter(|_| self.reach == Reach::Adds) {
            let gap = Gap::new(
                Reach::Details,
                &fact,
                "compare what is deployed with `flux diff kustomization` or `argocd app diff`",
            );
            self.gaps.push(Gap {
                digest: Some(digest(value)),
                setting: Some(format!("{field} {name}")),
                ..gap
            });
        }
    }

    /// Names a field of the object for a message.
    pub fn describe(&self, field: &str) -> String {
        let Document { source, value } = self.document;
        let (kind, name) = (text(&value["kind"]), self.document.name().escape_debug());
        format!("`{}` of {kind} {name} in `{}`", field.escape_debug(), source.name)
    }
}

/// Returns false for an entry that is only about another kind, such as the `ignoreDifferences` for the replicas of a Deployment.
fn may_select_routing(entry: &Value) -> bool {
    let kind = text(entry.get("kind").unwrap_or(&entry["target"]["kind"]));
    kind.is_empty() || is_routing(kind) || !kind.chars().all(char::is_alphanumeric)
}
