//! The parameter fields that a Gateway may not set, because they are locked by its class or are only for classes.

use serde_json::Value;

use super::fields::Trait;

/// Returns a field that a Gateway's own parameters set, although only the parameters of a class may.
pub(super) fn class_only(gateway: &Value) -> Option<&'static str> {
    Trait::ClassOnly.fields().find(|field| value(gateway, field).is_some())
}

/// Returns a field that the class's parameters lock and the Gateway's parameters set.
pub(super) fn violation<'a>(class: &'a Value, gateway: &Value) -> Option<&'a str> {
    let locked = class.get("locked").and_then(Value::as_array).into_iter().flatten();
    let locked = locked.filter_map(Value::as_str).map(whole);
    let locked = locked.flat_map(|field| [Some(field), counterpart(field)]);
    locked.flatten().find(|field| value(gateway, field).is_some())
}

/// Returns the path of the mapping around a field if a merge replaces that mapping as a whole, such as `dataPlane.clientAddress`
/// for `dataPlane.clientAddress.hops`. Otherwise returns `field`.
fn whole(field: &str) -> &str {
    let mut above = field.match_indices('.').map(|(end, _)| &field[..end]);
    above
        .find(|path| path.rsplit('.').next().is_some_and(|name| super::ATOMIC.contains(&name)))
        .unwrap_or(field)
}

/// Returns the field that could override a locked field, and is therefore locked with it.
fn counterpart(field: &str) -> Option<&'static str> {
    match field.split('.').next() {
        Some("replicas") => Some("autoscaling"),
        Some("autoscaling") => Some("replicas"),
        _ => match field {
            "telemetry.tracing.samplingRate" => Some("telemetry.tracing.routes"),
            "rollout.maxUnavailable" => Some("rollout.strategy"),
            // The field on the right would admit or trust peers that the class's locked field excludes.
            "dataPlane.proxyProtocol.ports" => Some("dataPlane.proxyProtocol.optional"),
            "dataPlane.trustedProxies" => Some("dataPlane.clientAddress.hops"),
            _ => None,
        },
    }
}

/// Returns the value of a field such as `service.type`, unless it is missing or null.
pub(super) fn value<'a>(spec: &'a Value, field: &str) -> Option<&'a Value> {
    field.split('.').try_fold(spec, |value, name| value.get(name)).filter(|value| !value.is_null())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn locked_field_covers_what_is_below_it_and_what_would_replace_it() {
        let violation = |locked: &str, gateway: Value| {
            violation(&json!({ "locked": [locked] }), &gateway).map(str::to_owned)
        };
        let is_public = json!({ "service": { "type": "LoadBalancer" } });
        assert_eq!(violation("service.type", is_public.clone()).as_deref(), Some("service.type"));
        assert_eq!(violation("service", is_public.clone()).as_deref(), Some("service"));
        assert_eq!(violation("service.loadBalancerSourceRanges", is_public), None);
        assert_eq!(violation("replicas", json!({ "replicas": null })), None);
        assert_eq!(violation("replicas", json!({ "autoscaling": {} })).as_deref(), Some("autoscaling"));
        let many = json!({ "replicas": 1000 });
        assert_eq!(violation("autoscaling.maxReplicas", many).as_deref(), Some("replicas"));
        let few = json!({ "autoscaling": { "minReplicas": 2 } });
        assert_eq!(violation("autoscaling.maxReplicas", few), None);
        let of_data_plane = |field: &str, value: Value| json!({ "dataPlane": { field: value } });
        let optional = of_data_plane("proxyProtocol", json!({ "optional": true }));
        assert!(violation("dataPlane.proxyProtocol.ports", optional).is_some());
        let hops = of_data_plane("clientAddress", json!({ "from": "Hops", "hops": 1 }));
        assert!(violation("dataPlane.trustedProxies", hops).is_some());
        let connection = of_data_plane("clientAddress", json!({ "from": "Connection" }));
        assert!(violation("dataPlane.clientAddress.hops", connection).is_some());
        let tracing = |field: &str| json!({ "telemetry": { "tracing": { field: {} } } });
        assert!(violation("telemetry.tracing.samplingRate.numerator", tracing("routes")).is_some());
        assert!(violation("telemetry.tracing.provider.protocol", tracing("provider")).is_some());
    }
}
