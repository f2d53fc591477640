# A protected TLSRoute beside one for a wildcard.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: TLSRoute, name: database}]
  addresses: {allow: [192.0.2.0/24]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: tls, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: tls, port: 443, protocol: TLS, tls: {mode: Passthrough}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: any, namespace: shop}
spec:
  parentRefs: [{name: tls}]
  hostnames: ["*.shop.test"]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: database, namespace: shop}
spec:
  parentRefs: [{name: tls}]
  hostnames: [db.shop.test]
  rules: [{backendRefs: [{name: app, port: 80}]}]
