# RateLimitPolicies at every level add up. A missing section widens, and only policies that reach the Gateway are in its configuration.
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: extra, namespace: shop}
spec:
  parentRef: {name: web}
  listeners: [{name: more, port: 82, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop, labels: {tier: gold}}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - backendRefs: [{name: app, port: 80}]
  - {name: orders, matches: [{path: {value: /orders}}], backendRefs: [{name: app, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: counter, namespace: limits}
spec:
  ports: [{port: 8081}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: limits}
spec:
  from: [{group: postern.dev, kind: RateLimitPolicy, namespace: shop}]
  to: [{group: "", kind: Service}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: gateway, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  limits:
  - name: per-client
    match: [{method: POST, headers: [{name: X-Kind, value: order}]}]
    exemptAddresses: [10.0.0.0/8, 192.0.2.1]
    key: [client.address, http.request.header.X-Tenant]
    addressPrefix: {ipv4: 24}
    requests: 100
    per: 1m
    burst: 20
    maxKeys: 1024
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: listeners, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: http}
  - {group: gateway.networking.k8s.io, kind: ListenerSet, name: extra}
  scope: Replica
  headers: None
  limits: [{name: open, concurrent: 500}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: selected, namespace: shop}
spec:
  targetSelectors: [{kind: HTTPRoute, matchLabels: {tier: gold}}]
  mode: Audit
  limits: [{name: users, key: [client.id, claim.tenant], requests: 5, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: rule, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  limits: [{name: all, requests: 10, per: 1s}]
  service: {backendRef: {namespace: limits, name: counter, port: 8081}, domain: shop, timeout: 20ms, onFailure: Allow}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: widened, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: renamed}]
  limits: [{name: all, requests: 10, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: layer4, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: db}]
  limits: [{name: all, requests: 10, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: nowhere, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: gone}]
  limits: [{name: all, requests: 10, per: 1s}]
