//! Reads the chart and the values of a Flux HelmRelease.

use std::path::PathBuf;

use postern_convert::json::{items, text};
use postern_translate::kinds::Kind;
use serde_json::{Value, json};

use super::helm::{Chart, Release};
use super::{Document, Surroundings, Unrendered};

/// Returns the release of a document, if it is a HelmRelease.
pub(super) fn release(
    surroundings: &Surroundings<'_>,
    document: &Document,
) -> Option<Result<Release, Unrendered>> {
    let is_release = document.value["kind"] == "HelmRelease"
        && text(&document.value["apiVersion"]).starts_with("helm.toolkit.fluxcd.io/");
    is_release.then(|| read(surroundings, document))
}

fn read(surroundings: &Surroundings<'_>, document: &Document) -> Result<Release, Unrendered> {
    let (spec, name) = (&document.value["spec"], text(&document.value["metadata"]["name"]));
    let target = spec["targetNamespace"].as_str();
    let default_name = target.map_or_else(|| name.to_owned(), |namespace| format!("{namespace}-{name}"));
    let (owner, template) = match spec.get("chartRef") {
        Some(reference) => {
            find(surroundings, document, reference).map(|found| (found, &found.value["spec"]))?
        }
        None => (document, &spec["chart"]["spec"]),
    };
    let name = spec["releaseName"].as_str().unwrap_or(&default_name);
    let mut release =
        Release::new(name, target.unwrap_or(document.namespace()), chart(surroundings, owner, template)?);
    release.files = values_files(surroundings, owner, template, &release.chart)?;
    for reference in items(&spec["valuesFrom"]) {
        let (name, key) =
            (text(&reference["name"]), reference["valuesKey"].as_str().unwrap_or("values.yaml"));
        let values = match find(surroundings, document, reference) {
            // A Secret is skipped, because its values would appear in the output. The module `unapplied` reports it as unread.
            _ if reference["kind"] == Kind::Secret => continue,
            Err(_) if reference["optional"] == true => continue,
            found => found?.value["data"][key].as_str(),
        };
        let values = values.ok_or_else(|| Unrendered(format!("ConfigMap {name} has no key `{key}`")))?;
        match reference["targetPath"].as_str() {
            Some(path) => release.parameters.push(format!("--set={path}={values}")),
            None => release.values.push(values.into()),
        }
    }
    release.values.extend(spec.get("values").map(Value::to_string));
    let post_renderers =
        items(&spec["postRenderers"]).iter().filter_map(|renderer| renderer.get("kustomize"));
    release.post_renderers = post_renderers.map(Value::to_string).collect();
    release
        .post_renderers
        .extend(spec.get("commonMetadata").map(|it| json!({ "commonMetadata": it }).to_string()));
    Ok(release)
}

/// Finds the `valuesFiles`. Flux puts them in the place of the chart's values.yaml, which Helm always reads.
fn values_files(
    surroundings: &Surroundings<'_>,
    owner: &Document,
    template: &Value,
    chart: &Chart,
) -> Result<Vec<PathBuf>, Unrendered> {
    let (paths, mut files) = (items(&template["valuesFiles"]), Vec::new());
    if paths.is_empty() {
        return Ok(files);
    }
    let is_default_first = paths[0] == "values.yaml";
    for path in paths.iter().skip(is_default_first.into()).map(text) {
        match surroundings.tree.file_from_top(&owner.file(), path) {
            Some(file) => files.push(file),
            // A missing file is ignored only for a local chart, because a remote chart may well have it.
            None if template["ignoreMissingValuesFiles"] == true && matches!(chart, Chart::Folder(_)) => {}
            None => return Err(Unrendered(format!("the values file `{path}` is not in the input"))),
        }
    }
    if is_default_first
        || matches!(chart, Chart::Folder(folder) if files.contains(&folder.join("values.yaml")))
    {
        return Ok(files);
    }
    Err(Unrendered(
        "`valuesFiles` replaces the values.yaml of the chart, which Helm cannot do: list that file first"
            .into(),
    ))
}

/// Returns the chart that a `spec` names: that of an OCIRepository, of a HelmChart, or the `chart.spec` of a HelmRelease.
fn chart(surroundings: &Surroundings<'_>, owner: &Document, spec: &Value) -> Result<Chart, Unrendered> {
    let name = text(spec.get("url").unwrap_or(&spec["chart"]));
    if let Some(given) = surroundings.given_chart(name) {
        return Ok(given);
    }
    if owner.value["kind"] == "OCIRepository" {
        let version = &spec["ref"];
        return match version["digest"].as_str() {
            Some(digest) => Chart::remote(&format!("{name}@{digest}"), "", ""),
            None => Chart::remote(name, "", text(version.get("semver").unwrap_or(&version["tag"]))),
        };
    }
    if spec["sourceRef"]["kind"] != "HelmRepository" {
        return surroundings.chart_in_git(owner, name);
    }
    let repository = find(surroundings, owner, &spec["sourceRef"])?;
    Chart::remote(text(&repository.value["spec"]["url"]), name, text(&spec["version"]))
}

fn find<'a>(
    surroundings: &Surroundings<'a>,
    from: &Document,
    reference: &Value,
) -> Result<&'a Document, Unrendered> {
    from.follow(reference, surroundings.documents).ok_or_else(|| {
        let (kind, name) = (text(&reference["kind"]), text(&reference["name"]));
        let namespace = reference["namespace"].as_str().unwrap_or(from.namespace());
        Unrendered(format!("{kind} {namespace}/{name} is not in the input: add it with another -f"))
    })
}
