//! Settings of other implementations: how they are reported, and how those of Envoy Gateway are converted.

mod envoy_gateway;
mod findings;

use postern_support::transcript::run;

/// A Gateway of Postern and one of Envoy Gateway. `orders` is attached to both, and `legacy` only to the second.
const SHOP: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: eg}
spec: {controllerName: gateway.envoyproxy.io/gatewayclass-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: old, namespace: shop}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP}, {name: admin, port: 81, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: orders, namespace: shop, labels: {login: staff}}
spec:
  parentRefs: [{name: web}, {name: old, sectionName: http}]
  hostnames: [orders.test]
  rules: [{backendRefs: [{name: orders, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: legacy, namespace: shop}
spec:
  parentRefs: [{name: old}]
  hostnames: [legacy.test]
  rules: [{backendRefs: [{name: orders, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: orders, namespace: shop}
spec: {ports: [{port: 80}]}
";

/// Returns a document with an object named `it` in the namespace `shop`. `kind` is `GROUP/KIND`.
fn object(kind: &str, spec: &str) -> String {
    let (group, kind) = kind.split_once('/').expect("a group and a kind");
    format!(
        "---\napiVersion: {group}/v1alpha1\nkind: {kind}\nmetadata: {{name: it, namespace: shop}}\nspec: {{{spec}}}\n"
    )
}

/// Runs a command line, and returns its exit code, its standard output and its standard error.
fn outcome(line: &str, input: &str) -> (i32, String, String) {
    let output = run(line, input);
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    (output.status.code().expect("no signal"), text(&output.stdout), text(&output.stderr))
}
