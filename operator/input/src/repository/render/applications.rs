//! Reads the charts and the values of Argo CD's Applications and ApplicationSets.

use std::path::PathBuf;

use postern_convert::json::{items, text};
use postern_translate::manifest::DEFAULT_NAMESPACE;
use serde_json::Value;

use super::helm::{Chart, Release};
use super::{Document, Surroundings, Unrendered};
use crate::location::join;
use crate::repository::argo;

/// Returns a release for each chart source of a document. Sources with unfilled `{{...}}` are reported elsewhere as unread.
pub(super) fn releases(
    surroundings: &Surroundings<'_>,
    document: &Document,
) -> Vec<Result<Release, Unrendered>> {
    let (tree, file, mut releases) = (surroundings.tree, document.file(), Vec::new());
    for application in argo::applications(tree, &file, &document.value) {
        let sources = argo::sources(&application).filter(|source| {
            argo::is_chart(tree, &file, source) && argo::is_filled(&application, source, true)
        });
        releases.extend(sources.map(|source| read(surroundings, document, &application, source)));
    }
    releases
}

fn read(
    surroundings: &Surroundings<'_>,
    document: &Document,
    application: &Value,
    source: &Value,
) -> Result<Release, Unrendered> {
    let helm = &source["helm"];
    let name = argo::release_name(application, source);
    let namespace = application["spec"]["destination"]["namespace"].as_str().filter(|name| !name.is_empty());
    let mut release =
        Release::new(name, namespace.unwrap_or(DEFAULT_NAMESPACE), chart(surroundings, document, source)?);
    for path in items(&helm["valueFiles"]).iter().map(text).skip_while(|path| *path == "values.yaml") {
        match value_file(surroundings, document, &release.chart, path) {
            Some(file) => release.files.push(file),
            None if helm["ignoreMissingValueFiles"] == true => {}
            None => return Err(Unrendered(format!("the values file `{path}` is not in the input"))),
        }
    }
    // Argo CD ignores `values` if there is a `valuesObject`.
    let inline = helm.get("valuesObject").map(Value::to_string);
    release.values.extend(inline.or_else(|| helm["values"].as_str().map(String::from)));
    for parameter in items(&helm["parameters"]) {
        let option = if parameter["forceString"] == true { "--set-string" } else { "--set" };
        let value = match text(&parameter["value"]) {
            list if list.starts_with('{') && list.ends_with('}') => list.to_owned(),
            value => value.replace("\\,", ",").replace(',', "\\,"),
        };
        release.parameters.push(format!("{option}={}={value}", text(&parameter["name"])));
    }
    Ok(release)
}

fn chart(surroundings: &Surroundings<'_>, document: &Document, source: &Value) -> Result<Chart, Unrendered> {
    let [url, name, version] = ["repoURL", "chart", "targetRevision"].map(|field| text(&source[field]));
    let is_whole_url = url.starts_with("oci://");
    if name.is_empty() && !is_whole_url {
        return surroundings.chart_in_git(document, text(&source["path"]));
    }
    match surroundings.given_chart(if is_whole_url { url } else { name }) {
        Some(given) => Ok(given),
        None if is_whole_url => Chart::remote(url, "", version),
        None if url.contains("://") => Chart::remote(url, name, version),
        None => Chart::remote(&format!("oci://{url}"), name, version),
    }
}

/// Finds a Helm values file. `$SOURCE/` and `/` stand for the top of the repository, and other paths begin at the chart.
fn value_file(
    surroundings: &Surroundings<'_>,
    document: &Document,
    chart: &Chart,
    path: &str,
) -> Option<PathBuf> {
    if path.starts_with(['$', '/']) {
        return surroundings.tree.file_from_top(&document.file(), path.split_once('/')?.1);
    }
    let Chart::Folder(folder) = chart else { return None };
    Some(join(folder, path)).filter(|file| surroundings.tree.text(file).is_some())
}
