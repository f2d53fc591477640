# One route to the echo server.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: autobahn, namespace: test}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: all, namespace: test}
spec:
  parentRefs: [{name: autobahn}]
  rules:
  - backendRefs: [{name: echo, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: echo, namespace: test}
spec: {ports: [{port: 80}]}
