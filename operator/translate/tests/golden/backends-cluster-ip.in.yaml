# `web` sends to cluster IPs for all kinds of routes, ready endpoints or not, and `direct` to the endpoints of the same Services.
# A headless Service has only its endpoints, and a BackendTLSPolicy that cannot be honored leaves no address.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: mesh, namespace: infra}
spec: {backends: {sendTo: ClusterIP, zones: FollowHints}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: mesh}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: tls, port: 443, protocol: TLS, tls: {mode: Passthrough}}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: udp, port: 53, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: direct, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}, {name: direct}]
  hostnames: [http.test]
  rules:
  - backendRefs:
    - {name: plain, port: 80}
    - {name: dual, port: 80}
    - {name: idle, port: 80}
    - {name: headless, port: 80}
    - {name: external, port: 80}
    - {name: secure, port: 80}
    - {name: untrusted, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [grpc.test]
  rules:
  - backendRefs:
    - {name: plain, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: tls}]
  hostnames: [tls.test]
  rules:
  - backendRefs:
    - {name: plain, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: tcp}]
  rules:
  - backendRefs:
    - {name: plain, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: udp}]
  rules:
  - backendRefs:
    - {name: dns, port: 53}
---
apiVersion: v1
kind: Service
metadata: {name: plain, namespace: infra}
spec: {clusterIP: 10.96.0.1, ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: plain-1, namespace: infra, labels: {kubernetes.io/service-name: plain}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1], hints: {forZones: [{name: a}]}}
- {addresses: [10.0.0.2], hints: {forZones: [{name: b}]}}
---
apiVersion: v1
kind: Service
metadata: {name: dual, namespace: infra}
spec: {clusterIP: "fd00:96::2", clusterIPs: ["fd00:96::2", 10.96.0.2], ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: idle, namespace: infra}
spec: {clusterIP: 10.96.0.3, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: headless, namespace: infra}
spec: {clusterIP: None, clusterIPs: [None], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: headless-1, namespace: infra, labels: {kubernetes.io/service-name: headless}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.4]}
---
apiVersion: v1
kind: Service
metadata: {name: external, namespace: infra}
spec: {type: ExternalName, externalName: example.com, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: infra}
spec: {clusterIP: 10.96.0.10, ports: [{port: 53, protocol: UDP}]}
---
apiVersion: v1
kind: Service
metadata: {name: secure, namespace: infra}
spec: {clusterIP: 10.96.0.5, ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: secure, namespace: infra}
spec:
  targetRefs: [{group: "", kind: Service, name: secure}]
  validation: {hostname: secure.test, wellKnownCACertificates: System}
---
apiVersion: v1
kind: Service
metadata: {name: untrusted, namespace: infra}
spec: {clusterIP: 10.96.0.6, ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: untrusted, namespace: infra}
spec:
  targetRefs: [{group: "", kind: Service, name: untrusted}]
  validation: {hostname: untrusted.test, caCertificateRefs: [{group: "", kind: ConfigMap, name: missing}]}
