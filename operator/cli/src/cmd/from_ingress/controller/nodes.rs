//! Replaces a DaemonSet, or pods with host ports, with a DaemonSet whose rollout a node label controls.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ContainerPort;
use postern_convert::Verdict;
use postern_translate::api::{DaemonSetParameters, PortProtocol};
use postern_translate::workload;
use serde_json::{Value, json};

use super::ports::{self, Purpose};
use super::replacement::Replacement;

/// Finds the host ports of ingress-nginx, and reports for each whether Postern opens it.
pub(super) fn find_host_ports(to: &mut Replacement<'_>) {
    let controller = to.controller;
    let has_host_network = controller.pod.host_network == Some(true);
    let mut all = controller.container.ports.clone().unwrap_or_default();
    if has_host_network {
        let known = |port: &ContainerPort| (port.container_port, ports::protocol(port.protocol.as_deref()));
        let declared = BTreeSet::from_iter(all.iter().map(known));
        let undeclared = ports::of_traffic(to).into_iter().filter(|port| !declared.contains(port));
        all.extend(undeclared.map(|(container_port, protocol)| ContainerPort {
            container_port,
            protocol: Some(protocol.as_str().into()),
            ..ContainerPort::default()
        }));
        let what = "Postern's pods use host ports instead, which the network plugin has to support. Rules of the node's firewall \
                    for incoming connections may not apply to those, and backends see the address of a pod instead of the node's";
        to.judge(&controller.key, "hostNetwork", Verdict::Changed(what.into()));
    }
    for port in all {
        let Some(on_node) =
            port.host_port.filter(|number| *number > 0).or(has_host_network.then_some(port.container_port))
        else {
            continue;
        };
        if let Some(verdict) = open(to, &port, on_node) {
            to.judge(&controller.key, format!("host port {on_node}"), verdict);
        }
    }
}

/// Adds a host port if Postern can open it in the same way. Returns `None` for the port of the admission webhook.
fn open(to: &mut Replacement<'_>, port: &ContainerPort, on_node: i32) -> Option<Verdict> {
    let protocol = ports::protocol(port.protocol.as_deref());
    let purpose = ports::purpose(to, port.container_port, protocol);
    let data = to.settings();
    let bound = data.get("bind-address").filter(|_| to.controller.pod.host_network == Some(true));
    let mut addresses = port.host_ip.iter().chain(bound).flat_map(|list| list.split(','));
    let is_on_one_address = addresses.any(|address| !["", "0.0.0.0", "::"].contains(&address.trim()));
    Some(match purpose {
        Purpose::Traffic(_) | Purpose::Redirect(_) if is_on_one_address => Verdict::Unsupported(
            "it is not opened, because Postern would open it on all addresses of the node, and not only on its `hostIP` or \
             `bind-address`: if you accept that, add it to `daemonSet.ports`"
                .into(),
        ),
        Purpose::Traffic(own) if own != on_node => Verdict::Unsupported(format!(
            "it is not opened, because Postern can serve this traffic only on port {own} of a node: move the clients to that port, \
             or to a Service"
        )),
        Purpose::Redirect(own) if i32::from(own) != on_node => {
            Verdict::Unsupported(format!("it is not opened: use port {own} of the nodes for the redirect"))
        }
        Purpose::Traffic(_) | Purpose::Redirect(_) => {
            to.listen(purpose);
            to.host_ports.insert((on_node, protocol));
            Verdict::Kept
        }
        Purpose::Metrics => Verdict::Changed(
            "it is not opened on the nodes: let load balancers check /healthz on port 80, and scrape the addresses of the pods".into(),
        ),
        Purpose::Unknown => Verdict::Changed("it is not opened, because no setting of the controller uses it".into()),
        Purpose::Webhook => return None,
    })
}

/// Makes Postern's workload a DaemonSet if ingress-nginx has one, or host ports. Call it after the pods' placement is copied.
pub(super) fn place(to: &mut Replacement<'_>) {
    let controller = to.controller;
    let is_daemon_set = controller.kind == "DaemonSet";
    if !is_daemon_set && to.host_ports.is_empty() {
        return;
    }
    let label = format!("postern.dev/{}", workload::label(&to.gateway().name));
    let Some(existing) = &mut to.parameters.existing_service else {
        let what = "a Deployment replaces it: stop its pods with a node selector that matches no node";
        return to.judge(&controller.key, "DaemonSet", Verdict::Changed(what.into()));
    };
    existing.initial_replicas = None;
    let ports = Vec::from_iter(BTreeSet::from_iter(
        to.host_ports.iter().map(|(number, _): &(i32, PortProtocol)| *number),
    ));
    to.parameters.daemon_set = Some(DaemonSetParameters {
        ports: Some(ports).filter(|ports| !ports.is_empty()),
        namespaces: Some(vec![controller.key.namespace.clone()]),
    });
    let pod = to.parameters.pod.get_or_insert_default();
    if to.host_ports.is_empty() {
        to.comments.push(format!("Its pods run on the nodes with the label {label}=postern."));
        // This entry changes nothing, since the pods select Linux anyway. It keeps `nodeSelector` in the printed values from
        // becoming null when the user deletes the line with `label` after the migration.
        pod.node_selector.entry("kubernetes.io/os".into()).or_insert_with(|| "linux".into());
        pod.node_selector.insert(label, "postern".into());
        return to.judge(&controller.key, "DaemonSet", Verdict::Kept);
    }
    // Postern's pods avoid the nodes that are labelled for ingress-nginx. After the migration no node has that label, so users
    // can keep the affinity. Removing it would restart the pods, which would close the host ports a second time.
    to.comments.push(format!("Its pods avoid the nodes with the label {label}=ingress-nginx."));
    avoid(pod.affinity.get_or_insert_default().entry("nodeAffinity").or_insert(Value::Null), &label);
    let what = "two pods cannot share the ports of a node, so each node refuses connections while it moves";
    to.judge(&controller.key, "host ports", Verdict::Changed(what.into()));
    if !is_daemon_set {
        let what = "only a DaemonSet can have host ports, so they open on all nodes that fit: narrow them with `pod.nodeSelector`";
        to.judge(&controller.key, "Deployment", Verdict::Changed(what.into()));
    }
}

/// Adds a requirement that avoids the nodes labelled for ingress-nginx to each term of a node affinity.
fn avoid(affinity: &mut Value, label: &str) {
    let terms = &mut affinity["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"];
    if terms[0].is_null() {
        *terms = json!([{}]);
    }
    for term in terms.as_array_mut().into_iter().flatten() {
        let mut rules = term["matchExpressions"].as_array().cloned().unwrap_or_default();
        rules.push(json!({ "key": label, "operator": "NotIn", "values": ["ingress-nginx"] }));
        term["matchExpressions"] = rules.into();
    }
}
