# Connections to a database: in cleartext, with TLS that ends at the Gateway, and with TLS that the database ends.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: data, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: postgres, port: 5432, protocol: TCP}
  - {name: encrypted, port: 443, protocol: TLS, hostname: "*.db.example", tls: {mode: Passthrough}}
  - {name: web, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: postgres, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: data, sectionName: postgres}]
  rules:
  - backendRefs: [{name: postgres, port: 5432, weight: 3}, {name: postgres-next, port: 5432}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: later, namespace: shop, creationTimestamp: "2026-02-01T00:00:00Z"}
spec:
  parentRefs: [{name: data, sectionName: postgres}]
  rules: [{backendRefs: [{name: postgres, port: 5432}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: postgres, namespace: shop}
spec:
  parentRefs: [{name: data, sectionName: encrypted}]
  hostnames: [a.db.example, b.db.example]
  rules: [{backendRefs: [{name: postgres, port: 5432}]}]
---
apiVersion: v1
kind: Service
metadata: {name: postgres, namespace: shop}
spec: {ports: [{port: 5432}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: postgres-1, namespace: shop, labels: {kubernetes.io/service-name: postgres}}
addressType: IPv4
ports: [{port: 5432}]
endpoints: [{addresses: [10.0.0.1]}, {addresses: [10.0.0.2]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: dns, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: dns, port: 53, protocol: UDP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: dns, namespace: shop}
spec:
  parentRefs: [{name: dns}]
  rules: [{backendRefs: [{name: dns, port: 53, weight: 3}, {name: missing, port: 53}]}]
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: shop}
spec: {ports: [{port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dns-1, namespace: shop, labels: {kubernetes.io/service-name: dns}}
addressType: IPv4
ports: [{port: 5353, protocol: UDP}]
endpoints: [{addresses: [10.0.0.3]}]
