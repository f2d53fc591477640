# Example 3 of GEP-713, merged specs. `requestBody.max` is `light`: 1 is red, 2 blue, 3 yellow and 4 green.
# `requestBuffer.size` is `dark`: 5 is brown, and 6 is olive.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: g1, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: g2, namespace: shop}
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
  - backendRefs: [{name: b1, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: r3, namespace: shop}
spec:
  parentRefs: [{name: g2}]
  rules:
  - backendRefs: [{name: b1, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: r4, namespace: shop}
spec:
  parentRefs: [{name: g2}]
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
kind: TrafficPolicy
metadata: {name: p1, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: g1}]
  requestBody: {max: 1}
  requestBuffer: {size: 5}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: p2, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: r1}]
  requestBody: {max: 2}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: p3, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: g2}]
  requestBody: {max: 3}
  enforce: [requestBody]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: p4, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: r4}]
  requestBody: {max: 4}
  requestBuffer: {size: 6}
