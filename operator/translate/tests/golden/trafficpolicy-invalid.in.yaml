# An invalid setting is left out, and the others hold. An error response whose reference cannot be followed is left out alone. A
# policy without any target has a status all the same.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - {name: main}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: pages, namespace: shop}
data: {sorry.html: <h1>Sorry</h1>}
---
apiVersion: v1
kind: Service
metadata: {name: errors, namespace: infra}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: values, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  enforce: [retry, errorResponses]
  timeouts: {request: 1s, backendRequest: 2s}
  retry: {codes: [200]}
  requestBody: {max: -1}
  requestBuffer: {size: 1Ki}
  compression: {types: ["text/html; charset=utf-8"]}
  responseHeaders: {set: [{name: Content-Length, value: "1"}]}
  surprise: 1
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-status, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [302], redirect: {location: /}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-action, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [404]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-location, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [404], redirect: {location: login}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-code, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [404], statusCode: 204, bodies: [{contentType: text/html, text: a}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-type, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [404], bodies: [{contentType: html, text: a}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: page-path, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [404], backendRef: {name: errors, port: 80, path: a b}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: references, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  errorResponses:
  - {statuses: [500], backendRef: {name: errors, namespace: infra, port: 80}}
  - {statuses: [502], backendRef: {name: errors, port: 80}}
  - {statuses: [503], bodies: [{contentType: text/html, configMapRef: {name: pages, key: other.html}}]}
  - {statuses: [504], redirect: {location: /later, statusCode: 307}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: sections, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: db}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: https}
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: other}
  compression: {}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: one-missing, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: gone}
  requestBody: {max: 1Mi}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: selectors, namespace: shop}
spec:
  targetSelectors:
  - {kind: Service}
  - {kind: HTTPRoute, matchExpressions: [{key: tier, operator: NotIn}]}
  requestBody: {max: 1Mi}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: no-target, namespace: shop}
spec:
  requestBody: {max: 1Mi}
