apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: web }
spec:
  # What the tenant's own data plane has to do is not to slow down the node.
  replicas: 1
  pod: { resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { cpu: 250m } } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: web } }
  allowedListeners: { namespaces: { from: Same } }
  listeners:
    - { name: http, port: 80, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }
---
apiVersion: v1
kind: Service
metadata: { name: backend }
spec:
  clusterIP: None
  ports: [{ port: 80 }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: owner }
