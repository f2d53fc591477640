# A listener that takes its hosts from its routes, and hosts for which nothing may be ordered.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: postern
  listeners:
    - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: all}]}}
    - {name: wildcard, port: 443, protocol: HTTPS, hostname: "*.apps.test", tls: {certificateRefs: [{name: apps}]}}
    - name: no-grant
      port: 443
      protocol: HTTPS
      hostname: no-grant.example.test
      tls: {certificateRefs: [{name: theirs, namespace: other}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.example.test]
  rules: [{backendRefs: [{name: shop, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: not-allowed, namespace: other}
spec:
  parentRefs: [{name: web, namespace: default}]
  hostnames: [not-allowed.example.test]
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {ports: [{port: 80}]}
