//! Checks of `service` and `existingService` that their schemas cannot make.

use std::collections::BTreeSet;
use std::net::IpAddr;

use postern_api::types::{PosternParametersSpec, ServiceParameters};

/// Fails with the field and the mistake if an external IP is no address, or a port has two node ports.
pub(super) fn check(service: &ServiceParameters) -> Result<(), String> {
    let mut addresses = service.external_ips.iter().flatten().enumerate();
    if let Some((index, text)) = addresses.find(|(_, text)| text.parse::<IpAddr>().is_err()) {
        return Err(format!("`spec.service.externalIPs[{index}]`: `{text}` is not an IP address"));
    }
    let mut seen = BTreeSet::new();
    let mut entries = service.node_ports.iter().flatten();
    match entries.position(|entry| !seen.insert((entry.port, entry.protocol.unwrap_or_default()))) {
        Some(index) => Err(format!(
            "`spec.service.nodePorts[{index}]` has the port and protocol of an earlier entry: remove one of them"
        )),
        None => Ok(()),
    }
}

/// The prefixes of the labels by which the operator and Kubernetes find the pods of a Gateway.
const OWN_LABELS: [&str; 5] = [
    "app.kubernetes.io/managed-by",
    "controller-revision-hash",
    "gateway.networking.k8s.io/",
    "pod-template-hash",
    "postern.dev/",
];

/// Returns whether a Gateway's pods may get a label from the selector of an existing Service, because it is not reserved.
pub fn is_free_label(key: &str) -> bool {
    !OWN_LABELS.iter().any(|own| key.starts_with(own))
}

/// Fails with the field and the mistake if pods cannot have the labels or the ports of `existingService`.
pub(super) fn check_existing(spec: &PosternParametersSpec) -> Result<(), String> {
    let Some(existing) = &spec.existing_service else { return Ok(()) };
    if existing.selector.is_empty() {
        return Err("`spec.existingService.selector` is empty: copy the selector of the Service".into());
    }
    if let Some(key) = existing.selector.keys().find(|key| !is_free_label(key)) {
        return Err(format!(
            "`spec.existingService.selector` has `{key}`, which is reserved for controllers: remove it there and in the Service"
        ));
    }
    let (mut names, mut numbers) = (BTreeSet::from(["admin", "metrics"]), BTreeSet::new());
    for (index, entry) in existing.ports.iter().flatten().enumerate() {
        if !names.insert(entry.name.as_str())
            || !numbers.insert((entry.port, entry.protocol.unwrap_or_default()))
        {
            return Err(format!(
                "`spec.existingService.ports[{index}]` repeats a name or a port, or has the reserved name `admin` or \
                 `metrics`: give each port one name of its own"
            ));
        }
    }
    Ok(())
}
