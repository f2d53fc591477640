//! What each field of a kustomization can change. A field that this module does not know can change any of its resources.

use postern_convert::json::{items, text};
use postern_explain::gaps::{Reach, words};
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

use super::layers::{Step, if_known};
use super::patches::Patch;
use super::used::{LOCAL, is_routing};
use crate::location::join;
use crate::repository::documents::parse;

/// The fields that change nothing that a Gateway reads, or that only qualify another field.
const HARMLESS: [&str; 11] = [
    "apiVersion",
    "buildMetadata",
    "generatorOptions",
    "helmGlobals",
    "imageTags",
    "images",
    "kind",
    "metadata",
    "replicas",
    "sortOptions",
    "validators",
];

impl Step<'_> {
    /// Records what one entry of a kustomization's field, or the field's only value, would change if it were built.
    pub fn examine(&mut self, entry: &Value) {
        match self.field {
            field if HARMLESS.contains(&field) => {}
            "namespace" if self.applies_namespace => {}
            // The module `charts` examines these fields.
            "helmCharts" | "helmChartInflationGenerator" => {}
            "bases" | "components" | "resources" => self.resource(text(entry)),
            "patches" | "patchesJson6902" | "patchesStrategicMerge" => self.patches(entry),
            "replacements" => self.replacements(entry),
            "commonAnnotations" => self.change_all(Patch::of_metadata("annotations", entry)),
            "commonLabels" => self.labels(entry, true),
            "labels" if entry.get("fields").is_none() => {
                self.labels(&entry["pairs"], entry["includeSelectors"] == true)
            }
            "configMapGenerator" => self.generator(Kind::ConfigMap, entry),
            "secretGenerator" => self.generator(Kind::Secret, entry),
            "generators" => self.generators(entry),
            "transformers" => self.transformers(entry),
            "configurations" | "crds" | "openapi" => self.schema(entry),
            "vars" => {
                let reached = self.objects_with(|object| object.to_string().contains("$("));
                self.change_from(&entry["objref"], Patch::of_all(entry.clone()), &reached);
            }
            _ => self.change_all([Patch::of_all(entry.clone())]),
        }
    }

    /// Returns the documents that an entry has inline, or names by a path. There are none if they cannot be read.
    fn load(&self, entry: &Value) -> Vec<Value> {
        let given = text(entry.get("patch").or(entry.get("path")).unwrap_or(entry));
        let mut documents = self.search.documents(&join(self.layer.folder(), given));
        if documents.is_empty() {
            documents = parse(given);
        }
        documents.retain(Value::is_object);
        documents
    }

    fn resource(&mut self, path: &str) {
        let (search, file) = (self.search, join(self.layer.folder(), path));
        if search.tree.text(&file).is_some_and(|text| text.contains(LOCAL)) {
            let reached = self.objects_with(|object| {
                object["metadata"]["annotations"].get(LOCAL).is_some_and(|value| value != "false")
            });
            self.change(&Patch::of_all(LOCAL.into()), &reached);
        }
        let is_crds = path.contains("/kubernetes-sigs/gateway-api/")
            && (path.contains("/config/crd") || path.ends_with("-install.yaml"));
        let is_known = search.tree.text(&file).is_some()
            || search.tree.kustomization(&file).is_some()
            || search.texts.encrypted.iter().any(|encrypted| encrypted.file == file)
            || search.excludes(&file);
        if is_known || is_crds {
            return;
        }
        if search.tree.has_folder(&file) {
            // The folder has no kustomization that Postern reads. It may have one named `Kustomization`, which could
            // change anything.
            self.change_all([Patch::of_all(Value::Null)]);
        } else {
            self.note_missing(&path.into());
        }
    }

    fn patches(&mut self, entry: &Value) {
        self.change_all(Patch::read(entry, self.load(entry)));
    }

    fn replacements(&mut self, entry: &Value) {
        let replacements = if entry.get("path").is_some() { self.load(entry) } else { vec![entry.clone()] };
        if replacements.is_empty() {
            self.change_all([Patch::of_all(Value::Null)]);
        }
        for replacement in replacements {
            for mut patch in Patch::of_replacement(&replacement) {
                // The module `layout` already applies replacements of `spec.targetNamespace`.
                patch.paths.retain(|path| *path != ["spec", "targetNamespace"]);
                let reached = self.reached(&patch);
                self.change_unread(&patch);
                self.change_from(&replacement["source"], patch, &reached);
            }
        }
    }

    fn labels(&mut self, pairs: &Value, includes_selectors: bool) {
        self.change_all(Patch::of_metadata("labels", pairs));
        if !includes_selectors {
            return;
        }
        let patch = Patch { target: json!({ "kind": "Service" }), ..Patch::of_all(pairs.clone()) };
        let mut services = self.reached(&patch);
        if !services.is_empty() {
            self.note(Reach::Details, pairs);
        }
        // Kustomize adds a new label to both selectors and pods, so a Service keeps its pods. But overwriting a label that the
        // selector already has can make the Service select the pods of another application too.
        services.retain(|service| {
            let service = self.object(service);
            let mut labels = pairs.as_object().into_iter().flatten();
            labels
                .any(|(label, value)| service["spec"]["selector"].get(label).is_some_and(|own| own != value))
        });
        self.change(&patch, &services);
    }

    /// Examines a ConfigMap or Secret generator. The generated object is assumed to exist under its name without a hash suffix.
    fn generator(&mut self, kind: Kind, entry: &Value) {
        if !self.search.used().has(kind, text(&entry["name"])) {
            return self
                .note_if_unread(&self.search.with_files(&self.layer.file, entry), text(&entry["name"]));
        }
        let options = [&entry["options"], &self.layer.settings["generatorOptions"]];
        let is_as_assumed = options.iter().any(|options| options["disableNameSuffixHash"] == true)
            && ["", "create"].contains(&text(&entry["behavior"]))
            && (kind == Kind::Secret || !self.search.options.ingresses.ingress);
        // The content of Secrets is not compared.
        let content = if kind == Kind::Secret {
            entry["name"].clone()
        } else {
            self.search.with_files(&self.layer.file, entry)
        };
        if !is_as_assumed {
            self.note(Reach::Changes, &if_known(content));
        } else if kind == Kind::ConfigMap {
            self.note(Reach::Details, &content);
        }
    }

    fn generators(&mut self, entry: &Value) {
        let file = join(self.layer.folder(), text(entry));
        let generators = self.load(entry);
        if generators.is_empty() && !self.search.excludes(&file) {
            self.note_missing(entry);
        }
        for generator in generators {
            let has_secrets = |path: &Value| {
                let documents = self.load(path);
                !documents.is_empty() && documents.iter().all(|document| document["kind"] == Kind::Secret)
            };
            let mut inline = generator.clone();
            inline["name"] = generator["metadata"]["name"].clone();
            match text(&generator["kind"]) {
                "ConfigMapGenerator" => self.generator(Kind::ConfigMap, &inline),
                "SecretGenerator" => self.generator(Kind::Secret, &inline),
                "ksops" if items(&generator["files"]).iter().all(has_secrets) => {}
                _ => self.note_missing(&self.search.with_files(&self.layer.file, &generator)),
            }
        }
    }

    fn transformers(&mut self, entry: &Value) {
        let transformers = self.load(entry);
        if transformers.is_empty() {
            self.change_all([Patch::of_all(Value::Null)]);
        }
        for transformer in transformers {
            match text(&transformer["kind"]) {
                "ImageTagTransformer" | "ReplicaCountTransformer" if !may_concern_routing(&transformer) => {}
                "PatchTransformer" => self.patches(&transformer),
                _ => self.change_all([Patch::of_all(self.search.with_files(&self.layer.file, &transformer))]),
            }
        }
    }

    /// Examines an entry of `configurations`, `crds` or `openapi`. Such files make Kustomize apply settings such as `namespace`
    /// and `images` to further kinds and fields.
    fn schema(&mut self, entry: &Value) {
        let documents = self.load(entry);
        if documents.is_empty() && entry.get("version").is_none() {
            self.change_all([Patch::of_all(Value::Null)]);
        }
        self.change_all(documents.into_iter().filter(may_concern_routing).map(Patch::of_all));
    }
}

/// Returns whether a configuration names a routing kind, or a path for all kinds.
fn may_concern_routing(configuration: &Value) -> bool {
    let lists = configuration.as_object().into_iter().flatten().flat_map(|(_, list)| items(list));
    lists
        .into_iter()
        .any(|field| field.get("path").is_some() && ["", "Service"].contains(&text(&field["kind"])))
        || words::all(&configuration.to_string().replace('.', " ").into()).iter().any(|word| is_routing(word))
}
