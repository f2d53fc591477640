# Only the backendRefs of HTTPRoutes and GRPCRoutes can name an InferencePool, and a BackendPolicy can target it.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: tcp, port: 81, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /llama}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]
  - matches: [{path: {value: /granted}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: granted, namespace: lab}]
  - matches: [{path: {value: /private}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: private, namespace: lab}]
  - matches: [{path: {value: /missing}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: missing}]
  - matches: [{path: {value: /mirror}}]
    filters: [{type: RequestMirror, requestMirror: {backendRef: {group: inference.networking.k8s.io, kind: InferencePool, name: llama}}}]
    backendRefs: [{name: plain, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: calls, namespace: ai}
spec:
  parentRefs: [{name: web}]
  hostnames: [grpc.example.com]
  rules: [{backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: stream, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules: [{backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: llama, namespace: ai}
spec:
  selector: {matchLabels: {app: llama}}
  targetPorts: [{number: 8000}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: granted, namespace: lab}
spec:
  selector: {matchLabels: {app: granted}}
  targetPorts: [{number: 8000}]
  appProtocol: kubernetes.io/h2c
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: private, namespace: lab}
spec:
  selector: {matchLabels: {app: private}}
  targetPorts: [{number: 8000}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: ai, namespace: lab}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: ai}]
  to: [{group: inference.networking.k8s.io, kind: InferencePool, name: granted}]
---
apiVersion: v1
kind: Service
metadata: {name: plain, namespace: ai}
spec: {ports: [{port: 80}]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: llama, namespace: ai}
spec:
  targetRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]
  loadBalancing: {algorithm: RoundRobin}
  fallback: {name: plain, port: 80}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: plain, namespace: ai}
spec:
  targetRefs: [{group: "", kind: Service, name: plain}]
  loadBalancing: {algorithm: Prefix, slowStart: 30s}
  limits: {requests: 8, per: Endpoint}
  fallback: {group: inference.networking.k8s.io, kind: InferencePool, name: llama}
