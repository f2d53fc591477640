//! The shop: the objects that most tests start from, and questions about their state.

use serde_json::Value;

use crate::Cluster;

/// The `controllerName` of the shop's GatewayClass.
pub const CONTROLLER: &str = "postern.dev/gateway-controller";

/// A class, a Gateway, and a route with its Service.
pub const SHOP: &str = r#"
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec: {controllerName: postern.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
"#;

/// Returns the HTTPRoute `shop/rNUMBER` of the Gateway `shop/web`, as YAML.
pub fn route(number: usize) -> String {
    route_in("shop", number)
}

/// Returns the same route in another namespace.
pub fn route_in(namespace: &str, number: usize) -> String {
    format!(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {{name: r{number}, namespace: {namespace}}}\n\
         spec: {{parentRefs: [{{name: web, namespace: shop}}], hostnames: [r{number}.test], rules: [{{}}]}}"
    )
}

/// The kinds of the workload of `shop/web`; all of its objects are named `web-postern`.
const WORKLOAD: [&str; 4] = ["deployments", "services", "serviceaccounts", "configmaps"];

/// Returns whether the whole workload of `shop/web` exists.
pub fn has_workload(cluster: &Cluster) -> bool {
    WORKLOAD.iter().all(|plural| !cluster.get(plural, "shop", "web-postern").is_null())
}

/// Returns whether nothing of the workload of `shop/web` exists.
pub fn has_no_workload(cluster: &Cluster) -> bool {
    WORKLOAD.iter().all(|plural| cluster.get(plural, "shop", "web-postern").is_null())
}

/// Returns a condition as `STATUS/REASON`; empty if it is missing.
pub fn condition(conditions: &Value, kind: &str) -> String {
    let all = conditions.as_array().into_iter().flatten();
    let found = all.into_iter().find(|condition| condition["type"] == kind);
    found.map_or(String::new(), |it| {
        format!("{}/{}", it["status"].as_str().unwrap_or("?"), it["reason"].as_str().unwrap_or("?"))
    })
}

/// Returns whether a condition of the Gateway `shop/web` is `STATUS/REASON`.
pub fn gateway_is(cluster: &Cluster, kind: &str, wanted: &str) -> bool {
    condition(&cluster.get("gateways", "shop", "web")["status"]["conditions"], kind) == wanted
}

/// Returns the entries in the status of the route `shop/app`.
pub fn parents(cluster: &Cluster) -> Vec<Value> {
    cluster.get("httproutes", "shop", "app")["status"]["parents"].as_array().cloned().unwrap_or_default()
}
