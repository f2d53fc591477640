apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: pods }
spec:
  type: EndpointSelector
  endpointSelector: { matchLabels: { app: echo } }
  port: { number: 3000 }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: pods }
spec:
  parentRefs: [{ name: web }]
  hostnames: [xbackend.example.com]
  rules:
    - backendRefs:
        - { group: gateway.networking.x-k8s.io, kind: XBackend, name: pods }
