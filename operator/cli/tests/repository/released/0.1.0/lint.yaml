# Objects that are all valid, each with something that has no effect, or not the one that it seems to have.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
    - {name: http, port: 80, protocol: HTTP, hostname: "*.shop.test"}
    - {name: admin, port: 80, protocol: HTTP, hostname: admin.shop.test, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [app.shop.test, app.example.com]
  rules:
    - matches: [{path: {type: PathPrefix, value: /api}}]
      backendRefs: [{name: blue, port: 80}]
    - matches:
        - path: {type: PathPrefix, value: /api/}
        - path: {type: Exact, value: /health}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {type: RegularExpression, value: "/files(/.*)?"}}, {path: {type: RegularExpression, value: /img/.*}}]
      backendRefs: [{name: blue, port: 80}]
    - matches: [{headers: [{name: x-team, value: a}]}]
      backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: beta, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [app.shop.test]
  rules:
    - matches: [{headers: [{name: x-beta, value: "yes"}]}]
      backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: hidden, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [admin.shop.test]
  rules:
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: unused, namespace: shop}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: elsewhere}]
  to: [{group: "", kind: Service}]
---
apiVersion: v1
kind: Service
metadata: {name: blue, namespace: shop}
spec: {ports: [{port: 80}]}
