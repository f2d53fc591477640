# The version of HTTP, ports that are named by their number, and unverified TLS to an XBackend that only a mirror or a guard calls.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - filters:
    - {type: RequestMirror, requestMirror: {backendRef: {group: gateway.networking.x-k8s.io, kind: XBackend, name: copy}}}
    backendRefs: [{name: unnamed, port: 80}, {name: named, port: 80}, {name: named, port: 81}, {name: named, port: 82}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {group: gateway.networking.x-k8s.io, kind: XBackend, name: login}
    forwardAuth: {path: /auth}
---
apiVersion: v1
kind: Service
metadata: {name: unnamed, namespace: shop}
spec: {ports: [{port: 80, appProtocol: kubernetes.io/wss}]}
---
apiVersion: v1
kind: Service
metadata: {name: named, namespace: shop}
spec: {ports: [{name: web, port: 80}, {name: other, port: 81}, {name: "81", port: 82}]}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: copy, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: copy.example}, port: {number: 443}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: login, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: login.example}, port: {number: 443}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: secure, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: unnamed, sectionName: "80"}
  - {group: gateway.networking.x-k8s.io, kind: XBackend, name: copy}
  - {group: gateway.networking.x-k8s.io, kind: XBackend, name: login}
  protocol: HTTP2
  tls: {verify: None, hostname: inside.example}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: service, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: named}]
  protocol: HTTP2
  health: {active: {http: {path: /ready}}}
---
# `81` is the name of port 82.
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: ports, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: named, sectionName: "80"}
  - {group: "", kind: Service, name: named, sectionName: "81"}
  protocol: HTTP1
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: missing, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: named, sectionName: "83"}]
  protocol: HTTP1
