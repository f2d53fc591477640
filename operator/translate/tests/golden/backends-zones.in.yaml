# Hints count if all ready endpoints of an IP family have one, and only at a Gateway that follows them.
# The zones of its own pods come from the EndpointSlices of its Service, ready or not.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: zonal, namespace: infra}
spec: {backends: {zones: FollowHints}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: zonal}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: ignoring, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}, {name: ignoring}]
  rules:
  - backendRefs:
    - {name: hinted, port: 80}
    - {name: incomplete, port: 80}
    - {name: ending, port: 80}
    - {name: dual, port: 80}
---
apiVersion: v1
kind: Service
metadata: {name: hinted, namespace: infra}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: hinted-1, namespace: infra, labels: {kubernetes.io/service-name: hinted}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.2], hints: {forZones: [{name: a}]}}
- {addresses: [10.0.0.3], hints: {forZones: [{name: b}, {name: c}]}}
- {addresses: [10.0.0.4], conditions: {ready: false}}
- {addresses: [10.0.0.5], hints: {forZones: [{name: d}]}, conditions: {ready: false}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: hinted-2, namespace: infra, labels: {kubernetes.io/service-name: hinted}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1], hints: {forZones: [{name: a}]}}
---
apiVersion: v1
kind: Service
metadata: {name: incomplete, namespace: infra}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: incomplete-1, namespace: infra, labels: {kubernetes.io/service-name: incomplete}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.1.0.1], hints: {forZones: [{name: a}]}}
- {addresses: [10.1.0.2], zone: b}
---
apiVersion: v1
kind: Service
metadata: {name: ending, namespace: infra}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ending-1, namespace: infra, labels: {kubernetes.io/service-name: ending}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.2.0.1], hints: {forZones: [{name: a}]}, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.2.0.2], hints: {forZones: [{name: b}]}, conditions: {ready: false, serving: true, terminating: true}}
---
apiVersion: v1
kind: Service
metadata: {name: dual, namespace: infra}
spec: {ipFamilies: [IPv4, IPv6], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dual-4, namespace: infra, labels: {kubernetes.io/service-name: dual}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.3.0.1], hints: {forZones: [{name: a}]}}
- {addresses: [10.3.0.2], hints: {forZones: [{name: b}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dual-6, namespace: infra, labels: {kubernetes.io/service-name: dual}}
addressType: IPv6
ports: [{port: 3000}]
endpoints:
- {addresses: ["fd00::1"], hints: {forZones: [{name: a}]}}
- {addresses: ["fd00::2"]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-postern-1, namespace: infra, labels: {kubernetes.io/service-name: web-postern, gateway.networking.k8s.io/gateway-name: web}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.9.0.1], zone: a, targetRef: {kind: Pod, name: web-1}}
- {addresses: [10.9.0.2], zone: b, targetRef: {kind: Pod, name: web-2}, conditions: {ready: false}}
- {addresses: [10.9.0.3], targetRef: {kind: Pod, name: web-3}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ignoring-postern-1, namespace: infra, labels: {kubernetes.io/service-name: ignoring-postern, gateway.networking.k8s.io/gateway-name: ignoring}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.9.0.1], zone: a, targetRef: {kind: Pod, name: ignoring-1}}
- {addresses: [10.9.0.2], zone: b, targetRef: {kind: Pod, name: ignoring-2}, conditions: {ready: false}}
- {addresses: [10.9.0.3], targetRef: {kind: Pod, name: ignoring-3}}
