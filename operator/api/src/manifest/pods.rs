//! The labels and ports of the pods that the workloads in files create. They determine the endpoints of Services.

use std::collections::BTreeMap;

use postern_config::ObjectKey;

use super::tree::Node;

/// What the pods of one workload have in common.
#[derive(Clone, Debug)]
pub struct PodTemplate {
    /// The kind of the workload, such as `Deployment`.
    pub kind: String,
    /// The workload's namespace and name.
    pub key: ObjectKey,
    /// The labels of its pods.
    pub labels: BTreeMap<String, String>,
    /// The numbers of the pods' named ports.
    pub ports: BTreeMap<String, i32>,
}

impl PodTemplate {
    /// Reads a Pod, or an object of any kind with a pod template. Its namespace defaults to `namespace`.
    pub(super) fn read(node: &Node, namespace: &str) -> Option<Self> {
        let (kind, metadata) = (node.text("kind")?, node.field("metadata")?);
        let pod = if kind == "Pod" { node } else { node.field("spec")?.field("template")? };
        let spec = pod.field("spec").filter(|spec| spec.has("containers"))?;
        let labels = serde_json::from_value(pod.field("metadata")?.field("labels")?.to_value()).ok()?;
        // Sidecars are among the init containers.
        let containers = spec.items("containers").iter().chain(spec.items("initContainers"));
        let ports = containers.flat_map(|container| container.items("ports")).filter_map(|port| {
            let number = serde_json::from_value(port.field("containerPort")?.to_value()).ok()?;
            Some((port.text("name")?.to_owned(), number))
        });
        let key = ObjectKey::new(metadata.text("namespace").unwrap_or(namespace), metadata.text("name")?);
        Some(Self { kind: kind.into(), key, labels, ports: ports.collect() })
    }
}
