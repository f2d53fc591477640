# Two Gateways in a row, both traced: `front` over HTTP by parameters, `web` over gRPC by a policy.
# COLLECTOR is the address of this machine.
apiVersion: v1
kind: Service
metadata: { name: collector }
spec: { ports: [{ name: grpc, port: 4317 }, { name: http, port: 4318 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: collector, labels: { kubernetes.io/service-name: collector } }
addressType: IPv4
ports: [{ name: grpc, port: 4317 }, { name: http, port: 4318 }]
endpoints: [{ addresses: [COLLECTOR] }]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: traced }
spec:
  replicas: 1
  telemetry:
    tracing: { provider: { backendRef: { name: collector, port: 4318 }, protocol: HTTP, headersSecretName: token } }
    accessLog: { provider: { backendRef: { name: collector, port: 4317 } } }
    metrics: { nativeHistograms: true, exemplars: true }
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: single }
spec: { replicas: 1 }
---
apiVersion: v1
kind: Secret
metadata: { name: token }
stringData: { otlp-headers: "Authorization: Bearer token" }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: web }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  tracing: { mode: Enabled, provider: { backendRef: { name: collector, port: 4317 } } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: front }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: traced } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: single } }
  listeners:
    - { name: http, port: 80, protocol: HTTP }
    - { name: tcp, port: 8081, protocol: TCP }
    - { name: udp, port: 5353, protocol: UDP }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: front }
spec:
  parentRefs: [{ name: front }]
  hostnames: [traced.example.com]
  rules:
    - backendRefs: [{ name: web-postern, port: 80 }]
    - matches: [{ path: { value: /retry } }]
      retry: { attempts: 1, codes: [503] }
      backendRefs: [{ name: web-postern, port: 80 }]
    - matches: [{ path: { value: /mirror } }]
      filters: [{ type: RequestMirror, requestMirror: { backendRef: { name: web-postern, port: 80 } } }]
      backendRefs: [{ name: web-postern, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web }
spec:
  parentRefs: [{ name: web }]
  hostnames: [traced.example.com]
  rules:
    - backendRefs: [{ name: echo, port: 8080 }]
    - matches: [{ path: { value: /gone } }]
      backendRefs: [{ name: gone, port: 8080 }]
    - name: cached
      matches: [{ path: { value: /cached } }]
      backendRefs: [{ name: echo, port: 8080 }]
    - matches: [{ path: { value: /models } }]
      backendRefs: [{ name: models, port: 3000 }]
---
apiVersion: v1
kind: Service
metadata: { name: models }
spec: { selector: { app: echo }, ports: [{ port: 3000 }] }
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: { name: models }
spec:
  targetRefs: [{ group: "", kind: Service, name: models }]
  loadBalancing: { algorithm: Prefix }
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: { name: cached }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: web, sectionName: cached }]
  cache: { defaultTTL: 1h }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: web }
spec:
  parentRefs: [{ name: web, sectionName: tcp }]
  rules: [{ backendRefs: [{ name: echo, port: 8080 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: front }
spec:
  parentRefs: [{ name: front }]
  hostnames: [calls.example.com]
  rules: [{ backendRefs: [{ name: web-postern, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: web }
spec:
  parentRefs: [{ name: web, sectionName: http }]
  hostnames: [calls.example.com]
  rules: [{ backendRefs: [{ name: calls, port: 3000 }] }]
---
apiVersion: v1
kind: Service
metadata: { name: calls }
spec: { selector: { app: calls }, ports: [{ port: 3000 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: calls }
spec:
  selector: { matchLabels: { app: calls } }
  template:
    metadata: { labels: { app: calls } }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: echo
          image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
          imagePullPolicy: IfNotPresent
          env: [{ name: GRPC_ECHO_SERVER, value: "true" }]
          readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 1 }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: small }
spec: { replicas: 1, pod: { resources: { requests: { memory: 24Mi }, limits: { memory: 24Mi } } } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: small }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: small } }
  listeners: [{ name: http, port: 80, protocol: HTTP }]
