# A policy for a port wins over one for the Service, unless that enforces the setting. On one port, the older policy wins for each
# setting. An invalid setting is inherited, and is in no conflict. A policy for a missing port has no effect.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: cart, port: 80}
    - {name: cart, port: 81}
---
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {ports: [{name: http, port: 80}, {name: admin, port: 81}]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: service, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  enforce: [limits]
  loadBalancing: {algorithm: RoundRobin}
  limits: {requests: 100}
  connection: {connectTimeout: 1s, maxAge: 1h}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: older, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: "", kind: Service, name: cart, sectionName: http}]
  limits: {requests: 1000}
  connection: {connectTimeout: 2s}
  loadBalancing: {slowStart: soon}
  health: {minHealthy: half}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: newer, namespace: shop, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs: [{group: "", kind: Service, name: cart, sectionName: http}]
  connection: {connectTimeout: 3s}
  health: {minHealthy: 50%}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: renamed, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart, sectionName: web}]
  connection: {connectTimeout: 4s}
