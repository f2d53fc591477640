//! Finds the misspelled fields of a Service. Dropping `targetport` or `annotation` would send its requests elsewhere, or nowhere.

use super::schema::metadata::FIELD_NAMES;
use super::tree::{Finding, Node, push_key};
use crate::nearest::is_typo_of;

const TOP: &str = "apiVersion kind metadata spec status";
const SPEC: &str = "allocateLoadBalancerNodePorts clusterIP clusterIPs externalIPs externalName externalTrafficPolicy \
    healthCheckNodePort internalTrafficPolicy ipFamilies ipFamilyPolicy loadBalancerClass loadBalancerIP loadBalancerSourceRanges \
    ports publishNotReadyAddresses selector sessionAffinity sessionAffinityConfig trafficDistribution type";
const PORT: &str = "appProtocol name nodePort port protocol targetPort";

/// Returns an error for each unknown field that is almost a known one. Other unknown fields may be those of a newer Kubernetes.
pub(super) fn check(service: &Node) -> Vec<Finding> {
    let words = |names: &'static str| Vec::from_iter(names.split(' '));
    let mut mappings = vec![(service, String::new(), words(TOP))];
    mappings.extend(service.field("metadata").map(|it| (it, "metadata".into(), FIELD_NAMES.to_vec())));
    if let Some(spec) = service.field("spec") {
        mappings.push((spec, "spec".into(), words(SPEC)));
        let ports = spec.items("ports").iter().enumerate();
        mappings.extend(ports.map(|(index, port)| (port, format!("spec.ports[{index}]"), words(PORT))));
    }
    let mut found = Vec::new();
    for (mapping, path, known) in mappings {
        for entry in mapping.entries().iter().filter(|entry| !known.contains(&entry.key.as_str())) {
            let Some(meant) = known.iter().find(|name| is_typo_of(&entry.key, name)) else { continue };
            let (mut path, message) = (path.clone(), format!("unknown field `{}`", entry.key));
            push_key(&mut path, &entry.key);
            found.push(Finding {
                at: entry.key_at,
                path,
                message,
                hint: Some(format!("did you mean `{meant}`?")),
            });
        }
    }
    found
}
