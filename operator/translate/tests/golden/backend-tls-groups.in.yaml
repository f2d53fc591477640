# Both policies can list the groups that a backend is offered, in order of preference. A list without a supported group is invalid.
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
  - backendRefs: [{name: app, port: 1}, {name: app, port: 2}, {name: app, port: 3}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec:
  ports: [{name: verified, port: 1}, {name: invalid, port: 2}, {name: pinned, port: 3}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: verified, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: verified}]
  validation: {hostname: app.example, wellKnownCACertificates: System}
  options: {postern.dev/tls-groups: "X25519MLKEM768,X448,X25519"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: invalid, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: invalid}]
  validation: {hostname: app.example, wellKnownCACertificates: System}
  options: {postern.dev/tls-groups: X448}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: pinned, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: pinned}]
  tls:
    verify: Pinned
    fingerprints: [abababababababababababababababababababababababababababababababab]
    groups: [P-384, X25519MLKEM768]
