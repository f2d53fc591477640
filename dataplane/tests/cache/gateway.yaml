apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: suite}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: origin, port: 80}]}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: cache}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: suite}]
  cache: {}
---
apiVersion: v1
kind: Service
metadata: {name: origin}
spec: {ports: [{port: 80}]}
