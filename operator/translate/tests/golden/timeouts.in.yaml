# `0s` is no limit. A limit that cannot be read, or is longer than the whole of which it is a part, stops its rule.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /0}}]
    timeouts: {request: 500ms}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /1}}]
    timeouts: {request: 1m30s, backendRequest: 1s}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /2}}]
    timeouts: {request: 0s, backendRequest: 5s}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /3}}]
    timeouts: {request: 1.5s}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /4}}]
    timeouts: {request: 1s, backendRequest: 2s}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /5}}]
    timeouts: {request: 1s, idle: 2s}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /6}}]
    timeouts: {request: 10s, backendRequest: 0s}
    backendRefs: [{name: v1, port: 8080}]
---
apiVersion: v1
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 8080}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: v1-1, namespace: infra, labels: {kubernetes.io/service-name: v1}}
addressType: IPv4
ports: [{port: 3000}]
endpoints: [{addresses: [10.0.0.1]}]
