# TLS from the filter of a backendRef.
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: secure, namespace: shop}
spec:
  type: Backend
  backend: {sessionPersistence: true, tls: {verify: true, hostname: app.test, secretRef: {name: values, namespace: shop}}}
---
apiVersion: v1
kind: Service
metadata: {name: vault, namespace: shop}
spec:
  ports: [{port: 443}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: vault, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [vault.test]
  rules:
    - backendRefs:
        - {name: vault, port: 443, filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: secure}}]}
