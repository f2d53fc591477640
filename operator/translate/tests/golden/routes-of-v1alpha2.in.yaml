# What `v1alpha2` admits and `v1` does not: no hostnames, an address as a hostname, several rules, and in v1.3 no backendRefs.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: old, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: tls, port: 443, protocol: TLS, hostname: "*.db.example", tls: {mode: Passthrough}}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: udp, port: 53, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: TLSRoute
metadata: {name: without-hostnames, namespace: shop}
spec:
  parentRefs: [{name: old}]
  rules: [{backendRefs: [{name: db, port: 5432}]}]
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: TLSRoute
metadata: {name: address, namespace: shop}
spec:
  parentRefs: [{name: old}]
  hostnames: [192.0.2.1]
  rules: [{backendRefs: [{name: db, port: 5432}]}]
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: TCPRoute
metadata: {name: two-rules, namespace: shop}
spec:
  parentRefs: [{name: old}]
  rules:
  - backendRefs: [{name: db, port: 5432}]
  - backendRefs: [{name: db, port: 5433}]
---
apiVersion: gateway.networking.k8s.io/v1alpha2
kind: UDPRoute
metadata: {name: without-backends, namespace: shop}
spec:
  parentRefs: [{name: old}]
  rules: [{}]
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {ports: [{name: main, port: 5432}, {name: replica, port: 5433}]}
