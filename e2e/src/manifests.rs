//! Manifests that the suites share: a Gateway, and a backend that echoes requests.

use serde_json::{Value, json};

/// The GatewayClass that the chart creates.
pub const CLASS: &str = "postern";

/// Returns a listener for all hosts, or all that comes to the port.
pub fn listener(protocol: &str, port: u16) -> Value {
    json!({ "name": format!("{}-{port}", protocol.to_lowercase()), "port": port, "protocol": protocol })
}

/// Returns a Gateway with one HTTP listener on port 80.
pub fn gateway(name: &str, class: &str) -> Value {
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "metadata": { "name": name },
        "spec": { "gatewayClassName": class, "listeners": [{ "name": "http", "port": 80, "protocol": "HTTP" }] },
    })
}

/// Returns the spec of parameters with which pods are replaced within seconds. That suffices behind the node's own load balancer,
/// and suites that test something else need not wait for the defaults.
pub fn quick_parameters() -> Value {
    json!({ "dataPlane": { "shutdownDelaySeconds": 3, "drainSeconds": 10 }, "rollout": { "minReadySeconds": 0 } })
}

/// Returns PosternParameters with this spec and a Gateway that refers to them, as YAML.
pub fn with_parameters(mut gateway: Value, spec: &Value) -> String {
    let name = gateway["metadata"]["name"].clone();
    gateway["spec"]["infrastructure"]["parametersRef"] =
        json!({ "group": "postern.dev", "kind": "PosternParameters", "name": name });
    let parameters = json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": "PosternParameters", "metadata": { "name": name }, "spec": spec,
    });
    format!("{parameters}\n---\n{gateway}")
}

/// Returns a Gateway of the chart's class with [`quick_parameters`], as YAML.
pub fn quick_gateway(name: &str) -> String {
    with_parameters(gateway(name, CLASS), &quick_parameters())
}

/// Returns a Service and its Deployment as YAML. The pods answer with the request they received and where they run.
///
/// The text begins with a document separator, so that it can follow other documents.
pub fn echo(name: &str, port: u16, replicas: u32) -> String {
    format!(
        r#"
---
apiVersion: v1
kind: Service
metadata: {{ name: {name} }}
spec:
  selector: {{ app: {name} }}
  ports: [{{ port: {port}, targetPort: 3000 }}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ name: {name} }}
spec:
  replicas: {replicas}
  selector: {{ matchLabels: {{ app: {name} }} }}
  template:
    metadata: {{ labels: {{ app: {name} }} }}
    spec:
      automountServiceAccountToken: false
      securityContext: {{ runAsNonRoot: true, runAsUser: 65532, seccompProfile: {{ type: RuntimeDefault }} }}
      containers:
        - name: echo
          image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
          imagePullPolicy: IfNotPresent
          env:
            - {{ name: NAMESPACE, valueFrom: {{ fieldRef: {{ fieldPath: metadata.namespace }} }} }}
            - {{ name: POD_NAME, valueFrom: {{ fieldRef: {{ fieldPath: metadata.name }} }} }}
          readinessProbe: {{ httpGet: {{ path: /health, port: 3000 }}, periodSeconds: 1, timeoutSeconds: 10 }}
          securityContext: {{ allowPrivilegeEscalation: false, capabilities: {{ drop: [ALL] }} }}
"#
    )
}

/// Returns the line that gives the pods of [`echo`] a CPU request. Pods under load need one: on a busy machine, all pods without a
/// request together get a hundredth of the time that the others get, and their responses take seconds.
pub fn cpu_request(millicores: u32) -> String {
    format!("          resources: {{ requests: {{ cpu: {millicores}m }} }}\n")
}

/// Returns an [`echo`] whose pods go on to answer for 5 s after their deletion, so that endpoints are updated first. The program
/// itself exits at once on SIGTERM.
pub fn draining_echo(name: &str, port: u16, replicas: u32) -> String {
    echo(name, port, replicas) + "          lifecycle: { preStop: { sleep: { seconds: 5 } } }\n"
}
