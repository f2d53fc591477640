apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure:
    parametersRef: { group: postern.dev, kind: PosternParameters, name: web }
  listeners:
    - { name: http, port: 80, protocol: HTTP }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: app }
spec:
  parentRefs: [{ name: web }]
  rules:
    - matches: [{ path: { value: /hinted } }]
      backendRefs: [{ name: hinted, port: 80 }]
    - matches: [{ path: { value: /imported } }]
      backendRefs: [{ group: multicluster.x-k8s.io, kind: ServiceImport, name: imported, port: 80 }]
---
# The suite writes its EndpointSlice: on one node, Kubernetes would hint all pods for the same zone.
apiVersion: v1
kind: Service
metadata: { name: hinted }
spec:
  ports: [{ port: 80 }]
