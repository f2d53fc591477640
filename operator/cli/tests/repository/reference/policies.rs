//! The page of AccessPolicy, RateLimitPolicy, TrafficPolicy, BackendPolicy and HTTPFilter, from the schemas of their CRDs.

use postern_config::{Compression, Encoding};
use serde_json::Value;

use super::parameters::{Field, fields, spec_in};
use super::sources::Sources;
use super::{check_page, table, template, wrapped};

/// The kinds with the names of their CRDs' files.
const KINDS: [(&str, &str); 5] = [
    ("AccessPolicy", "accesspolicies"),
    ("RateLimitPolicy", "ratelimitpolicies"),
    ("TrafficPolicy", "trafficpolicies"),
    ("BackendPolicy", "backendpolicies"),
    ("HTTPFilter", "httpfilters"),
];

/// The fields of the first table of a kind, together with those that have no fields inside.
const TARGETS: [&str; 2] = ["targetRefs", "targetSelectors"];

fn rows<'a>(fields: impl IntoIterator<Item = &'a Field<'a>>) -> String {
    table(["field", "type", "default", "effect"], fields.into_iter().map(Field::row))
}

/// Returns the paragraphs and tables of one kind.
fn section(kind: &str, spec: &Value) -> Vec<String> {
    let fields = fields("", spec);
    let top = |field: &Field<'_>| field.path.split(['.', '[']).next().unwrap_or_default().to_owned();
    let (general, settings): (Vec<_>, Vec<_>) = fields
        .chunk_by(|one, next| top(one) == top(next))
        .partition(|group| group.len() == 1 || TARGETS.contains(&group[0].path.as_str()));
    let description = spec["description"].as_str().expect("spec has a description");
    let mut parts = vec![format!("## {kind}"), wrapped(description), rows(general.into_iter().flatten())];
    for setting in settings {
        parts.extend([format!("### {}", setting[0].path), rows(setting)]);
    }
    parts
}

#[test]
fn page_of_policies_is_current() {
    let parts = KINDS.iter().flat_map(|(kind, plural)| section(kind, &spec_in(plural)));
    let text = template("policies").replace("{{kinds}}", &Vec::from_iter(parts).join("\n\n"));
    check_page("policies", "the doc comments in operator/api/src/types/own, by way of the CRDs", &text);
}

#[test]
fn every_field_has_a_description_and_every_optional_one_a_default() {
    for (kind, plural) in KINDS {
        let spec = spec_in(plural);
        let fields = fields("", &spec);
        assert!(fields.len() > 30, "only {} fields of {kind} were found", fields.len());
        let is_incomplete = |field: &&Field<'_>| {
            field.effect().is_empty() || field.is_required == field.stated_default().is_some()
        };
        let incomplete: Vec<_> = fields.iter().filter(is_incomplete).map(|field| &field.path).collect();
        assert!(
            incomplete.is_empty(),
            "describe these fields of {kind}, and end with `Default: ..`: {incomplete:#?}"
        );
    }
}

#[test]
fn stated_defaults_are_those_of_the_code() {
    let sources = Sources::read();
    // Manifests have 1Ki and 1024 where pages have 1 KiB and 1,024.
    let value = |placeholder| {
        vec![sources.value(placeholder).expect(placeholder).replace([' ', ','], "").replace("iB", "i")]
    };
    let defaults = [
        ("compression.encodings", vec![format!("[{}]", Encoding::ALL.map(Encoding::as_str).join(", "))]),
        ("cache.maxObject", value("model/policy/traffic.rs DEFAULT_MAX_OBJECT bytes")),
        ("compression.minBytes", value("model/policy/traffic.rs DEFAULT_MIN_BYTES bytes")),
        ("compression.types", Compression::DEFAULT_TYPES.map(String::from).into()),
        ("connection.idleTimeout", value("dataplane/src/settings/mod.rs upstream_idle_time")),
        ("health.active.failures", value("policy/backend/health.rs DEFAULT_FAILURES")),
        ("health.active.interval", value("policy/backend/health.rs DEFAULT_INTERVAL")),
        ("health.active.successes", value("policy/backend/health.rs DEFAULT_SUCCESSES")),
        ("health.active.timeout", value("policy/backend/health.rs DEFAULT_CHECK_TIME")),
        ("limits.pending", value("policy/backend/capacity.rs DEFAULT_PENDING")),
    ];
    let specs = KINDS.map(|(_, plural)| spec_in(plural));
    let fields = Vec::from_iter(specs.iter().flat_map(|spec| fields("", spec)));
    for (path, real) in defaults {
        let stated = fields.iter().find(|field| field.path == path).and_then(Field::stated_default);
        let stated = Vec::from_iter(stated.unwrap_or_default().split('`').skip(1).step_by(2));
        assert_eq!(stated, real, "the default that {path} states, and that of the code");
    }
}
