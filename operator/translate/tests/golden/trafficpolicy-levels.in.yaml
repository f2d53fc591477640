# Policies at every level, by name and by label. The listener of an Ingress host has those of its origin, and a TCP listener has
# none. Only a rule that would inherit retries is listed as being without them. The Gateway `other` gets no policy.
given: {hosts: [ingresses]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: admin, port: 81, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: other, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: extra, namespace: shop, labels: {tier: gold}}
spec:
  parentRef: {name: web}
  listeners: [{name: more, port: 82, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop, labels: {tier: gold}}
spec:
  parentRefs: [{name: web, sectionName: admin}]
  rules:
  - {name: upload, matches: [{path: {value: /upload}}], retry: {attempts: 0}}
  - {}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: once, namespace: shop}
spec:
  parentRefs: [{kind: ListenerSet, name: extra}]
  rules:
  - retry: {attempts: 0}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: calls, namespace: shop, labels: {tier: gold}}
spec:
  parentRefs: [{name: web, sectionName: admin}]
  hostnames: [grpc.example]
  rules:
  - {}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: old, namespace: shop}
spec:
  ingressClassName: postern
  rules:
  - host: old.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: old, port: {number: 80}}}}]}
---
apiVersion: v1
kind: Service
metadata: {name: old, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: gateway, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  requestBody: {max: 1Mi}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: a-younger, namespace: shop, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  requestBody: {max: 2Mi}
  compression: {types: [text/*]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: listener, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: admin}]
  retry: {attempts: 2}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: rule, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: upload}]
  requestBody: {max: 1Gi}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: gold, namespace: shop}
spec:
  targetSelectors:
  - {kind: HTTPRoute, matchLabels: {tier: gold}}
  - {kind: GRPCRoute, matchExpressions: [{key: tier, operator: In, values: [gold, silver]}]}
  - {kind: ListenerSet, matchExpressions: [{key: tier, operator: Exists}]}
  timeouts: {request: 1m}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: elsewhere, namespace: bank}
spec:
  targetSelectors: [{kind: HTTPRoute}]
  requestBody: {max: 3Mi}
