# A Gateway on which a few failing requests and connections give every metric a series with all of its labels.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: web}
spec:
  dataPlane:
    trustedProxies: [192.0.2.0/24]
    proxyProtocol: {ports: [81]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: postern
  infrastructure:
    parametersRef: {group: postern.dev, kind: PosternParameters, name: web}
  listeners:
  - {name: a-http, port: 80, protocol: HTTP}
  - {name: b-proxied, port: 81, protocol: HTTP}
  - {name: c-tcp, port: 82, protocol: TCP}
  - {name: d-tls, port: 83, protocol: TLS, tls: {mode: Passthrough}}
  - {name: e-udp, port: 84, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: web, sectionName: a-http}]
  rules:
  - backendRefs: [{name: empty, port: 80}]
  - matches: [{path: {value: /checked}}]
    backendRefs: [{name: checked, port: 80}]
  - matches: [{path: {value: /models}}]
    backendRefs: [{name: models, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: checked}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: checked}
spec:
  targetRefs: [{group: "", kind: Service, name: checked}]
  health: {active: {http: {path: /}, timeout: 100ms, interval: 1s, failures: 1}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: tcp}
spec:
  parentRefs: [{name: web, sectionName: c-tcp}]
  rules: [{backendRefs: [{name: empty, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: empty}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: audit}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}]
  mode: Audit
  addresses: {allow: [192.0.2.0/24]}
  # The Service has no endpoint, so fetching the keys fails without a connection.
  authentication:
    anyOf:
    - jwt: {issuer: "https://login.invalid", provider: {backendRef: {name: empty, port: 80}}}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: audit}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}]
  mode: Audit
  limits: [{name: hourly, requests: 1, per: 1h}]
  service: {backendRef: {name: empty, port: 80}, domain: web}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: cache}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}]
  cache: {}
---
apiVersion: v1
kind: Service
metadata: {name: models}
spec:
  ports: [{port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: models}
spec:
  targetRefs: [{group: "", kind: Service, name: models}]
  loadBalancing: {algorithm: Prefix}
