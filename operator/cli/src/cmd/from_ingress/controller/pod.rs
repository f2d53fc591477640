//! What becomes of each setting of ingress-nginx's pods: it is copied, is known to be harmless, or is reported as a difference.

use k8s_openapi::api::core::v1::{Container, TopologySpreadConstraint};
use postern_config::parameters::SHORT_DRAIN;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::GatewaySettings;
use postern_input::ingresses::container::modsecurity_mounts;
use postern_translate::api::{PodParameters, Quantity, TopologySpread, WhenUnsatisfiable};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use super::replacement::Replacement;

/// The pod fields that `copy_field` never sees: they concern only ingress-nginx's own processes, or other code reports on them.
const HARMLESS_OF_POD: &str = "automountServiceAccountToken enableServiceLinks hostNetwork imagePullSecrets os preemptionPolicy \
    priority restartPolicy serviceAccount serviceAccountName shareProcessNamespace terminationGracePeriodSeconds volumes";
/// The container fields that `copy` skips: they concern only ingress-nginx's own processes, or other code reports on them.
const HARMLESS_OF_CONTAINER: &str = "args command image imagePullPolicy livenessProbe name ports readinessProbe resizePolicy \
    securityContext startupProbe stdin terminationMessagePath terminationMessagePolicy tty workingDir";
/// The environment variables that only the process of ingress-nginx reads.
const HARMLESS_VARIABLES: &str = "GOGC GOMAXPROCS GOMEMLIMIT LD_PRELOAD POD_IP POD_NAME POD_NAMESPACE";
/// The folders with the webhook's certificate, modules and temporary files.
const HARMLESS_MOUNTS: &str =
    "/chroot/modules_mount /etc/ingress-controller /modules_mount /tmp /usr/local/certificates";
/// The number of workers that Postern's pods have without `resources`.
const WORKERS: u8 = 8;
/// The default of a pod's `terminationGracePeriodSeconds`.
const GRACE_PERIOD: i64 = 30;

/// Copies the settings of ingress-nginx's pods to Postern's, and reports for each one that matters whether it is kept.
pub(super) fn copy(to: &mut Replacement<'_>) {
    let controller = to.controller;
    for (field, value) in fields(&controller.pod, HARMLESS_OF_POD) {
        if let Some(verdict) = copy_field(to, &field, value) {
            to.judge(&controller.key, field, verdict);
        }
    }
    for (field, value) in fields(&controller.container, HARMLESS_OF_CONTAINER) {
        let verdict = match field.as_str() {
            "resources" => assign(&mut parameters(to).resources, value),
            "lifecycle" if value == json!({ "preStop": { "exec": { "command": ["/wait-shutdown"] } } }) => {
                continue;
            }
            "lifecycle" => changed(
                "the hooks do not run: Postern's pods serve for `dataPlane.shutdownDelaySeconds` after they are told to stop",
            ),
            "env" | "volumeMounts" => continue,
            _ => not_copied(),
        };
        to.judge(&controller.key, field, verdict);
    }
    keep_workers(to);
    keep_drain(to);
    judge_variables(to);
    judge_mounts(to);
}

/// Sets `dataPlane.workers` if the copied CPU request is small and has no limit. nginx uses all cores whatever CPU it requests,
/// but Postern derives its workers from the request, and could be left with two.
fn keep_workers(to: &mut Replacement<'_>) {
    let Some(resources) = to.parameters.pod.as_ref().and_then(|pod| pod.resources.as_ref()) else { return };
    let request = resources.requests.get("cpu").and_then(Quantity::rounded_up);
    if !resources.limits.contains_key("cpu") && request.is_some_and(|cores| cores < WORKERS.into()) {
        to.parameters.data_plane.get_or_insert_default().workers = Some(WORKERS.into());
    }
}

/// Gives open requests as much time to finish in a stopping pod as ingress-nginx does: until its `worker-shutdown-timeout`, or
/// until the kubelet kills it.
fn keep_drain(to: &mut Replacement<'_>) {
    let (controller, written) = (to.controller, GatewaySettings::drain_seconds(&to.settings()));
    let wanted = written.unwrap_or(GatewaySettings::DRAIN_SECONDS);
    let grace = controller.pod.termination_grace_period_seconds.unwrap_or(GRACE_PERIOD);
    let seconds = i32::try_from(grace).unwrap_or(i32::MAX).clamp(1, wanted);
    if written.is_none() && !to.host_ports.is_empty() && seconds > SHORT_DRAIN {
        let what = format!(
            "open requests get {SHORT_DRAIN} s instead of {seconds} s when a pod stops, because its node refuses connections until \
             they have ended: to wait longer, set `dataPlane.drainSeconds`"
        );
        to.judge(&controller.key, "drain", Verdict::Changed(what));
    } else if seconds < wanted {
        to.parameters.data_plane.get_or_insert_default().drain_seconds = Some(seconds);
    }
}

/// Returns the fields of a spec that are set, except for the `harmless` ones.
fn fields(spec: &impl Serialize, harmless: &str) -> impl Iterator<Item = (String, Value)> {
    let Ok(Value::Object(mut all)) = serde_json::to_value(spec) else { return Map::new().into_iter() };
    let unset = [json!(false), json!(""), json!([]), json!({})];
    all.retain(|field, value| !is_among(field, harmless) && !unset.contains(value));
    all.into_iter()
}

fn is_among(word: &str, list: &str) -> bool {
    list.split_whitespace().any(|known| known == word)
}

/// Copies a field of ingress-nginx's pod if that is possible. Returns `None` if the report need not mention the field.
fn copy_field(to: &mut Replacement<'_>, field: &str, mut value: Value) -> Option<Verdict> {
    let pod = &to.controller.pod;
    Some(match (field, value.as_str()) {
        ("dnsPolicy", Some("ClusterFirst" | "ClusterFirstWithHostNet"))
        | ("schedulerName", Some("default-scheduler")) => {
            return None;
        }
        ("dnsPolicy", _) => {
            changed("Postern's pods use the DNS of the cluster, by which they find the operator")
        }
        ("nodeSelector", _) => {
            // The migration guide pins ingress-nginx to its nodes with a `postern.dev/` label, so that label is not copied.
            value.as_object_mut()?.retain(|label, _| !label.starts_with("postern.dev/"));
            assign(&mut parameters(to).node_selector, value)
        }
        ("tolerations", _) => assign(&mut parameters(to).tolerations, value),
        ("priorityClassName", _) => assign(&mut parameters(to).priority_class_name, value),
        ("topologySpreadConstraints", _) => {
            let constraints = pod.topology_spread_constraints.iter().flatten();
            parameters(to).topology_spread_constraints = Some(constraints.map(spread).collect());
            Verdict::Kept
        }
        ("affinity", _) => {
            // Postern spreads its pods by itself, and a required rule would leave no node for the next pod of a rollout.
            let apart = value.as_object_mut()?.remove("podAntiAffinity").unwrap_or_default();
            parameters(to).affinity = value.as_object().filter(|rest| !rest.is_empty()).cloned();
            if apart["requiredDuringSchedulingIgnoredDuringExecution"][0].is_null() {
                Verdict::Kept
            } else {
                changed(
                    "Postern's pods only prefer separate nodes. A required `podAntiAffinity` can also keep them away from those \
                     of ingress-nginx: move one pod at a time, or add nodes",
                )
            }
        }
        ("dnsConfig" | "hostAliases" | "readinessGates" | "runtimeClassName" | "schedulerName", _) => {
            let patch = to.parameters.patches.get_or_insert_default().deployment.get_or_insert_default();
            patch.entry("spec").or_insert(Value::Null)["template"]["spec"][field] = value;
            Verdict::Kept
        }
        ("securityContext", _) if value["sysctls"][0].is_null() => return None,
        ("securityContext", _) => {
            changed("its `sysctls` are not copied: add those that you need with `patches.deployment`")
        }
        ("containers" | "initContainers", _) => {
            let all = if field == "containers" { &pod.containers } else { pod.init_containers.as_ref()? };
            judge_containers(to, all);
            return None;
        }
        _ => not_copied(),
    })
}

fn parameters<'r>(to: &'r mut Replacement<'_>) -> &'r mut PodParameters {
    to.parameters.pod.get_or_insert_default()
}

/// Copies the `value` of a field of ingress-nginx's pod into a field of PosternParameters that has the same schema.
fn assign<T: DeserializeOwned>(parameter: &mut T, value: Value) -> Verdict {
    match serde_json::from_value(value) {
        Ok(copy) => {
            *parameter = copy;
            Verdict::Kept
        }
        Err(error) => {
            Verdict::Changed(format!("it is not copied ({error}): set it under `pod` in the parameters"))
        }
    }
}

fn spread(constraint: &TopologySpreadConstraint) -> TopologySpread {
    let is_required = constraint.when_unsatisfiable == "DoNotSchedule";
    TopologySpread {
        topology_key: constraint.topology_key.clone(),
        max_skew: Some(constraint.max_skew),
        when_unsatisfiable: is_required.then_some(WhenUnsatisfiable::DoNotSchedule),
    }
}

fn changed(what: &str) -> Verdict {
    Verdict::Changed(what.into())
}

fn not_copied() -> Verdict {
    changed("Postern's pods do not get it: check whether requests depend on it")
}

fn judge_containers(to: &mut Replacement<'_>, all: &[Container]) {
    let controller = to.controller;
    for other in all.iter().filter(|other| other.name != controller.container.name) {
        to.judge(
            &controller.key,
            format!("container {}", other.name),
            changed("Postern's pods have no second container"),
        );
    }
}

/// Reports the environment variables of ingress-nginx that are not copied, but never their values, which could be secrets.
fn judge_variables(to: &mut Replacement<'_>) {
    let controller = to.controller;
    let words = || controller.container.command.iter().chain(&controller.container.args).flatten();
    for variable in controller.container.env.iter().flatten() {
        let is_in_argument = words().any(|word| word.contains(&format!("$({})", variable.name)));
        if !is_in_argument && !is_among(&variable.name, HARMLESS_VARIABLES) {
            to.judge(&controller.key, format!("variable {}", variable.name), not_copied());
        }
    }
}

fn judge_mounts(to: &mut Replacement<'_>) {
    let controller = to.controller;
    for mount in controller.container.volume_mounts.iter().flatten() {
        let path = mount.mount_path.trim_end_matches('/');
        let is_below = |folder: &str| {
            path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let verdict = if modsecurity_mounts(&controller.container).any(|other| other == path) {
            let fix = "its files may make ModSecurity block requests, so the paths that have it turned on return 500 without \
                       `--ingress-firewall`: copy them there, or remove `modsecurityFiles` from the values if it only detects";
            Verdict::Unsupported(fix.into())
        } else if is_below("/etc/nginx/template") {
            let fix = "Postern behaves as the template of ingress-nginx does, so it lacks any guard that yours adds: express \
                       your edits as annotations or policies first";
            Verdict::Unsupported(fix.into())
        } else if HARMLESS_MOUNTS.split_whitespace().any(is_below) {
            continue;
        } else {
            not_copied()
        };
        to.judge(&controller.key, format!("mount {path}"), verdict);
    }
}
