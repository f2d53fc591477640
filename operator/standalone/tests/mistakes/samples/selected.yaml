# Routes that are protected by their labels, and a rule that requires its policy.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetSelectors:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute, matchLabels: {tier: staff}}
    - {kind: GRPCRoute, matchExpressions: [{key: tier, operator: In, values: [staff]}]}
  addresses: {allow: [192.0.2.0/24]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: staff, namespace: shop, labels: {tier: staff}}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.test]
  rules:
    - matches: [{path: {value: /admin}}]
      filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: office}}]
      backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: staff, namespace: shop, labels: {tier: staff}}
spec:
  parentRefs: [{name: web}]
  hostnames: [grpc.test]
  rules: [{matches: [{method: {type: Exact, service: shop.Admin}}], backendRefs: [{name: app, port: 80}]}]
