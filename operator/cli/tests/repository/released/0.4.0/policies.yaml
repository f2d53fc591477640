# The fields of Postern's own kinds that are new in 0.4.0: policies for a class, and model servers.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: defaults, namespace: platform}
spec: {tls: {minVersion: "1.3"}, locked: [tls]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: defaults, namespace: platform}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: postern, exemptNamespaces: {matchLabels: {stage: lab}}}]
  addresses: {allow: [192.0.2.0/24]}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: postern, exemptNamespaces: {matchLabels: {stage: lab}}}]
  limits: [{name: rate, requests: 100, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: postern, exemptNamespaces: {matchLabels: {stage: lab}}}]
  requestBody: {max: 10Mi}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {stage: production}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: chat, port: 80, protocol: HTTP, hostname: chat.example.com}
  - {name: code, port: 80, protocol: HTTP, hostname: code.example.com}
  - {name: search, port: 80, protocol: HTTP, hostname: search.example.com}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: models, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  enforce: [modelRouting]
  modelRouting: {paths: [/v1]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - {matches: [{path: {value: /v1}}], backendRefs: [{name: small, port: 80}]}
  - {matches: [{path: {value: /v1/large}}], backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: large}]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: small, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: small}]
  loadBalancing: {algorithm: Prefix}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: large, namespace: shop}
spec:
  selector: {matchLabels: {app: large}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: picker, port: {number: 9002}, failureMode: FailOpen}
---
apiVersion: v1
kind: Service
metadata: {name: small, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: picker, namespace: shop}
spec: {ports: [{port: 9002}]}
