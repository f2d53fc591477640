//! Dashboards and alerts of the chart use metrics that exist: the manual lists them, and a scrape returns them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use postern_support::client::get;
use postern_support::run::fixtures;
use postern_support::server::Server;
use serde_json::Value;

/// Operators of PromQL that are words.
const OPERATORS: [&str; 3] = ["and", "or", "unless"];

fn read(path: &str) -> String {
    fs::read_to_string(Path::new("../..").join(path)).expect(path)
}

/// Returns the metrics in a section of the reference.
fn documented(section: &str) -> BTreeSet<String> {
    postern_support::pages::metrics(&read("docs/reference/metrics.md"), section)
}

/// Returns a file of the chart.
fn source(name: &str) -> Value {
    serde_saphyr::from_str(&read(&format!("charts/postern/files/{name}.yaml"))).expect("the file is YAML")
}

/// Returns the texts of a list or mapping.
fn texts(value: &Value) -> Vec<String> {
    let values: Vec<&Value> = match value {
        Value::Array(items) => items.iter().collect(),
        Value::Object(fields) => fields.values().collect(),
        other => vec![other],
    };
    values.into_iter().filter_map(|value| value.as_str().map(ToOwned::to_owned)).collect()
}

/// Returns the names of the metrics in an expression: the words that are no functions, operators or labels.
fn metrics(expression: &str) -> Vec<String> {
    let mut rest = expression.to_owned();
    for (open, close) in [("{", '}'), ("[", ']'), ("by (", ')'), ("on (", ')')] {
        while let Some(start) = rest.find(open) {
            let length = rest[start..].find(close).expect("brackets are closed");
            rest.replace_range(start..=start + length, " ");
        }
    }
    let spaced = rest.replace(',', " ").replace('(', " ( ").replace(')', " ) ");
    let tokens: Vec<&str> = spaced.split_whitespace().chain([""]).collect();
    let is_metric = |pair: &&[&str]| {
        pair[1] != "(" && pair[0].starts_with(|it: char| it.is_alphabetic()) && !OPERATORS.contains(&pair[0])
    };
    tokens.windows(2).filter(is_metric).map(|pair| pair[0].to_owned()).collect()
}

#[test]
fn dashboards_and_alerts_use_documented_metrics() {
    let dashboards = source("dashboards");
    let mut expressions = Vec::new();
    for dashboard in dashboards.as_object().expect("dashboards have names").values() {
        expressions.extend(texts(&dashboard["selectable"]));
        let panels = dashboard["panels"].as_array().expect("dashboards have panels");
        expressions.extend(panels.iter().flat_map(|panel| texts(&panel["queries"])));
    }
    for alert in source("alerts")["groups"][0]["rules"].as_array().expect("there are alerts") {
        expressions.extend(texts(&alert["expr"]));
    }
    let documented = &documented("Data plane") | &documented("Operator");
    for expression in &expressions {
        let metrics = metrics(expression);
        assert!(!metrics.is_empty(), "no metric in {expression}");
        for metric in metrics {
            let parts =
                ["_bucket", "_count", "_sum"].into_iter().filter_map(|part| metric.strip_suffix(part));
            let is_documented =
                documented.contains(&metric) || parts.into_iter().any(|it| documented.contains(it));
            assert!(is_documented, "no page lists {metric}, which is in {expression}");
        }
    }
    assert!(expressions.len() > 40, "{}", expressions.len());
}

#[test]
fn data_planes_export_the_documented_metrics() {
    let arguments = ["-f", "shop.yaml", "--dev", "--admin", "127.0.0.1:0", "--bind", "80=127.0.0.1:0"];
    let mut server = Server::start_in(&fixtures(), arguments);
    let admin = server.admin();
    let text = get(admin, "admin", "/metrics", &[]).body;
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let exported =
        types.map(|(name, kind)| if kind == "counter" { format!("{name}_total") } else { name.into() });
    assert_eq!(exported.collect::<BTreeSet<_>>(), documented("Data plane"));
}

#[test]
fn troubleshooting_explains_every_alert() {
    let page = read("docs/guides/troubleshooting.md");
    for alert in source("alerts")["groups"][0]["rules"].as_array().expect("there are alerts") {
        let name = alert["alert"].as_str().expect("alerts have names");
        assert!(
            page.contains(&format!("\n### {name}\n")),
            "docs/guides/troubleshooting.md has no section {name}"
        );
    }
}
