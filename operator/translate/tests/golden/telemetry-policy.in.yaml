# The oldest XTelemetryPolicy of a Gateway precedes its parameters, unless the class has locked them.
apiVersion: v1
kind: Service
metadata: {name: collector, namespace: shop}
spec: {ports: [{name: grpc, port: 4317}, {name: http, port: 4318}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: shop}
spec:
  telemetry: {tracing: {provider: {backendRef: {name: collector, port: 4317}}, propagation: [B3]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: locked}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: locked, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: locked, namespace: shop}
spec:
  locked: [telemetry.tracing]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: locked, namespace: shop}
spec:
  gatewayClassName: locked
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: escaping, namespace: shop}
spec:
  gatewayClassName: locked
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: missing}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: disabled, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: default, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: foreign, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: older, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: locked}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: escaping}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: missing}
  tracing:
    mode: Enabled
    provider:
      backendRef: {name: collector, port: 4317}
      headers: [{name: X-Tenant, value: shop}, {name: x-tenant, value: second}]
    samplingRate: {numerator: 5}
    parentBasedSampling: {mode: Enabled, samplingRate: {numerator: 1, denominator: 2}}
    serviceName: storefront
    spanName: at the door
    attributes:
    - {name: user, sourceType: Header, headerName: X-User}
    - {name: team, sourceType: Literal, literalValue: shop}
    - {name: verb, sourceType: Attribute, attributeKey: http.request.method}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: newer, namespace: shop, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  - {group: gateway.networking.k8s.io, kind: Gateway, name: disabled}
  tracing: {mode: Disabled}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: default, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: default}
  tracing: {mode: ImplementationDefault}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: foreign, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: foreign}
  tracing: {mode: Enabled, provider: {backendRef: {name: collector, namespace: other, port: 4317}}}
