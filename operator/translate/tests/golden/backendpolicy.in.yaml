# Every setting with its values and its defaults, for each kind of target. A UDP port gets only `loadBalancing`.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: dns, port: 53, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: cart, port: 80}
    - {group: gateway.networking.x-k8s.io, kind: XBackend, name: api}
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: far, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: dns, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: dns, port: 53}
---
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: shop}
spec: {ports: [{name: udp, port: 53, protocol: UDP}]}
---
apiVersion: multicluster.x-k8s.io/v1beta1
kind: ServiceImport
metadata: {name: far, namespace: shop}
spec: {type: Headless, ports: [{port: 80}]}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: api, namespace: shop}
spec: {type: ExternalHostname, externalHostname: {hostname: api.example.com}, port: {number: 8080}, protocol: H2C}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {algorithm: RoundRobin, slowStart: 30s}
  health:
    active:
      http: {path: "/ready?deep=1", host: "cart.test:8080", statuses: [200, 300-302]}
      port: 9090
      interval: 2s
      timeout: 500ms
      failures: 2
      successes: 1
    passive: {failures: 5, count: [ConnectFailure, Reset, Timeout, GatewayError, ServerError], eject: 1m, maxEjected: 100%}
    minHealthy: 30%
  limits: {connections: 10, requests: 100, pending: 0, per: Endpoint}
  connection: {connectTimeout: 2s, idleTimeout: 0s, maxRequests: 1000, maxAge: 1h}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: defaults, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.x-k8s.io, kind: XBackend, name: api}
  - {group: multicluster.x-k8s.io, kind: ServiceImport, name: far}
  loadBalancing: {}
  health: {active: {http: {}}, passive: {enabled: false}}
  limits: {requests: 1}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: dns, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: dns, sectionName: udp}]
  loadBalancing: {algorithm: ConsistentHash, hashOn: [client.address]}
  limits: {connections: 1}
