# A ServiceImport is a backend of all kinds of routes. It shares neither endpoints nor policies with the Service of its name.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: tls, port: 443, protocol: TLS, tls: {mode: Passthrough}}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: udp, port: 53, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}]
  hostnames: [http.test]
  rules:
  - backendRefs:
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: store, port: 80}
    - {name: store, port: 80}
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: granted, namespace: apps, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [grpc.test]
  rules:
  - backendRefs:
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: store, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: tls}]
  hostnames: [tls.test]
  rules:
  - backendRefs:
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: store, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: tcp}]
  rules:
  - backendRefs:
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: store, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web, sectionName: udp}]
  rules:
  - backendRefs:
    - {group: multicluster.x-k8s.io, kind: ServiceImport, name: store, port: 53}
---
apiVersion: multicluster.x-k8s.io/v1beta1
kind: ServiceImport
metadata: {name: store, namespace: infra}
spec: {type: ClusterSetIP, ips: [10.97.0.1], ports: [{name: web, port: 80, appProtocol: kubernetes.io/h2c}, {name: dns, port: 53, protocol: UDP}]}
status: {clusters: [{cluster: east}, {cluster: west}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: store-east, namespace: infra, labels: {multicluster.kubernetes.io/service-name: store}}
addressType: IPv4
ports: [{name: web, port: 3000}, {name: dns, port: 5353, protocol: UDP}]
endpoints:
- {addresses: [10.1.0.1]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: store-west, namespace: infra, labels: {multicluster.kubernetes.io/service-name: store, kubernetes.io/service-name: derived-store}}
addressType: IPv4
ports: [{name: web, port: 3000}]
endpoints:
- {addresses: [10.2.0.1]}
---
apiVersion: v1
kind: Service
metadata: {name: store, namespace: infra}
spec: {ports: [{name: web, port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: store-1, namespace: infra, labels: {kubernetes.io/service-name: store}}
addressType: IPv4
ports: [{name: web, port: 3000}]
endpoints:
- {addresses: [10.0.0.1]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: imported, namespace: infra}
spec:
  targetRefs: [{group: multicluster.x-k8s.io, kind: ServiceImport, name: store, sectionName: web}]
  validation: {hostname: imported.test, wellKnownCACertificates: System}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: {name: imported, namespace: infra}
spec:
  targetRefs: [{group: multicluster.x-k8s.io, kind: ServiceImport, name: store}]
  retryConstraint: {}
---
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata: {name: granted, namespace: apps}
spec: {type: Headless, ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: granted-1, namespace: apps, labels: {multicluster.kubernetes.io/service-name: granted}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.3.0.1]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: routes, namespace: apps}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: infra}]
  to: [{group: multicluster.x-k8s.io, kind: ServiceImport}]
