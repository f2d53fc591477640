//! `PosternParameters` of GatewayClasses and Gateways: found, validated and merged, the Gateway's over the class's.

pub(crate) mod backends;
pub(crate) mod client_trust;
mod data_plane;
pub(crate) mod fields;
pub(crate) mod limits;
mod locked;
pub(crate) mod rollout;
pub(crate) mod service;
pub(crate) mod variables;
pub(crate) mod without_cluster;

use k8s_openapi::api::core::v1::Affinity;
use postern_api::kinds::{Kind, parse};
use postern_api::relations::PROVIDERS;
use postern_api::types::{
    OWN_GROUP, Parameters, ParametersReference, PosternParametersSpec, has_parameter, is_network,
};
use postern_config::ObjectKey;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

pub(crate) use self::without_cluster::without_effect;
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Absence;

/// The kind PosternParameters.
pub(crate) const KIND: Kind = Kind::Parameters;
/// The command that installs the CRD of PosternParameters.
const INSTALL: &str = "helm install postern-crds charts/postern-crds";

/// The field with the settings of logs, traces and metrics.
const TELEMETRY: &str = "telemetry";
/// The parameter fields that a merge replaces as a whole. The headers for one telemetry collector must not reach another.
const ATOMIC: [&str; 3] = ["clientAddress", "provider", "samplingRate"];

/// A PosternParameters object that exists and is well-formed.
#[derive(Clone, Debug)]
pub(crate) struct Found<'a> {
    pub(crate) namespace: String,
    pub(crate) spec: &'a Value,
}

impl Found<'_> {
    /// Returns the parsed spec, not merged with any other parameters.
    pub(crate) fn typed(&self) -> PosternParametersSpec {
        parse(self.spec).unwrap_or_default()
    }
}

/// The parameters of a Gateway: its own, merged over those of its class.
#[derive(Debug, Default)]
pub(crate) struct GatewayParameters {
    pub(crate) spec: PosternParametersSpec,
    /// The namespace of the parameters that name the provider of traces.
    pub(crate) tracing_namespace: String,
    /// The namespace of the parameters that name the provider of the access log.
    pub(crate) log_namespace: String,
    /// Warnings about settings that are accepted, but may not do what the author of the Gateway or of its class expects.
    pub(crate) warnings: Vec<String>,
    /// The spec of the class's parameters.
    class: Value,
}

impl GatewayParameters {
    /// Returns the parameters to use while a Gateway's own are invalid: those of its class, so that a mistake cannot bypass the
    /// class's limits. If the class's parameters are invalid too, telemetry is locked and unverified TLS is forbidden.
    pub(crate) fn fallback(class: Result<Option<Found<'_>>, Refusal>) -> Self {
        let all_locked = |_| Self { class: serde_json::json!({ "locked": [TELEMETRY] }), ..Self::default() };
        class.and_then(|class| merged(class, None)).unwrap_or_else(|refusal| {
            let mut unknown = all_locked(refusal);
            backends::forbid_unverified_tls(&mut unknown.spec);
            unknown
        })
    }

    /// Returns a field that `spec` sets although the parameters of the GatewayClass lock it.
    pub(crate) fn locked(&self, spec: &Value) -> Option<&str> {
        locked::violation(&self.class, spec)
    }
}

/// Returns the parameters that a GatewayClass refers to.
pub(crate) fn of_class<'a>(
    inputs: &Inputs<'a>,
    reference: &ParametersReference,
) -> Result<Found<'a>, Refusal> {
    ours(reference)?;
    let namespace = reference.namespace.as_deref().filter(|namespace| !namespace.is_empty());
    let namespace = namespace.ok_or_else(|| {
        refuse(format!("`parametersRef` names the {KIND} `{}` without its namespace: add it", reference.name))
    })?;
    find(inputs, namespace, &reference.name)
}

/// Returns the parameters that a Gateway of a namespace refers to. Fails if they set a field that is for classes only.
pub(crate) fn of_gateway<'a>(
    inputs: &Inputs<'a>,
    namespace: &str,
    reference: &ParametersReference,
) -> Result<Found<'a>, Refusal> {
    ours(reference)?;
    let found = find(inputs, namespace, &reference.name)?;
    match locked::class_only(found.spec) {
        Some(field) => Err(refuse(format!(
            "{KIND} `{namespace}/{}` sets `spec.{field}`, which only the parameters of a GatewayClass may set: remove it, \
             or use a class that has it",
            reference.name
        ))),
        None => Ok(found),
    }
}

/// Merges a Gateway's parameters over those of its class. `replicas` or `autoscaling` of the Gateway replaces both of the class.
/// Fails if the merged fields conflict, or if the Gateway's parameters set a field that the class has locked.
pub(crate) fn merged(
    class: Option<Found<'_>>,
    gateway: Option<Found<'_>>,
) -> Result<GatewayParameters, Refusal> {
    merged_over(None, class, gateway)
}

/// Like [`merged`], with the parameters from the ConfigMap of ingress-nginx as the lowest layer, `below`.
fn merged_over(
    below: Option<&PosternParametersSpec>,
    class: Option<Found<'_>>,
    gateway: Option<Found<'_>>,
) -> Result<GatewayParameters, Refusal> {
    let specs = class.as_ref().zip(gateway.as_ref());
    if let Some(field) = specs.and_then(|(class, gateway)| locked::violation(class.spec, gateway.spec)) {
        return Err(refuse(format!(
            "`spec.{field}` of {KIND} is locked by the parameters of the GatewayClass: remove it to use the value from the class"
        )));
    }
    let [tracing_namespace, log_namespace] = PROVIDERS.map(|field| {
        let naming =
            gateway.iter().chain(&class).find(|it| it.spec.pointer(field).is_some_and(|it| !it.is_null()));
        naming.map(|it| it.namespace.clone()).unwrap_or_default()
    });
    let proxies =
        gateway.iter().chain(&class).find_map(|found| locked::value(found.spec, "dataPlane.trustedProxies"));
    let proxies = proxies.and_then(Value::as_array).map(Vec::as_slice);
    let mut merged = below.map(|spec| as_base(spec.clone(), proxies)).unwrap_or_default();
    for Found { spec, .. } in class.iter().chain(&gateway) {
        for (own, other) in [("replicas", "autoscaling"), ("autoscaling", "replicas")] {
            if spec.get(own).is_some_and(|value| !value.is_null()) {
                merged.remove(other);
            }
        }
        merge(&mut merged, spec.as_object().unwrap_or(&Map::new()));
    }
    let mut merged: PosternParametersSpec =
        parse(&Value::Object(merged)).expect("what is well-formed stays so when it is merged");
    if class.as_ref().is_some_and(backends::forbids_unverified_tls) {
        backends::forbid_unverified_tls(&mut merged);
    }
    merged.data_plane.as_ref().map_or(Ok(()), data_plane::check_merged).map_err(refuse)?;
    merged.rollout.as_ref().map_or(Ok(()), rollout::check).map_err(refuse)?;
    if merged.autoscaling.as_ref().is_some_and(|it| it.min() > it.max()) {
        return Err(refuse(format!(
            "`spec.autoscaling` of {KIND} has a greater `minReplicas` than `maxReplicas`: change one of them"
        )));
    }
    let class = class.map(|it| it.spec.clone()).unwrap_or_default();
    Ok(GatewayParameters { spec: merged, tracing_namespace, log_namespace, warnings: Vec::new(), class })
}

/// Returns the parameters from ingress-nginx's ConfigMap as JSON, for the class's and the Gateway's parameters to be merged over.
/// `proxies` is the `trustedProxies` that those set, if any. It applies to routes as well as Ingresses, and an empty list removes
/// the fields that need a trusted proxy.
fn as_base(mut spec: PosternParametersSpec, proxies: Option<&[Value]>) -> Map<String, Value> {
    if let Some((data_plane, proxies)) = spec.data_plane.as_mut().zip(proxies) {
        if let Some(headers) = &mut data_plane.ingress_headers {
            headers.trust_only_for_ingresses = None;
        }
        if proxies.is_empty() {
            (data_plane.client_address, data_plane.proxy_protocol) = (None, None);
        }
    }
    match serde_json::to_value(spec) {
        Ok(Value::Object(fields)) => fields,
        _ => Map::new(),
    }
}

/// Merges mappings key by key, except those in [`ATOMIC`]; everything else is replaced, lists too.
fn merge(below: &mut Map<String, Value>, above: &Map<String, Value>) {
    for (field, value) in above.iter().filter(|(_, value)| !value.is_null()) {
        match (below.get_mut(field), value) {
            (Some(Value::Object(below)), Value::Object(above)) if !ATOMIC.contains(&&**field) => {
                merge(below, above);
            }
            _ => {
                below.insert(field.clone(), value.clone());
            }
        }
    }
}

fn refuse(message: impl Into<String>) -> Refusal {
    Reason::InvalidParameters.because(message)
}

/// Refuses parameters of other kinds. They may be about security, so they are never ignored.
fn ours(reference: &ParametersReference) -> Result<(), Refusal> {
    let ParametersReference { group, kind, name, .. } = reference;
    if KIND.is_named(group, kind) {
        return Ok(());
    }
    Err(refuse(format!(
        "`parametersRef` names {kind} `{name}` of group `{group}`, which is not supported: use {KIND} of group `{OWN_GROUP}`"
    )))
}

fn find<'a>(inputs: &Inputs<'a>, namespace: &str, name: &str) -> Result<Found<'a>, Refusal> {
    let key = ObjectKey::new(namespace, name);
    if let Some(spec) = inputs.get::<Parameters>(&key) {
        let checked = check(spec).map_err(|why| refuse(format!("{KIND} `{key}` is malformed: {why}")));
        return checked.map(|()| Found { namespace: key.namespace.clone(), spec });
    }
    Err(refuse(match inputs.absent_kinds.get(&KIND) {
        Some(Absence::NotInstalled) => format!(
            "the kind {KIND}, which `parametersRef` names, is not installed in this cluster: install it with `{INSTALL}`"
        ),
        Some(absence) => format!("{KIND} `{key}` {}", absence.why()),
        None => {
            let (_, hint) = inputs.missing::<Parameters>(&key);
            let otherwise = format!("does not exist: create it, or correct `parametersRef`{hint}");
            format!("{KIND} `{key}` {}", inputs.why_missing::<Parameters>(&key, &otherwise))
        }
    }))
}

/// Validates the spec of a PosternParameters object. The API server has checked most of it, unless its CRD is of another version.
fn check(spec: &Value) -> Result<(), String> {
    if spec.is_null() {
        return Ok(());
    }
    let spec: PosternParametersSpec = read(spec, "spec")?;
    spec.data_plane.as_ref().map_or(Ok(()), data_plane::check)?;
    spec.service.as_ref().map_or(Ok(()), service::check)?;
    service::check_existing(&spec)?;
    let lists = [
        ("service.loadBalancerSourceRanges", spec.service.and_then(|it| it.load_balancer_source_ranges)),
        ("dataPlane.trustedProxies", spec.data_plane.and_then(|it| it.trusted_proxies)),
    ];
    for (field, networks) in lists {
        let wrong = networks.iter().flatten().enumerate().find(|(_, text)| !is_network(text));
        if let Some((index, text)) = wrong {
            return Err(format!("`spec.{field}[{index}]`: `{text}` is not a network such as 10.0.0.0/8"));
        }
    }
    let is_lockable = |field: &str| has_parameter(field) || limits::OF_GATEWAYS.contains(&field);
    if let Some(field) = spec.locked.iter().find(|field| !is_lockable(field)) {
        return Err(format!("`spec.locked` names `{field}`, which is not a field of the spec"));
    }
    if spec.replicas.is_some() && spec.autoscaling.is_some() {
        return Err(
            "`spec.replicas` cannot be set together with `spec.autoscaling`: remove one of them".into()
        );
    }
    if let Some(affinity) = spec.pod.and_then(|pod| pod.affinity) {
        self::affinity(&affinity)?;
    }
    Ok(())
}

/// Refuses affinity fields that Kubernetes does not have: they would be dropped, and pods would run on the wrong nodes. The CRD's
/// schema does not check them.
fn affinity(given: &Map<String, Value>) -> Result<(), String> {
    let given = Value::Object(given.clone());
    let known: Affinity = read(&given, "spec.pod.affinity")?;
    let known = serde_json::to_value(known).unwrap_or_default();
    match lost(&given, &known, "spec.pod.affinity".into()) {
        Some(path) => Err(format!("`{path}` is not a known Kubernetes field")),
        None => Ok(()),
    }
}

/// Deserializes the value at `path`. Fails with the place of the mistake, and what is wrong there.
pub(crate) fn read<T: DeserializeOwned>(value: &Value, path: &str) -> Result<T, String> {
    parse(value).map_err(|error| {
        let separator = if error.path.is_empty() { "" } else { "." };
        format!("`{path}{separator}{}`: {}", error.path, error.message)
    })
}

/// Returns the path of the first field in `given` that `known` lacks.
pub(crate) fn lost(given: &Value, known: &Value, path: String) -> Option<String> {
    match (given, known) {
        (Value::Object(given), Value::Object(known)) => {
            given.iter().filter(|(_, value)| !value.is_null()).find_map(|(field, value)| {
                let path = format!("{path}.{field}");
                known.get(field).map_or(Some(path.clone()), |known| lost(value, known, path.clone()))
            })
        }
        (Value::Array(given), Value::Array(known)) => given
            .iter()
            .zip(known)
            .enumerate()
            .find_map(|(index, (given, known))| lost(given, known, format!("{path}[{index}]"))),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn found(spec: &Value) -> Option<Found<'_>> {
        Some(Found { namespace: "a".into(), spec })
    }

    #[test]
    fn parameters_of_the_gateway_win_field_by_field_and_lists_as_a_whole() {
        let class = json!({ "replicas": 2, "pod": { "labels": { "a": "1", "b": "1" }, "tolerations": [{ "operator": "Exists" }] } });
        let gateway = json!({ "replicas": null, "pod": { "labels": { "b": "2" }, "tolerations": [] }, "service": { "type": "ClusterIP" } });
        let merged = merged(found(&class), found(&gateway));
        let expected = json!({
            "replicas": 2,
            "pod": { "labels": { "a": "1", "b": "2" }, "tolerations": [] },
            "service": { "type": "ClusterIP" },
        });
        assert_eq!(merged.ok().and_then(|merged| serde_json::to_value(merged.spec).ok()), Some(expected));
    }

    #[test]
    fn replicas_and_autoscaling_replace_each_other() {
        let [fixed, scaled] = [json!({ "replicas": 2 }), json!({ "autoscaling": { "maxReplicas": 4 } })];
        let merged = |class: &Value, gateway: &Value| {
            let merged = merged(found(class), found(gateway)).expect("they work together").spec;
            (merged.replicas, merged.autoscaling.map(|it| it.max()))
        };
        assert_eq!(merged(&fixed, &scaled), (None, Some(4)));
        assert_eq!(merged(&scaled, &fixed), (Some(2), None));
        assert_eq!(merged(&scaled, &json!({ "autoscaling": { "minReplicas": 2 } })), (None, Some(4)));
    }
}
