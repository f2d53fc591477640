//! The labels and annotations of the controller's pods, by which NetworkPolicies, monitors and network plugins know them.

use std::collections::BTreeMap;

use postern_convert::Verdict;
use postern_translate::workload::existing::is_free_label;

use super::found::Controller;
use super::replacement::Replacement;

/// The labels that describe the program of ingress-nginx, and would be false for Postern.
pub(super) const OF_PROGRAM: [&str; 2] = ["app.kubernetes.io/version", "helm.sh/chart"];
/// The labels that Postern sets on its pods itself. Only `existingService` can replace them.
const OWN: [&str; 4] = [
    "app.kubernetes.io/component",
    "app.kubernetes.io/instance",
    "app.kubernetes.io/name",
    "app.kubernetes.io/part-of",
];
/// The prefixes of pod annotations that are not copied to Postern's pods, because they only restart or confine ingress-nginx.
const HARMLESS_ANNOTATIONS: [&str; 5] = [
    "checksum/",
    "container.apparmor.security.",
    "container.seccomp.security.",
    "kubectl.kubernetes.io/",
    "seccomp.security.",
];

/// Returns the labels that Postern's pods can take over.
pub(super) fn transferable(controller: &Controller) -> BTreeMap<String, String> {
    let mut labels = controller.labels.clone();
    labels.retain(|name, value| {
        is_free_label(name) && !OF_PROGRAM.contains(&name.as_str()) && !adds_sidecar(name, value)
    });
    labels
}

/// Copies the labels and annotations of ingress-nginx's pods to Postern's. Call it after `existingService` is decided.
pub(super) fn copy(to: &mut Replacement<'_>) {
    let controller = to.controller;
    for (name, value) in transferable(controller) {
        match &mut to.parameters.existing_service {
            Some(existing) if OWN.contains(&name.as_str()) || existing.selector.contains_key(&name) => {
                existing.selector.insert(name, value);
            }
            None if OWN.contains(&name.as_str()) => {
                let what = "Postern's pods have another value: correct the NetworkPolicies and monitors that select by it";
                to.judge(&controller.key, format!("label {name}"), Verdict::Changed(what.into()));
            }
            _ => _ = to.parameters.pod.get_or_insert_default().labels.insert(name, value),
        }
    }
    for (name, _) in controller
        .annotations
        .iter()
        .chain(&controller.labels)
        .filter(|(name, value)| adds_sidecar(name, value))
    {
        let what = "Postern's pods get no sidecar, so they do not join a service mesh: add its settings to `pod` in the parameters";
        to.judge(&controller.key, name.as_str(), Verdict::Changed(what.into()));
    }
    for (name, value) in &controller.annotations {
        if adds_sidecar(name, value) || HARMLESS_ANNOTATIONS.iter().any(|start| name.starts_with(start)) {
            continue;
        }
        to.parameters.pod.get_or_insert_default().annotations.insert(name.clone(), value.clone());
        let what = if name.contains("cni") {
            "it is copied: if it names a fixed address, two pods cannot have that, so choose another one"
        } else if name.split(['.', '/']).any(|word| word == controller.container.name) {
            "it is copied: if it names the container, write `postern` there"
        } else {
            continue;
        };
        to.judge(&controller.key, format!("annotation {name}"), Verdict::Changed(what.into()));
    }
}

/// Returns whether a label or an annotation asks a webhook for a sidecar, with which Postern is not tested.
fn adds_sidecar(name: &str, value: &str) -> bool {
    (name.ends_with("inject") || name == "istio.io/rev") && !["disabled", "false"].contains(&value)
}
