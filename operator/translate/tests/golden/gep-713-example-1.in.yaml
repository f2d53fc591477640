# Example 1 of GEP-713, a direct policy. `limits.requests` is the color: 1 is red, and 2 is blue.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: g1, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: r1, namespace: shop}
spec:
  parentRefs: [{name: g1}]
  rules:
  - backendRefs: [{name: b1, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: r2, namespace: shop}
spec:
  parentRefs: [{name: g1}]
  rules:
  - backendRefs: [{name: b2, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: b1, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: b2, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: p1, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: "", kind: Service, name: b1}]
  limits: {requests: 1}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: p2, namespace: shop, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs: [{group: "", kind: Service, name: b1}]
  limits: {requests: 2}
