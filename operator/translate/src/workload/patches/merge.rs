//! Kubernetes' strategic merge patch, for Deployments, DaemonSets and Services.
//!
//! `DeepMerge` of k8s-openapi knows the merge keys as well, but it merges typed objects, in which nothing can be deleted.

use serde_json::{Map, Value};

/// The directive that says how a mapping, a list or an entry is patched.
const PATCH: &str = "$patch";
/// The directive that lists the only fields that a mapping keeps.
const RETAIN_KEYS: &str = "$retainKeys";
/// The end of the path to the ports of a Service.
const SERVICE_PORTS: &str = ".spec.ports";

/// Returns an object with a patch applied. Fails with the place below `path` where the patch is malformed.
pub(super) fn merged(object: Value, patch: &Map<String, Value>, path: &str) -> Result<Value, String> {
    let mut fields = match (object, directive(patch, path)?) {
        (Value::Object(fields), Directive::Merge) => fields,
        (_, Directive::Delete) => return Ok(Value::Object(Map::new())),
        _ => Map::new(),
    };
    for (field, value) in patch.iter().filter(|(field, _)| ![PATCH, RETAIN_KEYS].contains(&field.as_str())) {
        let path = format!("{path}.{field}");
        if field.starts_with('$') {
            return Err(format!("`{path}` is not a supported directive: use `{PATCH}` or `{RETAIN_KEYS}`"));
        }
        let present = fields.remove(field).unwrap_or_default();
        let value = match value {
            Value::Null => continue,
            Value::Object(patch) if directive(patch, &path)? == Directive::Delete => continue,
            Value::Object(patch) => merged(present, patch, &path)?,
            Value::Array(entries) => merged_list(present, entries, &path)?,
            other => other.clone(),
        };
        fields.insert(field.clone(), value);
    }
    match patch.get(RETAIN_KEYS) {
        Some(Value::Array(kept)) => fields.retain(|field, _| kept.iter().any(|it| it == field)),
        Some(_) => return Err(format!("`{path}.{RETAIN_KEYS}` must be a list of field names")),
        None => {}
    }
    Ok(Value::Object(fields))
}

#[derive(Clone, Copy, Eq, PartialEq)]
enum Directive {
    Merge,
    Replace,
    Delete,
}

fn directive(patch: &Map<String, Value>, path: &str) -> Result<Directive, String> {
    match patch.get(PATCH).map(Value::as_str) {
        None | Some(Some("merge")) => Ok(Directive::Merge),
        Some(Some("replace")) => Ok(Directive::Replace),
        Some(Some("delete")) => Ok(Directive::Delete),
        Some(_) => Err(format!("`{path}.{PATCH}` must be `merge`, `replace` or `delete`")),
    }
}

/// Returns the field by which the entries of a list are merged, or `None` for a list that is replaced as a whole.
fn merge_key(path: &str) -> Option<&'static str> {
    Some(match path.rsplit('.').next()? {
        "containers" | "env" | "ephemeralContainers" | "imagePullSecrets" | "initContainers" => "name",
        "resourceClaims" | "schedulingGates" | "volumes" => "name",
        "hostAliases" => "ip",
        "ownerReferences" => "uid",
        "ports" if path.ends_with(SERVICE_PORTS) => "port",
        "ports" => "containerPort",
        "topologySpreadConstraints" => "topologyKey",
        "volumeDevices" => "devicePath",
        "volumeMounts" => "mountPath",
        _ => return None,
    })
}

fn merged_list(present: Value, patch: &[Value], path: &str) -> Result<Value, String> {
    let is_marker =
        |entry: &Value| entry[PATCH] == "replace" && entry.as_object().is_some_and(|it| it.len() == 1);
    let entries = patch.iter().enumerate().filter(|(_, entry)| !is_marker(entry));
    let Some(key) = merge_key(path) else { return Ok(entries.map(|(_, entry)| entry.clone()).collect()) };
    let is_replaced = patch.iter().any(is_marker);
    let mut list = match present {
        Value::Array(list) if !is_replaced => list,
        _ => Vec::new(),
    };
    for (index, entry) in entries {
        let place = format!("{path}[{index}]");
        let Some(fields) = entry.as_object().filter(|_| !entry[key].is_null()) else {
            return Err(format!("`{place}` needs the field `{key}`, which is the merge key of this list"));
        };
        // A Gateway may have the same port number for TCP and UDP. Port names are unique, so a patch entry with a name cannot be
        // meant for both: without a protocol, it patches the TCP port.
        let tcp = Value::from("TCP");
        let names_tcp = entry["protocol"].is_null()
            && fields.contains_key("name")
            && list.iter().any(|port| port[key] == entry[key] && port["protocol"] == tcp);
        let protocol = if names_tcp { &tcp } else { &entry["protocol"] };
        let is_meant =
            |it: &Value| it[key] == entry[key] && (protocol.is_null() || it["protocol"] == *protocol);
        if directive(fields, &place)? == Directive::Delete {
            list.retain(|it| !is_meant(it));
        } else if list.iter().any(is_meant) {
            for it in list.iter_mut().filter(|it| is_meant(it)) {
                *it = merged(it.take(), fields, &place)?;
            }
        } else {
            let new = merged(Value::Null, fields, &place)?;
            // A Service port without a name only changes an existing port, and is never added. The patch applies to all Gateways
            // of a class, and some may not have that port.
            if is_replaced || !path.ends_with(SERVICE_PORTS) || fields.contains_key("name") {
                list.push(new);
            }
        }
    }
    Ok(list.into())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn patched(object: &Value, patch: Value) -> Result<Value, String> {
        merged(object.clone(), patch.as_object().expect("a mapping"), "p")
    }

    #[test]
    fn mappings_are_merged_and_null_or_a_directive_deletes() {
        let object = json!({ "a": { "b": 1, "c": 2 }, "d": [1, 2] });
        for (patch, expected) in [
            (json!({ "a": { "b": null, "e": 3 }, "d": [3] }), json!({ "a": { "c": 2, "e": 3 }, "d": [3] })),
            (json!({ "a": { "$patch": "replace", "e": 3 } }), json!({ "a": { "e": 3 }, "d": [1, 2] })),
            (json!({ "a": { "$patch": "delete" } }), json!({ "d": [1, 2] })),
            (json!({ "a": { "$retainKeys": ["c"] }, "d": null }), json!({ "a": { "c": 2 } })),
            (json!({ "a": null, "d": { "e": null, "f": 1 } }), json!({ "d": { "f": 1 } })),
        ] {
            assert_eq!(patched(&object, patch), Ok(expected));
        }
    }

    #[test]
    fn lists_are_merged_by_their_keys() {
        let [a, b, c] = ["a", "b", "c"].map(|name| json!({ "name": name, "value": "1" }));
        let object = json!({ "env": [a, b] });
        for (patch, expected) in [
            (json!([c, { "name": "a", "value": "2" }]), json!([{ "name": "a", "value": "2" }, b, c])),
            (json!([{ "name": "a", "$patch": "delete" }]), json!([b])),
            (json!([c, { "$patch": "replace" }]), json!([c])),
            (json!([]), json!([a, b])),
        ] {
            assert_eq!(patched(&object, json!({ "env": patch })), Ok(json!({ "env": expected })));
        }
    }

    #[test]
    fn ports_of_a_service_are_told_apart_by_protocol_and_added_only_with_a_name() {
        let service = |ports: Value| json!({ "spec": { "ports": ports } });
        let [tcp, udp] = ["TCP", "UDP"].map(|protocol| json!({ "port": 53, "protocol": protocol }));
        let (changed, named) =
            (json!({ "port": 53, "protocol": "UDP", "nodePort": 1 }), json!({ "port": 9, "name": "a" }));
        let patch = service(json!([changed, { "port": 443, "appProtocol": "https" }, named]));
        assert_eq!(patched(&service(json!([tcp, udp])), patch), Ok(service(json!([tcp, changed, named]))));
    }

    #[test]
    fn malformed_patch_names_its_place() {
        for (patch, expected) in [
            (json!({ "a": { "$patch": "remove" } }), "`p.a.$patch` must be"),
            (json!({ "$retainKeys": "a" }), "`p.$retainKeys` must be"),
            (json!({ "$setElementOrder/env": [] }), "is not a supported directive"),
            (json!({ "env": [{ "value": "1" }] }), "`p.env[0]` needs the field `name`"),
            (json!({ "env": [7] }), "`p.env[0]` needs the field `name`"),
        ] {
            let error = patched(&json!({}), patch).expect_err("it is malformed");
            assert!(error.contains(expected), "{error}");
        }
    }
}
