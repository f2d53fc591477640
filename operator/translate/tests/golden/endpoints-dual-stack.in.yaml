# The first of `ipFamilies` is preferred where there are endpoints of both. A Service that names no family prefers none.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: ipv4-first, port: 80}
    - {name: ipv6-first, port: 80}
    - {name: only-the-second, port: 80}
    - {name: no-families, port: 80}
---
apiVersion: v1
kind: Service
metadata: {name: ipv4-first, namespace: infra}
spec: {ipFamilies: [IPv4, IPv6], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ipv4-first-4, namespace: infra, labels: {kubernetes.io/service-name: ipv4-first}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ipv4-first-6, namespace: infra, labels: {kubernetes.io/service-name: ipv4-first}}
addressType: IPv6
ports: [{port: 3000}]
endpoints:
- {addresses: ["fd00::1"]}
---
apiVersion: v1
kind: Service
metadata: {name: ipv6-first, namespace: infra}
spec: {ipFamilies: [IPv6, IPv4], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ipv6-first-4, namespace: infra, labels: {kubernetes.io/service-name: ipv6-first}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ipv6-first-6, namespace: infra, labels: {kubernetes.io/service-name: ipv6-first}}
addressType: IPv6
ports: [{port: 3000}]
endpoints:
- {addresses: ["fd00::1"]}
---
apiVersion: v1
kind: Service
metadata: {name: only-the-second, namespace: infra}
spec: {clusterIP: None, ipFamilies: [IPv4, IPv6], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: only-the-second-6, namespace: infra, labels: {kubernetes.io/service-name: only-the-second}}
addressType: IPv6
ports: [{port: 3000}]
endpoints:
- {addresses: ["fd00::1"]}
---
apiVersion: v1
kind: Service
metadata: {name: no-families, namespace: infra}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: no-families-4, namespace: infra, labels: {kubernetes.io/service-name: no-families}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: no-families-6, namespace: infra, labels: {kubernetes.io/service-name: no-families}}
addressType: IPv6
ports: [{port: 3000}]
endpoints:
- {addresses: ["fd00::1"]}
