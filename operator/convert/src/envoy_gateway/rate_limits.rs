//! Converts the `rateLimit` of a BackendTrafficPolicy. An unsupported condition on requests is dropped, so its rate limit applies
//! to more requests than in Envoy Gateway.

use serde_json::{Value, json};

use super::context::Attachments;
use super::fields::{Fields, nonempty, set};
use crate::json::{items, text};

const WIDER: &str = "the limit has no such condition, so it counts more requests";

/// Returns the settings of a RateLimitPolicy for the local rules, and of another for the global ones.
pub fn convert(fields: &mut Fields<'_>, attachments: &Attachments) -> Vec<Value> {
    fields.text("rateLimit.type");
    let mut targets = attachments
        .values()
        .flat_map(|it| items(&it["targetRefs"]).iter().chain(items(&it["targetSelectors"])));
    let is_on_gateway = targets.any(|target| !text(&target["kind"]).ends_with("Route"));
    let mut policies = Vec::new();
    for (name, scope) in [("local", "Replica"), ("global", "Gateway")] {
        let mut limits = Vec::new();
        for (index, path) in fields.list(&format!("rateLimit.{name}.rules")).iter().enumerate() {
            if fields.flag(&format!("{path}.shadowMode")) {
                fields.changed(
                    path,
                    "it refuses no request, and is left out: use a RateLimitPolicy with `mode: Audit`",
                );
                continue;
            }
            let effect = match (fields.flag(&format!("{path}.shared")), is_on_gateway) {
                (false, true) => {
                    "all routes of a Gateway share the counters, where Envoy Gateway counts each route alone"
                }
                (false, false) => {
                    "all rules of a route share the counters, where Envoy Gateway counts each match alone"
                }
                (true, _) => "each target of the policy has its own counters",
            };
            fields.note_change("counters of rateLimit", effect);
            limits.push(limit(fields, path, format!("{name}-{index}")));
        }
        policies.extend((!limits.is_empty()).then(|| json!({ "scope": scope, "limits": limits })));
    }
    policies
}

fn limit(fields: &mut Fields<'_>, path: &str, name: String) -> Value {
    let mut limit = json!({ "name": name, "requests": fields.take(&format!("{path}.limit.requests")) });
    for (unit, period) in [
        ("Second", "1s"),
        ("Minute", "1m"),
        ("Hour", "1h"),
        ("Day", "24h"),
        ("Week", "168h"),
        ("Month", "720h"),
        ("Year", "8760h"),
    ] {
        set(&mut limit, "per", fields.accept(&format!("{path}.limit.unit"), unit).then_some(period));
    }
    let (mut key, mut condition, mut methods) = (Vec::new(), Value::Null, Vec::new());
    for selector in fields.list(&format!("{path}.clientSelectors")) {
        let is_plain = |fields: &mut Fields<'_>, path: &str| {
            let is_inverted = fields.flag(&format!("{path}.invert"));
            if is_inverted {
                fields.changed(path, WIDER);
            }
            !is_inverted && fields.has(path)
        };
        for (list, attribute) in [("headers", "http.request.header"), ("queryParams", "url.query")] {
            for item in fields.list(&format!("{selector}.{list}")) {
                if !is_plain(fields, &item) {
                    continue;
                }
                let name = fields.text(&format!("{item}.name")).unwrap_or_default();
                if fields.accept(&format!("{item}.type"), "Distinct") {
                    key.push(format!(
                        "{attribute}.{}",
                        if list == "headers" { name.to_lowercase() } else { name.into() }
                    ));
                    fields.changed(
                        &item,
                        "requests without it share one counter, where Envoy Gateway does not count them",
                    );
                } else {
                    let mut wanted = json!({ "name": name });
                    fields.copy(&item, &mut wanted, &[(".type", "type"), (".value", "value")]);
                    let all = [items(&condition[list]), &[wanted]].concat();
                    set(&mut condition, list, all);
                }
            }
        }
        let listed = fields.list(&format!("{selector}.methods"));
        for item in listed {
            if is_plain(fields, &item) {
                methods.push(fields.take(&format!("{item}.value")));
            }
        }
        if is_plain(fields, &format!("{selector}.path")) {
            set(&mut condition, "path.value", "/");
            fields.copy(
                &selector,
                &mut condition,
                &[(".path.type", "path.type"), (".path.value", "path.value")],
            );
        }
        let network = format!("{selector}.sourceCIDR");
        if is_plain(fields, &network) {
            key.extend(
                (fields.text(&format!("{network}.type")) == Some("Distinct"))
                    .then(|| "client.address".to_owned()),
            );
            if !fields.text(&format!("{network}.value")).is_some_and(|value| value.ends_with("/0")) {
                fields.changed(
                    &format!("{network}.value"),
                    "the limit counts the clients of all networks: list others in `exemptAddresses`",
                );
            }
        }
    }
    let with_method = |method: Value| {
        let mut condition = condition.clone();
        set(&mut condition, "method", method);
        condition
    };
    let mut matches = Vec::from_iter(methods.into_iter().map(with_method));
    matches.extend(Some(condition).filter(|it| matches.is_empty() && !it.is_null()));
    set(&mut limit, "match", nonempty(matches));
    set(&mut limit, "key", nonempty(key));
    limit
}
