# TLS from BackendTLSPolicies.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: private, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: web}]
  options: {postern.dev/tls-groups: X25519}
  validation:
    hostname: app.test
    caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]
    subjectAltNames: [{type: Hostname, hostname: app.test}, {type: URI, uri: "spiffe://shop/app"}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: public, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: pay}]
  validation: {hostname: pay.test, wellKnownCACertificates: System}
---
apiVersion: v1
kind: Service
metadata: {name: pay, namespace: shop}
spec:
  ports: [{port: 443}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: pay, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [pay.test]
  rules: [{backendRefs: [{name: pay, port: 443}]}]
