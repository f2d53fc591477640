//! Finds the rules that need no conversion, but that Postern refuses once it serves their Gateway.

use postern_convert::Verdict;
use postern_convert::envoy_gateway::{Finding, Written};
use postern_input::refusals;
use postern_translate::kinds::ObjectSet;

/// Translates the objects as they are after the conversion, and returns a finding for each refusal of a route.
pub fn rules(objects: &ObjectSet, written: &[Written]) -> Vec<Finding> {
    if written.is_empty() {
        return Vec::new();
    }
    let all = refusals::after(objects.clone(), &Vec::from_iter(written.iter().map(|object| &object.value)));
    let of_routes = all.into_iter().filter(|(kind, ..)| kind.ends_with("Route"));
    Vec::from_iter(of_routes.map(|(kind, key, message)| Finding {
        object: format!("{kind} {key}"),
        namespace: key.namespace.clone(),
        subject: "rules".into(),
        verdict: Verdict::Unsupported(message),
    }))
}
