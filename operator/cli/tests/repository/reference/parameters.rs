//! The page of PosternParameters, from the schema of its CRD, and whether the defaults that it states are those of the code.

use postern_translate::api::{
    AutoscalingParameters, DaemonSetParameters, PortProtocol, RolloutStrategy, WhenUnsatisfiable,
};
use serde_json::Value;

use super::sources::Sources;
use super::{check_page, table, template, wrapped};
use crate::files::read;

/// The fields inside this one are Kubernetes' own, so the page leaves them to its documentation.
const OF_KUBERNETES: &str = "pod.tolerations[]";

/// Fields with the placeholder of a value that their default has to name.
const DEFAULTS: &[(&str, &str)] = &[
    ("autoscaling.cpu", "workload/scaling.rs CPU"),
    ("dataPlane.adminPort", "workload/pod.rs ADMIN_PORT"),
    ("dataPlane.bufferedBodies.perConnection", "dataplane/src/settings/mod.rs buffered_per_connection bytes"),
    ("dataPlane.bufferedBodies.total", "budget/mod.rs DEFAULT_TOTAL bytes"),
    ("dataPlane.cache", "cache/memory.rs DEFAULT_SIZE bytes"),
    ("dataPlane.compressionMemory", "encoders.rs MAX_ENCODER_MEMORY bytes"),
    ("dataPlane.concurrentHealthChecks", "dataplane/src/settings/mod.rs health_checks"),
    ("dataPlane.concurrentLookups", "dataplane/src/settings/mod.rs lookups"),
    ("dataPlane.mirrorsPerWorker", "dataplane/src/settings/mod.rs mirrors"),
    ("dataPlane.drainSeconds", "workload/rollout.rs DRAIN"),
    ("dataPlane.drainSeconds", "ingress_nginx/gateway/mod.rs DRAIN_SECONDS"),
    ("dataPlane.drainSeconds", "config/src/parameters.rs SHORT_DRAIN"),
    ("dataPlane.maxHeadBytes", "dataplane/src/settings/mod.rs head_bytes"),
    ("dataPlane.requestId.header", "parameters/variables.rs REQUEST_ID"),
    ("dataPlane.shutdownDelaySeconds", "workload/rollout.rs BALANCED_DELAY"),
    ("dataPlane.shutdownDelaySeconds", "workload/rollout.rs DELAY"),
    ("dataPlane.streamsPerConnection", "dataplane/src/settings/mod.rs streams"),
    ("dataPlane.timeouts.backendIdle", "dataplane/src/settings/mod.rs backend_idle"),
    ("dataPlane.timeouts.callout", "dataplane/src/settings/mod.rs callout"),
    ("dataPlane.timeouts.clientIdle", "dataplane/src/settings/mod.rs client_idle"),
    ("dataPlane.timeouts.connect", "dataplane/src/settings/mod.rs connect"),
    ("dataPlane.timeouts.keepAlive", "dataplane/src/settings/mod.rs keep_alive"),
    ("dataPlane.timeouts.keepAlive", "dataplane/src/settings/mod.rs proxy_keep_alive"),
    ("dataPlane.timeouts.tunnelIdle", "dataplane/src/settings/mod.rs tunnel_idle"),
    ("dataPlane.timeouts.udpSession", "dataplane/src/settings/mod.rs udp_idle"),
    ("dataPlane.workers", "settings/workers.rs MAX_UNASKED"),
    ("dataPlane.workers", "settings/workers.rs MIN_REQUESTED"),
    ("disruption.maxUnavailable", "workload/scaling.rs max_unavailable.unwrap_or#0"),
    ("pod.resources", "workload/pod.rs \"cpu\""),
    ("pod.resources", "workload/pod.rs \"memory\""),
    ("pod.topologySpreadConstraints[].maxSkew", "workload/pod.rs max_skew.unwrap_or#0"),
    ("replicas", "apply/replicas.rs INITIAL"),
    ("rollout.maxSurge", "workload/rollout.rs SURGE"),
    ("rollout.minReadySeconds", "workload/rollout.rs BALANCED_MIN_READY"),
    ("service.type", "chart dataPlane.serviceType"),
    ("telemetry.metrics.maxSeries", "telemetry/metrics/mod.rs MAX_SERIES"),
];

/// A field of `spec`.
pub(super) struct Field<'a> {
    pub path: String,
    schema: &'a Value,
    pub is_required: bool,
}

fn spec() -> Value {
    spec_in("posternparameters")
}

/// Returns the schema of `spec` in a file of `crds`. Another test checks that the file is generated from the types.
pub(super) fn spec_in(plural: &str) -> Value {
    let mut crd: Value = serde_saphyr::from_str(&read(format!("crds/{plural}.yaml"))).expect("YAML");
    crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"].take()
}

/// Returns all fields of a schema, each followed by the fields inside it.
pub(super) fn fields<'a>(prefix: &str, object: &'a Value) -> Vec<Field<'a>> {
    let mut all = Vec::new();
    for (name, schema) in object["properties"].as_object().into_iter().flatten() {
        let path = format!("{prefix}{name}");
        let is_required = object["required"].as_array().is_some_and(|it| it.contains(&name.as_str().into()));
        all.push(Field { path: path.clone(), schema, is_required });
        all.extend(fields(&format!("{path}."), schema));
        all.extend(fields(&format!("{path}[]."), &schema["items"]));
    }
    all
}

impl Field<'_> {
    fn description(&self) -> &str {
        self.schema["description"].as_str().unwrap_or_default()
    }

    pub(super) fn effect(&self) -> &str {
        self.description().split(" Default: ").next().unwrap_or_default()
    }

    pub(super) fn stated_default(&self) -> Option<&str> {
        Some(self.description().split_once(" Default: ")?.1.trim_end_matches('.'))
    }

    /// Returns the cell of the default, or `None` if the field lacks one.
    fn default(&self) -> Option<String> {
        match (self.stated_default(), &self.schema["default"]) {
            _ if self.is_required => Some("required".into()),
            (Some(stated), _) => Some(stated.into()),
            (None, Value::Null) => self.schema.get("properties").map(|_| "see its fields".into()),
            (None, Value::String(text)) if !text.is_empty() => Some(format!("`{text}`")),
            (None, other) => Some(format!("`{other}`")),
        }
    }

    pub(super) fn row(&self) -> [String; 4] {
        [
            format!("`{}`", self.path),
            kind(self.schema),
            self.default().unwrap_or_default(),
            self.effect().into(),
        ]
    }
}

/// Describes the type of a schema, with its allowed values.
fn kind(schema: &Value) -> String {
    if let Some(values) = schema["enum"].as_array() {
        let values: Vec<_> =
            values.iter().map(|it| format!("`{}`", it.to_string().trim_matches('"'))).collect();
        return values.join(" or ");
    }
    let bounds = |min: &str, max: &str, unit: &str| match (schema[min].as_i64(), schema[max].as_i64()) {
        (Some(min), Some(max)) => format!(" ({min} to {max}{unit})"),
        (Some(min), None) => format!(" (at least {min}{unit})"),
        (None, Some(max)) => format!(" (up to {max}{unit})"),
        (None, None) => String::new(),
    };
    let pattern = schema["pattern"].as_str().unwrap_or_default();
    match schema["type"].as_str() {
        None if pattern.ends_with("%$") => "integer or percentage".into(),
        None if pattern.contains("[KMGTPE]i") => "quantity".into(),
        None if pattern.contains("[KMGTP]i") => "size".into(),
        None if schema["maximum"] == 599 => "status code or range".into(),
        Some("string") if pattern.ends_with("%$") => "percentage".into(),
        Some("string") if pattern.contains("h|m|s|ms") => "duration".into(),
        Some("string") => format!("string{}", bounds("minLength", "maxLength", " characters")),
        Some("integer") => format!("integer{}", bounds("minimum", "maximum", "")),
        Some("array") => {
            format!("list{} of {}", bounds("minItems", "maxItems", " items"), kind(&schema["items"]))
        }
        Some("object") if schema["additionalProperties"].is_object() => {
            let size = bounds("minProperties", "maxProperties", " entries");
            format!("map{size} of {}", kind(&schema["additionalProperties"]))
        }
        Some(plain @ ("object" | "boolean")) => plain.into(),
        _ => panic!("no name is known for this type: {schema}"),
    }
}

#[test]
fn page_of_parameters_is_current() {
    let spec = spec();
    let mut fields = fields("", &spec);
    fields.retain(|field| !field.path.starts_with(OF_KUBERNETES));
    let top = |field: &Field<'_>| field.path.split('.').next().unwrap_or_default().to_owned();
    let mut parts = vec![wrapped(spec["description"].as_str().expect("spec has a description"))];
    for section in fields.chunk_by(|one, next| top(one) == top(next)) {
        parts.push(format!("## {}", section[0].path));
        let rows = match section {
            [group, inner @ ..] if !inner.is_empty() => {
                parts.push(wrapped(group.description()));
                inner
            }
            single => single,
        };
        parts.push(table(["field", "type", "default", "effect"], rows.iter().map(Field::row)));
    }
    let text = template("parameters").replace("{{fields}}", &parts.join("\n\n"));
    check_page(
        "parameters",
        "the doc comments in operator/api/src/types/parameters, by way of the CRD",
        &text,
    );
}

#[test]
fn every_parameter_has_a_description_and_a_default() {
    let spec = spec();
    let fields = fields("", &spec);
    assert!(fields.len() > 100, "only {} fields were found", fields.len());
    let is_incomplete = |field: &&Field<'_>| field.effect().is_empty() || field.default().is_none();
    let incomplete: Vec<_> = fields.iter().filter(is_incomplete).map(|field| &field.path).collect();
    assert!(incomplete.is_empty(), "describe these fields, and end with `Default: ..`: {incomplete:#?}");
}

#[test]
fn stated_defaults_are_those_of_the_code() {
    let (spec, sources) = (spec(), Sources::read());
    let autoscaling = AutoscalingParameters::default();
    let name = |value: Value| value.as_str().expect("a variant is a string").to_owned();
    let mut defaults = vec![
        ("autoscaling.minReplicas", autoscaling.min().to_string()),
        ("autoscaling.maxReplicas", autoscaling.max().to_string()),
        ("tls.minVersion", postern_config::TlsVersion::Tls12.to_string()),
        ("rollout.strategy", name(serde_json::json!(RolloutStrategy::default()))),
        ("service.nodePorts[].protocol", name(serde_json::json!(PortProtocol::default()))),
        (
            "pod.topologySpreadConstraints[].whenUnsatisfiable",
            name(serde_json::json!(WhenUnsatisfiable::default())),
        ),
    ];
    defaults
        .extend(DaemonSetParameters::default().ports().iter().map(|it| ("daemonSet.ports", it.to_string())));
    for (path, placeholder) in DEFAULTS {
        // Manifests have 32Mi and 10000 where pages have 32 MiB and 10,000.
        defaults.push((
            path,
            sources.value(placeholder).expect(placeholder).replace([' ', ','], "").replace("iB", "i"),
        ));
    }
    let fields = fields("", &spec);
    for (path, _) in &defaults {
        assert!(fields.iter().any(|field| field.path == *path), "there is no field {path}");
    }
    for field in &fields {
        let stated: Vec<_> =
            field.stated_default().unwrap_or_default().split('`').skip(1).step_by(2).collect();
        let real: Vec<_> =
            defaults.iter().filter(|(path, _)| *path == field.path).map(|(_, it)| it.as_str()).collect();
        for value in &real {
            assert!(
                stated.contains(value),
                "the default of {} is {value}, but it states {stated:?}",
                field.path
            );
        }
        for number in stated.iter().filter(|it| it.starts_with(|char: char| char.is_ascii_digit())) {
            assert!(real.contains(number), "add to DEFAULTS where the code has {number} for {}", field.path);
        }
    }
}
