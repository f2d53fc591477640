# An object of each kind that gets a status, and a Gateway whose workload has an object of each kind.
apiVersion: v1
kind: Service
metadata: { name: app }
spec: { ports: [{ port: 80 }] }
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: web }
spec: { autoscaling: { maxReplicas: 2 }, disruption: { maxUnavailable: 1 } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: web } }
  allowedListeners: { namespaces: { from: Same } }
  listeners:
    - { name: a, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: named }] } }
    - { name: b, port: 444, protocol: HTTPS, tls: { certificateRefs: [{ name: unbound }] } }
    - { name: c, port: 445, protocol: HTTPS, tls: { certificateRefs: [{ name: other }] } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: more }
spec: { parentRef: { name: web }, listeners: [{ name: http, port: 80, protocol: HTTP }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: app }
spec:
  parentRefs: [{ name: web }]
  rules:
    - backendRefs: [{ name: app, port: 80 }, { group: gateway.networking.x-k8s.io, kind: XBackend, name: pods }]
    - matches: [{ path: { value: /v1 } }]
      backendRefs: [{ group: inference.networking.k8s.io, kind: InferencePool, name: models }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: app }
spec: { parentRefs: [{ name: web }], rules: [{ backendRefs: [{ name: app, port: 80 }] }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: app }
spec: { parentRefs: [{ name: web }], hostnames: [app.example.com], rules: [{ backendRefs: [{ name: app, port: 80 }] }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: app }
spec: { parentRefs: [{ name: web }], rules: [{ backendRefs: [{ name: app, port: 80 }] }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: { name: app }
spec: { parentRefs: [{ name: web }], rules: [{ backendRefs: [{ name: app, port: 80 }] }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: app }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  validation: { hostname: app.example.com, wellKnownCACertificates: System }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: { name: app }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  retryConstraint: {}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: pods }
spec: { type: EndpointSelector, endpointSelector: { matchLabels: { app: app } }, port: { number: 3000 } }
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: { name: models }
spec:
  selector: { matchLabels: { app: app } }
  targetPorts: [{ number: 3000 }]
  endpointPickerRef: { name: app, port: { number: 80 } }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: web }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  tracing: { mode: Disabled }
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: { name: web }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  csrf: {}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: { name: web }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  limits: [{ name: all, requests: 10000, per: 1s }]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: { name: web }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  compression: {}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: { name: app }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  limits: { requests: 100 }
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: { name: direct }
spec: { type: DirectResponse, directResponse: {} }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: direct }
spec:
  parentRefs: [{ name: web }]
  rules:
    - matches: [{ path: { value: /direct } }]
      filters: [{ type: ExtensionRef, extensionRef: { group: postern.dev, kind: HTTPFilter, name: direct } }]
