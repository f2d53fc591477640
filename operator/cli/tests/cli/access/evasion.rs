//! `postern route` refuses the same ways around a policy as a data plane does.

use super::{json, seen};

const MANIFESTS: &str = r#"
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web}]
  rules: [{name: all}, {name: boss, matches: [{headers: [{name: X-Email, value: boss}]}]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: tokens}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  csrf: {}
  authentication:
    anyOf:
    - jwt: {issuer: "https://a.example", claimsToHeaders: [{claim: email, header: X-Email}]}
    - jwt: {issuer: "https://b.example", claimsToHeaders: [{claim: email, header: X-Email}], acceptUnverifiedEmail: true}
"#;

#[test]
fn route_names_the_cause_of_each_refusal() {
    for (options, expected) in [
        ("--claim email_verified=true", "admitted"),
        ("--claim email_verified=false", "the email address is not verified"),
        ("--claim email_verified=false --claim iss=https://b.example", "admitted"),
        ("-H X-Email:boss", "the rule matches the header `x-email`"),
        ("-H Upgrade:websocket -H Origin:http://b", "comes from another origin"),
    ] {
        let seen = seen(&format!("route -f - --claim email=ada {options} GET http://a/"), MANIFESTS);
        assert!(seen.contains(expected), "{seen}");
    }
}

const BEHIND_NODES: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: all, namespace: default}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: all}
spec: {service: {type: NodePort}, dataPlane: {trustedProxies: [10.1.0.0/16], clientAddress: {from: TrustedProxies}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: inside}
spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}], addresses: {allow: [10.0.0.0/8]}}
";

#[test]
fn node_that_is_no_trusted_proxy_never_counts_as_the_client() {
    for (node, client, verdict) in [
        ("10.1.0.7", "10.9.9.9", "admitted"),
        ("10.1.0.7", "203.0.113.9", "refused"),
        ("10.2.0.7", "203.0.113.9", "refused"),
    ] {
        let explained = json(&format!("route -f - --proxy {node} --client {client} http://a/"), BEHIND_NODES);
        assert_eq!(explained["access"]["verdict"], verdict, "{node} {client}: {explained}");
    }
}
