//! The fields that a patch must not change: those by which the operator finds its objects, and those that the chart's admission
//! policy demands.

use postern_api::types::is_safe_for_pods;
use serde_json::Value;

use crate::workload::{CLASS_LABEL, GATEWAY_LABEL, MANAGED_BY, is_reserved};

/// A field that a patch must not have changed.
pub(super) struct Violation {
    /// The field's path in the object.
    pub(super) field: String,
    /// The text that follows the path in the message: why the change is refused, and the fix.
    pub(super) why: &'static str,
}

const PINNED: &str = "cannot be changed by a patch: remove it from the patch";
const WEAKENS: &str =
    "would give the pods more privileges than a data plane is allowed: remove it from the patch";

/// The labels by which the operator and Kubernetes find a Gateway's objects.
const LABELS: [&str; 7] = [
    "app.kubernetes.io/component",
    "app.kubernetes.io/instance",
    "app.kubernetes.io/name",
    "app.kubernetes.io/part-of",
    CLASS_LABEL,
    GATEWAY_LABEL,
    MANAGED_BY.0,
];
/// The environment variables that tie a data plane to its operator, its volumes and its probe.
const VARIABLES: [&str; 5] =
    ["POSTERN_ADMIN", "POSTERN_CA", "POSTERN_CHANNEL", "POSTERN_STATE", "POSTERN_TOKEN"];

/// A part of an object before and after the patch. What is missing is null.
struct Part<'a> {
    path: String,
    before: &'a Value,
    after: &'a Value,
}

impl<'a> Part<'a> {
    /// Returns the field of this name, which may contain dots.
    fn entry(&self, name: &str) -> Self {
        let path = if self.path.is_empty() { name.into() } else { format!("{}.{name}", self.path) };
        Self { path, before: &self.before[name], after: &self.after[name] }
    }

    /// Returns the field at a path such as `spec.template`.
    fn at(&self, path: &str) -> Self {
        let this = Self { path: self.path.clone(), ..*self };
        path.split('.').fold(this, |part, name| part.entry(name))
    }

    /// Returns the fields that a mapping has before or after the patch.
    fn names(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        let mappings = [self.before, self.after].into_iter().filter_map(Value::as_object);
        mappings.flat_map(|it| it.keys()).map(String::as_str)
    }

    /// Returns the entries that a list has before the patch, and after it.
    fn lists(&self) -> [&'a [Value]; 2] {
        [self.before, self.after].map(|it| it.as_array().map_or(&[][..], Vec::as_slice))
    }

    fn require(&self, holds: bool, why: &'static str) -> Result<(), Violation> {
        if holds { Ok(()) } else { Err(Violation { field: self.path.clone(), why }) }
    }

    fn stays(&self, why: &'static str) -> Result<(), Violation> {
        self.require(self.before == self.after, why)
    }

    fn keeps(&self, paths: &[&str], why: &'static str) -> Result<(), Violation> {
        paths.iter().try_for_each(|path| self.at(path).stays(why))
    }
}

/// Compares a Service before and after its patch.
pub(super) fn of_service(before: &Value, after: &Value) -> Result<(), Violation> {
    let service = Part { path: String::new(), before, after };
    metadata(&service.at("metadata"))?;
    service.keeps(&["spec.selector", "status"], PINNED)?;
    service.at("spec.type").stays("cannot be changed by a patch: set `spec.service.type` instead")?;
    // A patch reaches the Gateways of all namespaces, and only one namespace may have external IPs.
    let why = "cannot be changed by a patch: set `spec.service.externalIPs` instead";
    service.at("spec.externalIPs").stays(why)?;
    let why = "cannot be changed by a patch: ask for the address in `spec.addresses` of the Gateway instead";
    service.keeps(&["spec.clusterIP", "spec.clusterIPs"], why)
}

/// Compares a Deployment or a DaemonSet before and after its patch.
pub(super) fn of_pods(before: &Value, after: &Value) -> Result<(), Violation> {
    let object = Part { path: String::new(), before, after };
    metadata(&object.at("metadata"))?;
    object.keeps(&["spec.selector", "status"], PINNED)?;
    object
        .at("spec.replicas")
        .stays("cannot be changed by a patch: set `spec.replicas` of the parameters instead")?;
    metadata(&object.at("spec.template.metadata"))?;
    let pod = object.at("spec.template.spec");
    pod.keeps(&["automountServiceAccountToken", "serviceAccount", "serviceAccountName"], PINNED)?;
    pod.keeps(&["ephemeralContainers", "initContainers", "volumes"], PINNED)?;
    for name in ["hostIPC", "hostNetwork", "hostPID"] {
        pod.at(name).require(pod.after[name] != true, WEAKENS)?;
    }
    let context = pod.at("securityContext");
    confined(&context)?;
    for name in ["runAsNonRoot", "seccompProfile"] {
        context.at(name).require(!context.after[name].is_null(), WEAKENS)?;
    }
    let containers = pod.at("containers");
    let [_, all] = containers.lists();
    let (before, after) = (&containers.before[0], &containers.after[0]);
    let why = "must contain only the container `postern`: a patch cannot add containers";
    containers.require(all.len() == 1 && before["name"] == after["name"], why)?;
    container(&Part { path: format!("{}[0]", containers.path), before, after })
}

/// Permits labels and annotations to change, except for those that the operator or Kubernetes rely on.
fn metadata(metadata: &Part<'_>) -> Result<(), Violation> {
    for field in metadata.names() {
        let part = metadata.entry(field);
        if !["annotations", "labels"].contains(&field) {
            part.stays(PINNED)?;
        }
        let is_pinned = |key: &&str| LABELS.contains(key) || is_reserved(key) || !is_safe_for_pods(key);
        part.names().filter(is_pinned).try_for_each(|key| part.entry(key).stays(PINNED))?;
    }
    Ok(())
}

fn container(container: &Part<'_>) -> Result<(), Violation> {
    container.keeps(&["args", "command", "envFrom", "image", "volumeDevices", "volumeMounts"], PINNED)?;
    let context = container.at("securityContext");
    context.keeps(&["allowPrivilegeEscalation", "capabilities", "procMount"], WEAKENS)?;
    context.at("privileged").require(context.after["privileged"] != true, WEAKENS)?;
    confined(&context)?;
    for hook in
        ["lifecycle.postStart", "lifecycle.preStop", "livenessProbe", "readinessProbe", "startupProbe"]
    {
        container.at(hook).keeps(&["exec", "httpGet.host", "tcpSocket.host"], WEAKENS)?;
    }
    ports(&container.at("ports"))?;
    environment(&container.at("env"))
}

/// Checks what the security contexts of a pod and of a container have in common.
fn confined(context: &Part<'_>) -> Result<(), Violation> {
    for (path, weak) in [
        ("runAsNonRoot", Value::from(false)),
        ("runAsUser", 0.into()),
        ("appArmorProfile.type", "Unconfined".into()),
        ("seccompProfile.type", "Unconfined".into()),
    ] {
        let field = context.at(path);
        field.require(*field.after != weak, WEAKENS)?;
    }
    context.keeps(&["seLinuxOptions.role", "seLinuxOptions.type", "seLinuxOptions.user"], WEAKENS)
}

fn ports(ports: &Part<'_>) -> Result<(), Violation> {
    let [before, after] = ports.lists();
    let has_admin = before.iter().filter(|it| it["name"] == "admin").all(|it| after.contains(it));
    ports.require(has_admin, "must keep the port `admin`: set `spec.dataPlane.adminPort` to change it")?;
    let is_own = |port: &Value| {
        port["hostPort"].is_null() || before.iter().any(|it| it["hostPort"] == port["hostPort"])
    };
    ports
        .require(after.iter().all(is_own), "cannot get host ports from a patch: set `spec.daemonSet` instead")
}

fn environment(environment: &Part<'_>) -> Result<(), Violation> {
    let lists = environment.lists();
    for name in VARIABLES {
        let [before, after] = lists.map(|list| list.iter().find(|it| it["name"] == name));
        environment.entry(name).require(before == after, PINNED)?;
    }
    let mut sources = lists[1].iter().filter_map(|it| it["valueFrom"].as_object()).flat_map(|it| it.keys());
    let is_plain = sources.all(|source| ["fieldRef", "resourceFieldRef"].contains(&source.as_str()));
    environment
        .require(is_plain, "cannot take values from a Secret, a ConfigMap or a file: write the value itself")
}
