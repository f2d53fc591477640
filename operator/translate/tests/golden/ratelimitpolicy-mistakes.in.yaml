# A limit with a mistake or with a field of a newer API is left out, and the others hold. The keys of a namespace are bounded at each
# Gateway, and the oldest limits come first.
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: full, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: v1
kind: Service
metadata: {name: counter, namespace: limits}
spec:
  ports: [{port: 8081}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: partly, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  limits:
  - {name: key, key: [client.adress], requests: 1, per: 1s}
  - {name: network, exemptAddresses: [10.0.0.1/8], concurrent: 1}
  - {name: expression, match: [{path: {type: RegularExpression, value: "("}}], concurrent: 1}
  - {name: valid, concurrent: 1}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: not-granted, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  limits: [{name: all, requests: 10, per: 1s}]
  service: {backendRef: {namespace: limits, name: counter, port: 8081}, domain: shop, onFailure: Deny}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: no-service, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  limits: [{name: all, requests: 10, per: 1s}]
  service: {backendRef: {name: counter, port: 8081}, domain: shop}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: oldest, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: full}]
  limits: [{name: large, key: [client.address], concurrent: 1, maxKeys: 4000000}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: next, namespace: shop, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: full}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  limits: [{name: fits, concurrent: 1, maxKeys: 194304}, {name: beyond, concurrent: 1, maxKeys: 64}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: latest, namespace: shop, creationTimestamp: "2026-01-03T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: full}]
  limits: [{name: all, requests: 10, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: newer, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  priority: 1
  service: {backendRef: {name: counter, port: 8081, weight: 1}, domain: shop}
  limits:
  - {name: costly, requests: 1, per: 1s, cost: 2}
  - {name: cookies, match: [{cookies: [a]}], concurrent: 1}
  - {name: both, requests: 1, per: 1s, concurrent: 1}
  - {name: valid, concurrent: 1}
  - {name: valid, concurrent: 2}
