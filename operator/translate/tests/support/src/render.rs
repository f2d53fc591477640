//! A translation as YAML for people: a condition is one line, keys are left out.

use postern_config::RouteKind;
use postern_translate::api::Condition;
use postern_translate::workload::Workload;
use postern_translate::{IngressOutcome, Plan, Translation};
use serde_json::{Map, Value, json};

/// The whole translation.
pub fn yaml(translation: &Translation) -> String {
    let statuses = &translation.statuses;
    let mut root = Map::new();
    let mut section = |name: &str, entries: Vec<(String, Value)>| {
        if !entries.is_empty() {
            root.insert(name.into(), Value::Object(entries.into_iter().collect()));
        }
    };
    section(
        "configs",
        translation.plans.iter().map(|(key, plan)| (key.to_string(), config(&plan.config))).collect(),
    );
    let workloads = translation.plans.iter();
    let workloads =
        workloads.filter_map(|(key, plan)| Some((key.to_string(), workload(plan.workload.as_ref()?))));
    section("workloads", workloads.collect());
    let with_variables = translation.plans.iter().filter(|(_, plan)| !plan.variables.is_empty());
    let lines = |plan: &Plan| plan.variables.iter().map(|(name, value)| format!("{name}={value}")).collect();
    section("variables", with_variables.map(|(key, plan)| (key.to_string(), lines(plan))).collect());
    let selectors = translation.pod_selectors.iter();
    section(
        "podSelectors",
        selectors.map(|((kind, key), service)| (format!("{kind} {key}"), json!(service))).collect(),
    );
    let classes = statuses.gateway_classes.iter();
    section(
        "gatewayClasses",
        classes.map(|(name, status)| (name.clone(), conditions(&status.conditions))).collect(),
    );
    section(
        "gateways",
        statuses.gateways.iter().map(|(key, status)| (key.to_string(), gateway(status))).collect(),
    );
    let sets = statuses.listener_sets.iter();
    section("listenerSets", sets.map(|(key, status)| (key.to_string(), listener_set(status))).collect());
    for (name, kind) in [
        ("httpRoutes", RouteKind::Http),
        ("grpcRoutes", RouteKind::Grpc),
        ("tlsRoutes", RouteKind::Tls),
        ("tcpRoutes", RouteKind::Tcp),
        ("udpRoutes", RouteKind::Udp),
    ] {
        section(
            name,
            statuses.routes_of(kind).map(|(key, status)| (key.to_string(), route(status))).collect(),
        );
    }
    let ingresses = statuses.ingresses.iter();
    section("ingresses", ingresses.map(|(key, outcome)| (key.to_string(), ingress(outcome))).collect());
    section(
        "policies",
        statuses
            .descendants
            .iter()
            .map(|((kind, key), status)| (format!("{kind} {key}"), policy(status)))
            .collect(),
    );
    section(
        "expiries",
        translation.expiries.iter().map(|(key, until)| (key.to_string(), json!(until))).collect(),
    );
    let notes: Vec<String> = translation
        .notes
        .iter()
        .map(|note| format!("{} {}: {}", note.kind, note.object, note.message))
        .collect();
    if !notes.is_empty() {
        root.insert("notes".into(), json!(notes));
    }
    serde_saphyr::to_string(&Value::Object(root)).expect("plain data")
}

/// A configuration without keys; the chain is as long as in the Secret.
fn config(config: &postern_config::Config) -> Value {
    let (mut value, _) = postern_config::with_secrets_exposed(|| json!(config));
    for certificate in value["certificates"].as_object_mut().into_iter().flat_map(Map::values_mut) {
        *certificate = json!({ "chain": certificates(&certificate["chain"]), "key": "[redacted]" });
    }
    let authorities = value.get_mut("authorities").and_then(Value::as_object_mut);
    for authority in authorities.into_iter().flat_map(Map::values_mut) {
        *authority = match authority["revocationLists"].as_str() {
            Some(lists) => format!("[{} revocation list]", lists.matches("BEGIN X509 CRL").count()).into(),
            None => certificates(&authority["certificates"]).into(),
        };
    }
    let sections = value.as_object_mut().expect("a Config is an object");
    sections.retain(|_, section| section.as_object().is_none_or(|section| !section.is_empty()));
    value
}

/// Says what a text in PEM holds.
fn certificates(pem: &Value) -> String {
    let count = |label: &str| pem.as_str().unwrap_or_default().matches(label).count();
    let key = if count("PRIVATE KEY") > 0 { ", and a private key" } else { "" };
    format!("[{} certificate{key}]", count("BEGIN CERTIFICATE"))
}

fn workload(workload: &Workload) -> Value {
    let mut value = json!({
        "serviceAccount": workload.service_account,
        "ca": workload.ca,
        "service": workload.service,
    });
    match &workload.daemon_set {
        Some(daemon_set) => value["daemonSet"] = json!(daemon_set),
        None => value["deployment"] = json!(workload.deployment),
    }
    if let Some(autoscaler) = &workload.autoscaler {
        value["autoscaler"] = json!(autoscaler);
    }
    if let Some(budget) = &workload.disruption_budget {
        value["disruptionBudget"] = json!(budget);
    }
    if let Some(budget) = &workload.default_budget {
        value["defaultBudget"] = json!(budget.spec);
    }
    if let Some(policy) = &workload.network_policy {
        value["networkPolicy"] = json!(policy);
    }
    if !workload.other_services.is_empty() {
        value["otherServices"] = json!(workload.other_services);
    }
    value
}

fn gateway(status: &postern_translate::api::GatewayStatus) -> Value {
    let addresses = status.addresses.iter().map(|address| {
        let routability = address.routability.as_deref().unwrap_or("unset");
        format!("{} {routability}", address.value).trim_end().to_owned()
    });
    let addresses: Vec<String> = addresses.collect();
    let mut value = json!({ "addresses": addresses.join(", "), "conditions": conditions(&status.conditions),
        "listeners": listeners(&status.listeners) });
    if let Some(attached) = status.attached_listener_sets {
        value["attachedListenerSets"] = attached.into();
    }
    value
}

fn listener_set(status: &postern_translate::api::ListenerSetStatus) -> Value {
    json!({ "conditions": conditions(&status.conditions), "listeners": listeners(&status.listeners) })
}

fn listeners(listeners: &[postern_translate::api::ListenerStatus]) -> Value {
    let entries = listeners.iter().map(|listener| {
        let kinds: Vec<&str> = listener.supported_kinds.iter().map(|kind| kind.kind.as_str()).collect();
        let entry = json!({
            "supportedKinds": kinds.join(", "),
            "attachedRoutes": listener.attached_routes,
            "conditions": conditions(&listener.conditions),
        });
        (listener.name.clone(), entry)
    });
    Value::Object(entries.collect())
}

fn route(status: &postern_translate::api::RouteStatus) -> Value {
    let parents = status.parents.iter().map(|parent| {
        let reference = &parent.parent_ref;
        let mut name = format!(
            "{} {}/{}",
            reference.kind,
            reference.namespace.as_deref().unwrap_or("?"),
            reference.name
        );
        if let Some(section) = &reference.section_name {
            name += &format!(" {section}");
        }
        if let Some(port) = reference.port {
            name += &format!(" :{port}");
        }
        json!({ "parent": name, "conditions": conditions(&parent.conditions) })
    });
    Value::Array(parents.collect())
}

fn ingress(outcome: &IngressOutcome) -> Value {
    let addresses = outcome.status.load_balancer.iter().flat_map(|it| it.ingress.iter().flatten());
    let addresses = addresses.filter_map(|it| it.ip.as_deref().or(it.hostname.as_deref()));
    let warnings = outcome.warnings.iter().map(|it| format!("{}: {}", it.reason, it.message));
    json!({ "addresses": addresses.collect::<Vec<_>>().join(", "), "warnings": warnings.collect::<Vec<_>>() })
}

fn policy(status: &postern_translate::api::PolicyStatus) -> Value {
    let ancestors = status.ancestors.iter().map(|ancestor| {
        let reference = &ancestor.ancestor_ref;
        let namespace = reference.namespace.as_deref().unwrap_or("?");
        let name = format!("{} {namespace}/{}", reference.kind, reference.name);
        json!({ "ancestor": name, "conditions": conditions(&ancestor.conditions) })
    });
    Value::Array(ancestors.collect())
}

/// `Type: Status/Reason: message`, with `@generation` unless it is the first.
fn conditions(conditions: &[Condition]) -> Value {
    let line = |condition: &Condition| {
        let generation = match condition.observed_generation {
            Some(1) => String::new(),
            Some(generation) => format!(" @{generation}"),
            None => " @?".into(),
        };
        format!("{:?}/{}{generation}: {}", condition.status, condition.reason, condition.message)
    };
    Value::Object(
        conditions.iter().map(|condition| (condition.kind.clone(), line(condition).into())).collect(),
    )
}
