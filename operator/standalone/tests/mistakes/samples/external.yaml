# TLS from XBackends.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: pay, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [pay.test]
  rules:
    - backendRefs:
        - {group: gateway.networking.x-k8s.io, kind: XBackend, name: mutual}
        - {group: gateway.networking.x-k8s.io, kind: XBackend, name: public}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: mutual, namespace: shop}
spec:
  type: ExternalHostname
  externalHostname: {hostname: pay.test}
  port: {number: 443}
  tls:
    mode: ClientAndServer
    clientCertificateRef: {group: "", kind: Secret, name: values, namespace: shop}
    validation:
      hostname: app.test
      caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]
      subjectAltNames: [{type: Hostname, hostname: app.test}, {type: URI, uri: "spiffe://shop/app"}]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: public, namespace: shop}
spec:
  type: ExternalHostname
  externalHostname: {hostname: pay.test}
  port: {number: 443}
  tls:
    mode: ServerOnly
    validation: {hostname: pay.test, wellKnownCACertificates: System}
