# The operator makes a Service for each InferencePool that gets requests. Each port of each ready pod is an endpoint.
given:
  image: example.com/postern:1
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai, uid: "1"}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /llama}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama, port: 1}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: llama, namespace: ai, uid: "2"}
spec:
  selector: {matchLabels: {app: llama}}
  targetPorts: [{number: 8000}, {number: 8001}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: llama, namespace: ai, labels: {kubernetes.io/service-name: inferencepool-llama-b8244e66}}
addressType: IPv4
ports: [{name: port-8000, port: 8000}, {name: port-8001, port: 8001}]
endpoints: [{addresses: [10.0.0.1]}, {addresses: [10.0.0.2]}, {addresses: [10.0.0.3], conditions: {ready: false}}]
---
# No route refers to it.
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: unused, namespace: ai, uid: "3"}
spec:
  selector: {matchLabels: {app: unused}}
  targetPorts: [{number: 8000}]
