//! The manifests that are edited: the cases of `cases.yaml`, and the inputs of other tests.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::sync::LazyLock;

use postern_translate::kinds::Kind;
use postern_translate::manifest;
use postern_translate_support::pairs;
use serde::Deserialize;
use serde_json::{Value, json};

use super::edits::nodes;
use super::traffic::Probe;

pub const NGINX_PREFIX: &str = "nginx.ingress.kubernetes.io/";
const MISTAKES: &str = "../standalone/tests/mistakes/samples";

/// The cases, and then the others from the smallest on.
pub static SAMPLES: LazyLock<Vec<Sample>> = LazyLock::new(all);

/// Valid objects that belong together.
#[derive(Default)]
pub struct Sample {
    pub name: String,
    /// Whether it gets even those edits that were reported in another sample.
    pub gets_all_edits: bool,
    pub objects: Vec<Value>,
    /// So many of the first objects are edited.
    pub edited: usize,
    pub probes: Vec<Probe>,
    pub pinned: Vec<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Cases {
    borrowed: Vec<String>,
    for_cases: Vec<Value>,
    for_ingresses: Vec<Value>,
    ingress: Value,
    cases: Vec<Case>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct Case {
    name: String,
    file: Option<String>,
    objects: Vec<Value>,
    beside: Vec<Value>,
    annotations: BTreeMap<String, String>,
    config_map: BTreeMap<String, String>,
    probes: Vec<Probe>,
    pinned: Vec<String>,
}

fn all() -> Vec<Sample> {
    let cases: Cases = serde_saphyr::from_str(&read("tests/cli/mutations/cases.yaml")).expect("valid cases");
    let base = documents(&format!("{MISTAKES}/base.yaml"));
    let mut all = Vec::from_iter(cases.cases.iter().map(|case| case.sample(&cases, &base)));
    for pattern in &cases.borrowed {
        let (folder, end) = pattern.rsplit_once('/').expect("a folder");
        for path in files(folder, end.trim_start_matches('*')) {
            let beside = if folder == MISTAKES { base.clone() } else { Vec::new() };
            let mut own = documents(&path);
            own.iter_mut().for_each(separate_rules);
            all.push(Sample::new(&path, own, beside, &cases));
        }
    }
    // Small samples take the least time.
    all.sort_by_cached_key(|sample| {
        let is_own = cases.cases.iter().any(|case| case.name == sample.name && case.file.is_none());
        (!is_own && !sample.gets_all_edits).then(|| json!(sample.objects).to_string().len())
    });
    all
}

impl Case {
    fn sample(&self, cases: &Cases, base: &[Value]) -> Sample {
        let mut own = Vec::from_iter(self.objects.iter().map(expand));
        if self.probes.is_empty() {
            own.iter_mut().for_each(separate_rules);
        }
        own.extend(self.file.iter().flat_map(|path| documents(path)));
        let mut beside = Vec::from_iter(self.beside.iter().chain(&cases.for_cases).map(expand));
        if !self.config_map.is_empty() {
            own.push(expand(
                &json!({ "kind": "ConfigMap", "name": "edge/controller", "data": self.config_map }),
            ));
        }
        let mut ingress = expand(&cases.ingress);
        for (name, value) in &self.annotations {
            ingress["metadata"]["annotations"][format!("{NGINX_PREFIX}{name}")] = value.as_str().into();
        }
        if !self.annotations.is_empty() {
            own.push(ingress);
        } else if !self.config_map.is_empty() {
            beside.push(ingress);
        }
        let has_ingress = own.iter().chain(&beside).any(|object| object["kind"] == "Ingress");
        beside.extend(base.iter().filter(|object| !has_ingress || object["apiVersion"] == "v1").cloned());
        if !self.probes.is_empty() {
            own.iter_mut().for_each(ask_the_checker);
        }
        Sample {
            gets_all_edits: !self.pinned.is_empty() || !self.probes.is_empty(),
            probes: self.probes.clone(),
            pinned: self.pinned.clone(),
            ..Sample::new(&self.name, own, beside, cases)
        }
    }
}

/// Gives each rule without matches its own, because an edit of a shadowed rule changes no request.
fn separate_rules(object: &mut Value) {
    let has_matches = object["kind"] == "HTTPRoute" || object["kind"] == "GRPCRoute";
    let route =
        Vec::from_iter(["namespace", "name"].iter().filter_map(|key| object["metadata"][key].as_str()))
            .join("-");
    let rules = object.pointer_mut("/spec/rules").and_then(Value::as_array_mut).filter(|_| has_matches);
    for (index, rule) in rules.into_iter().flatten().enumerate() {
        if rule.get("matches").is_none() {
            rule["matches"] =
                json!([{ "headers": [{ "name": "x-rule", "value": format!("{route}-{index}") }] }]);
        }
    }
}

/// Lets the mock that refuses everything be each authorization service and identity provider.
fn ask_the_checker(value: &mut Value) {
    let checker = json!({ "name": "checker", "port": 80 });
    match value {
        Value::Object(fields) if fields.contains_key("issuer") => {
            fields.insert("provider".into(), json!({ "backendRef": checker }));
        }
        Value::Object(fields) if fields.contains_key("backendRef") => fields["backendRef"] = checker,
        Value::Object(fields) => fields.values_mut().for_each(ask_the_checker),
        Value::Array(items) => items.iter_mut().for_each(ask_the_checker),
        _ => {}
    }
}

impl Sample {
    fn new(name: &str, own: Vec<Value>, beside: Vec<Value>, cases: &Cases) -> Self {
        let mut sample = Self { name: name.into(), ..Self::default() };
        sample.add(own);
        sample.edited = sample.objects.len();
        sample.add(beside);
        if sample.has("Ingress") {
            let has_class = sample.has("IngressClass");
            let needed = cases.for_ingresses.iter().filter(|it| !has_class || it["kind"] == "ConfigMap");
            sample.add(needed.map(expand).collect());
            sample
                .add(sample.objects.iter().filter(|it| it["kind"] == "Ingress").flat_map(services).collect());
        }
        sample
    }

    pub fn has(&self, kind: &str) -> bool {
        self.objects.iter().any(|object| object["kind"] == kind)
    }

    /// Adds the objects whose names are still free.
    fn add(&mut self, objects: Vec<Value>) {
        for object in objects {
            let is_same = |known: &Value| {
                known["kind"] == object["kind"]
                    && ["name", "namespace"]
                        .iter()
                        .all(|key| known["metadata"][key] == object["metadata"][key])
            };
            if !self.objects.iter().any(is_same) {
                self.objects.push(object);
            }
        }
    }
}

/// Returns the Services of an Ingress, which the inputs of conversions leave out.
fn services(ingress: &Value) -> Vec<Value> {
    let references = nodes(ingress).into_iter().filter(|node| node.field.ends_with("ackend.service"));
    let services = references.map(|node| {
        let metadata = json!({ "name": node.value["name"], "namespace": ingress["metadata"]["namespace"] });
        let port = json!({ "port": node.value["port"]["number"].as_u64().unwrap_or(80) });
        json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": { "ports": [port] } })
    });
    services.collect()
}

/// Completes an object that has only a `name` instead of its version and its metadata.
fn expand(short: &Value) -> Value {
    let mut object = short.clone();
    let kind = object["kind"].as_str().and_then(Kind::find).expect("a kind that is read");
    object["apiVersion"] = format!("{}/{}", kind.group(), kind.versions()[0]).trim_start_matches('/').into();
    if let Some(Value::String(name)) = object.as_object_mut().and_then(|fields| fields.remove("name")) {
        let (namespace, name) = name.split_once('/').unwrap_or(("shop", &name));
        object["metadata"]["namespace"] = namespace.into();
        object["metadata"]["name"] = name.into();
    }
    pairs::fill(&mut object);
    let errors = manifest::validate(&object);
    assert!(errors.is_empty(), "{short}: {errors:?}");
    object
}

/// Returns the valid objects of a file.
fn documents(path: &str) -> Vec<Value> {
    let text = read(path)
        .replace("@certificate\"", "@certificate shop.test\"")
        .replace("@key\"", "@key shop.test\"");
    let mut objects: Vec<Value> = serde_saphyr::from_multiple(&text).expect(path);
    objects.retain(|object| object["kind"].as_str().and_then(Kind::find).is_some());
    objects.iter_mut().for_each(pairs::fill);
    objects.retain(|object| manifest::validate(object).is_empty());
    objects
}

/// Returns the paths of the files in a folder whose names have this end.
pub fn files(folder: &str, end: &str) -> BTreeSet<String> {
    let paths = fs::read_dir(folder).expect(folder).map(|entry| entry.expect("an entry").path());
    paths.map(|path| path.display().to_string()).filter(|path| path.ends_with(end)).collect()
}

pub fn read(path: &str) -> String {
    fs::read_to_string(path).expect(path)
}
