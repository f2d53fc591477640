//! Collects the values of a release from all the places where Flux and Argo CD can have them.

use std::path::{Path, PathBuf};

use postern_config::ObjectKey;
use postern_convert::json::{items, text};
use postern_explain::gaps::words;
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

use super::known::Fields;
use super::{Search, without_pods};
use crate::location::join;
use crate::repository::documents::parse;

/// The most keys that are kept of a parameter's path, counted from its end.
const DEPTH: usize = 32;

/// Returns a list of an object in `file` that installs a chart, such as a HelmRelease, and of the Helm values that it gets from
/// all sources. Values from parameters or embedded text are converted to the form of a values.yaml.
pub(super) fn of(search: &Search<'_>, file: &Path, release: &Value) -> Value {
    let fields = |name: &str| words::fields(release, name).into_iter();
    let deciding =
        Fields::of(release).map(|known| json!([release["metadata"], known.deciding(&release["spec"])]));
    let mut all = vec![search.with_files(file, deciding.as_ref().unwrap_or(release))];
    all.extend(fields("values").chain(fields("valuesContent")).filter_map(Value::as_str).flat_map(parse));
    for parameter in fields("helm").flat_map(|helm| items(&helm["parameters"])) {
        all.push(nested(text(&parameter["name"]), text(&parameter["value"])));
    }
    // The value for a `targetPath` is in another object and may turn a route on, so it counts as `true`.
    all.extend(fields("targetPath").map(|path| nested(text(path), "true")));
    let references = items(&release["spec"]["valuesFrom"]).iter();
    all.extend(references.filter_map(|reference| of_reference(search, release, reference)).flatten());
    // The version of a chart can be in an object of its own.
    let chart = &release["spec"]["chartRef"];
    let holders =
        search.documents.iter().filter(|it| it.value["kind"] == chart["kind"] && chart["name"] == it.name());
    all.extend(
        holders
            .flat_map(|it| ["chart", "ref", "url", "version"].map(|field| it.value["spec"][field].clone())),
    );
    let charts = charts(search, file, release);
    for chart in &charts {
        all.extend(search.documents(&chart.join("values.yaml")));
        all.extend(search.documents(&chart.join("Chart.yaml")).iter().map(|it| it["dependencies"].clone()));
    }
    for entry in fields("valueFiles").flat_map(words::strings) {
        all.extend(files(search, file, &charts, entry).iter().flat_map(|named| search.documents(named)));
    }
    without_pods(&all.into())
}

/// Returns the folders of the charts in the input that a release installs.
pub(super) fn charts(search: &Search<'_>, file: &Path, release: &Value) -> Vec<PathBuf> {
    let paths =
        words::fields(release, "path").into_iter().chain([&release["spec"]["chart"]["spec"]["chart"]]);
    let folders = paths.filter_map(|path| search.tree.folder_from_top(file, text(path)));
    folders.filter(|folder| search.tree.is_chart(folder)).collect()
}

/// Returns the files of an entry of `valueFiles`. A pattern stands for its whole folder.
fn files(search: &Search<'_>, file: &Path, charts: &[PathBuf], entry: &str) -> Vec<PathBuf> {
    let fixed = Vec::from_iter(entry.split('/').take_while(|part| !part.contains(['*', '?', '[', '{'])));
    let places = match fixed.split_first().filter(|_| entry.starts_with(['$', '/'])) {
        Some((_, from_top)) => {
            let path = from_top.join("/");
            Vec::from_iter(
                search.tree.file_from_top(file, &path).or_else(|| search.tree.folder_from_top(file, &path)),
            )
        }
        None => charts.iter().map(|chart| join(chart, fixed.join("/"))).collect(),
    };
    let files = places.iter().flat_map(|place| search.tree.below(place).chain([place.as_path()]));
    files.filter(|file| search.tree.text(file).is_some()).map(Path::to_owned).collect()
}

/// Returns the entries of `valueFiles` that a source of an Application needs, and that are not in the input.
pub(super) fn missing_files<'v>(search: &Search<'_>, file: &Path, source: &'v Value) -> Vec<&'v Value> {
    let charts = charts(search, file, source);
    let is_missing =
        |entry: &&Value| **entry != "values.yaml" && files(search, file, &charts, text(entry)).is_empty();
    let entries = items(&source["helm"]["valueFiles"]).iter();
    entries.filter(|_| source["helm"]["ignoreMissingValueFiles"] != true).filter(is_missing).collect()
}

/// Returns the values that an entry of `valuesFrom` gives to a HelmRelease, or `None` if they are encrypted or not in the input.
pub(super) fn of_reference(search: &Search<'_>, release: &Value, reference: &Value) -> Option<Vec<Value>> {
    let (name, objects) = (text(&reference["name"]), &search.reading.loaded.objects);
    let namespace = release["metadata"]["namespace"].as_str();
    let is_meant = |key: &ObjectKey| key.name == name && namespace.is_none_or(|own| own == key.namespace);
    let (mut all, is_secret) = (Vec::<Value>::new(), reference["kind"] == Kind::Secret);
    for (_, map) in objects.config_maps.iter().filter(|(key, _)| !is_secret && is_meant(key)) {
        all.push(map.data.iter().flatten().flat_map(|(_, values)| parse(values)).collect());
    }
    for (_, secret) in objects.secrets.iter().filter(|(key, _)| is_secret && is_meant(key)) {
        all.push(
            secret
                .data
                .iter()
                .flatten()
                .flat_map(|(_, values)| parse(&String::from_utf8_lossy(&values.0)))
                .collect(),
        );
    }
    for layer in &search.rendering.unbuilt {
        let generators =
            items(&layer.settings[if is_secret { "secretGenerator" } else { "configMapGenerator" }]);
        let named = generators.iter().filter(|generator| generator["name"] == name);
        all.extend(named.map(|generator| search.with_files(&layer.file, generator)));
    }
    let is_encrypted = all.iter().flat_map(words::strings).any(|value| value.starts_with("ENC["));
    (!all.is_empty() && !is_encrypted).then_some(all)
}

/// Returns the nested values for `helm --set PATH=VALUE`, such as `{a: {b: 1}}` for `a.b=1`. List indexes are ignored.
fn nested(path: &str, value: &str) -> Value {
    let innermost = value.parse().map_or_else(|_| value.into(), Value::Bool);
    path.rsplit('.').take(DEPTH).fold(innermost, |inner, key| match key.split_once('[') {
        Some((list, _)) => Value::from_iter([(list, vec![inner])]),
        None => Value::from_iter([(key, inner)]),
    })
}
