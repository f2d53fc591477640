# `backends.unverifiedTLS: Forbid` also holds for the TLS that a picker gets by default.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: strict}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: strict, namespace: ai}
spec:
  backends: {unverifiedTLS: Forbid}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /llama}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: llama, namespace: ai}
spec:
  selector: {matchLabels: {app: llama}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: epp, port: {number: 9002}}
---
apiVersion: v1
kind: Service
metadata: {name: epp, namespace: ai}
spec: {ports: [{port: 9002}]}
