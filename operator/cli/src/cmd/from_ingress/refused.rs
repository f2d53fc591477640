//! Checks the objects made from Ingresses as an API server and the operator would, so that no refused object is reported as kept.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{Converted, Finding};
use postern_convert::json::{key_of, text};
use postern_input::refusals;
use postern_translate::kinds::ObjectSet;
use postern_translate::manifest;

/// Returns a finding for each object of an Ingress that would be refused.
pub(super) fn objects(converted: &[Converted]) -> BTreeSet<Finding> {
    let (mut valid, mut owners, mut refused) = (Vec::new(), BTreeMap::new(), Vec::new());
    for Converted { ingress, value, .. } in converted {
        let (kind, key) = (text(&value["kind"]).to_owned(), key_of(value));
        owners.extend(ingress.as_ref().map(|ingress| ((kind.clone(), key.clone()), ingress)));
        match manifest::validate(value).first() {
            Some(error) => refused.push((kind, key, format!("{}: {}", error.path, error.message))),
            None => valid.push(value),
        }
    }
    refused.extend(refusals::after(ObjectSet::default(), &valid));
    let findings = refused.into_iter().filter_map(|(kind, key, why)| {
        Some(Finding {
            subject: format!("{kind} {}", key.name),
            ingress: ObjectKey::clone(owners.get(&(kind, key))?),
            verdict: Verdict::Unsupported(format!("the converted object would be refused: {why}")),
        })
    });
    findings.collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn object(kind: &str, name: &str, spec: Value) -> Converted {
        let metadata = json!({ "namespace": "shop", "name": name });
        let mut value =
            json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": kind, "metadata": metadata });
        value["spec"] = spec;
        Converted {
            ingress: Some(ObjectKey::new("shop", name)),
            value,
            comments: Vec::new(),
            origin: None,
            tls_options: Default::default(),
        }
    }

    #[test]
    fn refusals_of_the_schema_and_of_translation_are_findings_and_a_missing_service_is_none() {
        let route = |name: &str, kind: &str, path: &str| {
            let rule = json!({ "matches": [{ "path": { "type": kind, "value": path } }], "backendRefs": [{ "name": "missing", "port": 80 }] });
            object("HTTPRoute", name, json!({ "parentRefs": [{ "name": "web" }], "rules": [rule] }))
        };
        let listener = json!({ "name": "http", "port": 80, "protocol": "HTTP" });
        let findings = objects(&[
            object("Gateway", "web", json!({ "gatewayClassName": "postern", "listeners": [listener] })),
            route("sound", "Exact", "/"),
            route("schema", "Exact", "relative"),
            route("translation", "RegularExpression", "/("),
        ]);
        let names = BTreeSet::from_iter(findings.iter().map(|finding| finding.ingress.name.as_str()));
        assert_eq!(names, BTreeSet::from(["schema", "translation"]), "{findings:?}");
    }
}
