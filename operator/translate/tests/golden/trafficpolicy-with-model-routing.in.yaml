# A listener inherits `modelRouting` from its Gateway, or has its own.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: other, port: 81, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules: [{matches: [{headers: [{name: X-Gateway-Model-Name, value: llama}]}], backendRefs: [{name: llama, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: llama, namespace: ai}
spec: {ports: [{port: 80}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: models, namespace: ai}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  modelRouting: {paths: [/v2, /v1]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: other, namespace: ai}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: other}]
  modelRouting: {paths: [/openai]}
