//! Finds the Helm charts and values that were not rendered, and that may contain Gateways, routes or policies.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use postern_config::Hostname;
use postern_convert::json::text;
use postern_explain::gaps::words;
use postern_explain::gaps::{Gap, Reach};
use postern_translate::manifest::{self, Placed, Skip};
use serde_json::Value;

use super::used::is_routing;
use super::{Located, RENDER, Search, digest, mentions_routes, values, without_pods};
use crate::location::location;
use crate::repository::documents::Document;
use crate::repository::render::RELEASE;

/// Strings of which every text that installs a chart contains at least one.
const MARKS: [&str; 4] = ["HelmChart", "HelmRelease", "argoproj.io/", "helmChart"];

/// Reports each unrendered chart, release and values file that may have routing objects.
pub(super) fn find(search: &Search<'_>) -> Vec<Located> {
    let skipped = |reason: Skip| {
        let files =
            search.reading.loaded.skipped.iter().filter(|file| file.reason == reason && file.has_routing);
        BTreeSet::from_iter(files.map(|file| file.origin.source.as_str()))
    };
    let (mut found, mut charts) = (Vec::new(), BTreeMap::new());
    // With `--root`, a chart's templates are skipped as `Elsewhere`, but a release below the root can still install them.
    let (templates, elsewhere) = (skipped(Skip::Template), skipped(Skip::Elsewhere));
    for name in templates.iter().chain(&elsewhere) {
        let file = location(Path::new(name));
        if let Some(folder) = search.tree.chart_of(&file).map(Path::to_owned) {
            let chart = || (Located { gap: of_chart(search, name, &folder), file }, templates.contains(name));
            charts.entry(folder.clone()).or_insert_with(chart);
        }
    }
    let values = skipped(Skip::Values);
    for placed in &search.reading.placed {
        let (name, placement) = (placed.source.name.as_str(), &placed.placement);
        let may_install = placement.treatment.is_loaded()
            && !placement.is_rendered
            && MARKS.iter().any(|mark| placed.source.text.contains(mark));
        if !may_install && !values.contains(name) {
            continue;
        }
        let (file, documents) = (location(Path::new(name)), manifest::documents(placed));
        let parts = documents.iter().filter_map(|document| {
            let has_values = values.contains(name) && !is_routing(text(&document["kind"]));
            release(search, &file, document).or(has_values.then_some(document))
        });
        let content = Value::from_iter(parts.map(|part| values::of(search, &file, part)));
        let words = words::all(&content);
        let mut installed = Vec::new();
        for (folder, (chart, counts)) in &mut charts {
            if folder.file_name().is_some_and(|name| words.contains(&*name.to_string_lossy())) {
                *counts = true;
                installed.push(chart.gap.reach);
            }
        }
        let adds = values.contains(name) || installed.contains(&Reach::Adds) || has_sign(search, &content);
        if adds || !installed.is_empty() {
            let reach = if adds { Reach::Adds } else { Reach::Unknown };
            let gap = Gap {
                digest: Some(digest((&content, &placement.namespace))),
                hosts: hosts(&content).unwrap_or_default(),
                words,
                ..Gap::new(reach, format!("the Helm values in `{name}` are not rendered"), RENDER)
            };
            found.push(Located { file, gap });
        }
    }
    let charts = charts.into_values().filter_map(|(chart, counts)| counts.then_some(chart));
    charts.chain(found).collect()
}

/// Returns whether the charts that a document installs, their values or their output show a sign of routes.
pub(super) fn may_have_routes(search: &Search<'_>, document: &Document) -> bool {
    let (file, release) = (document.file(), &document.value);
    let charts = values::charts(search, &file, release);
    let mut own_texts =
        charts.iter().flat_map(|chart| search.tree.below(chart)).filter_map(|it| search.tree.text(it));
    let prefix = [&document.source.name, RELEASE].concat();
    let name = words::fields(release, "releaseName").first().map_or(document.name(), |name| text(name));
    let is_output =
        |placed: &&Placed| placed.source.name.strip_prefix(&prefix).is_some_and(|rest| rest.contains(name));
    own_texts.any(mentions_routes)
        || has_sign(search, &values::of(search, &file, release))
        || search.reading.placed.iter().filter(is_output).any(|output| mentions_routes(&output.source.text))
}

/// Returns the part of a document that installs charts.
fn release<'d>(search: &Search<'_>, file: &Path, document: &'d Value) -> Option<&'d Value> {
    match text(&document["kind"]) {
        "HelmChart" | "HelmChartConfig" | "HelmRelease" => Some(document),
        "Application" | "ApplicationSet" => {
            let installs = !words::fields(document, "helm").is_empty()
                || !values::charts(search, file, document).is_empty();
            installs.then_some(document)
        }
        _ => document.get("helmCharts").or(document.get("helmChartInflationGenerator")),
    }
}

/// Returns whether a key of Helm values is one under which charts usually configure routes.
pub(super) fn is_key_of_routes(key: &str) -> bool {
    ["httpRoute", "parentRefs", "route"].iter().any(|usual| key.eq_ignore_ascii_case(usual))
}

/// Returns whether Helm values suggest that their chart creates routing objects: the values turn on a route or an Ingress, name a
/// Gateway, or embed a whole routing object.
fn has_sign(search: &Search<'_>, value: &Value) -> bool {
    let is_gateway =
        |name: &String| search.reading.loaded.objects.gateways.keys().any(|key| key.name == *name);
    let reads_ingresses = search.options.ingresses.ingress;
    match value {
        Value::Array(items) => items.iter().any(|item| has_sign(search, item)),
        Value::Object(fields) if value["enabled"] != false => fields.iter().any(|(name, field)| {
            let is_on = field["enabled"] != false;
            name == "kind" && is_routing(text(field)) && value.get("spec").is_some()
                || is_on
                    && name.to_lowercase().contains("gateway")
                    && words::all(field).iter().any(is_gateway)
                || is_on
                    && is_key_of_routes(name)
                    && (field["enabled"] == true || field.get(0).or(field["hostnames"].get(0)).is_some())
                || is_on && name == "ingress" && reads_ingresses
                || has_sign(search, field)
        }),
        _ => false,
    }
}

/// Returns the hosts of the routes in values, if each route spells them out.
fn hosts(values: &Value) -> Option<Vec<Hostname>> {
    let lists = words::fields(values, "hostnames");
    let are_all = lists.len() == words::fields(values, "parentRefs").len()
        && lists.iter().all(|list| list.get(0).is_some())
        && words::fields(values, "targetRefs").is_empty();
    are_all.then(|| lists.into_iter().flat_map(words::strings).map(|host| host.parse().ok()).collect())?
}

/// Reports an unrendered local chart. `template` names one of its templates that has a routing object.
fn of_chart(search: &Search<'_>, template: &str, folder: &Path) -> Gap {
    let (mut content, mut kinds) = (Vec::new(), BTreeSet::new());
    for file in search.tree.below(folder) {
        let text = search.tree.text(file).unwrap_or_default();
        let declared =
            Vec::from_iter(text.lines().filter_map(|line| line.strip_prefix("kind:")).map(str::trim));
        if file.ends_with("Chart.yaml") {
            content.extend(search.documents(file).iter().map(|chart| chart["dependencies"].clone()));
        } else if search.tree.chart_of(file).is_none() {
            content.extend(search.documents(file).iter().map(without_pods));
        } else if !matches!(declared[..], ["CronJob" | "DaemonSet" | "Deployment" | "Job" | "StatefulSet"]) {
            content.push(text.into());
            kinds.extend(declared.into_iter().filter(|kind| is_routing(kind)));
        }
    }
    let helpers = search
        .disk
        .below(folder)
        .into_iter()
        .filter(|file| file.ends_with(".helmignore") || file.extension().is_some_and(|end| end == "tpl"));
    let helpers = Vec::from_iter(helpers.map(|file| search.disk.text(&file)));
    let is_for_others = !search.options.ingresses.ingress && kinds == BTreeSet::from(["Ingress"]);
    let (reach, content) = (if is_for_others { Reach::Unknown } else { Reach::Adds }, Value::from(content));
    let hint = "add --render if a release installs the chart, or else --exclude it and pass the output of `helm template`";
    Gap {
        digest: Some(digest((&content, helpers))),
        words: words::all(&content),
        ..Gap::new(reach, format!("the Helm template `{template}` is not rendered"), hint)
    }
}
