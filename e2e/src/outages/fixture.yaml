apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: secure }
spec:
  parentRefs: [{ name: web }]
  hostnames: [outages.example.com]
  rules:
    - backendRefs: [{ name: secure, port: 443 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: secure }
spec:
  targetRefs: [{ group: "", kind: Service, name: secure }]
  validation:
    hostname: outages.example.com
    caCertificateRefs: [{ group: "", kind: ConfigMap, name: ca }]
---
# The suite writes the EndpointSlice itself.
apiVersion: v1
kind: Service
metadata: { name: secure }
spec:
  ports: [{ port: 443 }]
