# A Gateway of Postern in front of the simulators. postern.py fills in the values, and adds the EndpointSlices.
apiVersion: v1
kind: Service
metadata: {name: servers}
spec:
  clusterIP: None
  ports: [{name: http, port: 8000}]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: servers}
spec:
  targetRefs: [{group: "", kind: Service, name: servers}]
  loadBalancing: {algorithm: $algorithm}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: models}
spec:
  replicas: $replicas
  service: {type: ClusterIP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models}
spec:
  parentRefs: [{name: models}]
  rules: [{backendRefs: [{name: servers, port: 8000}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: models}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: models}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
