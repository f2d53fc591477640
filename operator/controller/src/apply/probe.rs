//! Keeps a liveness probe that somebody else has set, if ours cannot replace it.

use serde_json::Value;

const CONTAINERS: &str = "/spec/template/spec/containers";

/// Removes the HTTP liveness probe from each container of a `desired` object that has one of another type in the `present`
/// specification of its pods. The API server would merge the two, and then reject every update.
pub(super) fn yield_to_present(desired: &mut Value, present: &Value) {
    let Some(containers) = desired.pointer_mut(CONTAINERS).and_then(Value::as_array_mut) else { return };
    let Some(present) = present["containers"].as_array() else { return };
    let is_http =
        |container: &Value| container.get("livenessProbe").map(|probe| probe.get("httpGet").is_some());
    for container in containers.iter_mut().filter(|container| is_http(container) == Some(true)) {
        if present.iter().any(|other| other["name"] == container["name"] && is_http(other) == Some(false))
            && let Some(fields) = container.as_object_mut()
        {
            fields.remove("livenessProbe");
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_an_http_probe_yields_and_only_to_another_type_in_its_container() {
        let with_probe = |name: &str, handler: &str| {
            let container = json!({ "name": name, "livenessProbe": { handler: { "port": 1 } } });
            json!({ "spec": { "template": { "spec": { "containers": [container] } } } })
        };
        for (ours, container, theirs, is_applied) in [
            ("httpGet", "postern", "tcpSocket", false),
            ("httpGet", "postern", "httpGet", true),
            ("httpGet", "sidecar", "grpc", true),
            ("tcpSocket", "postern", "tcpSocket", true),
        ] {
            let mut desired = with_probe("postern", ours);
            yield_to_present(&mut desired, &with_probe(container, theirs)["spec"]["template"]["spec"]);
            assert_eq!(desired.to_string().contains("livenessProbe"), is_applied, "{ours}, {theirs}");
        }
    }
}
