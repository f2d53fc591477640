# A lock on the log level holds for both of its spellings: each Gateway is refused, and keeps the level of its class.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: old}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: old, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: old, namespace: infra}
spec: {dataPlane: {logLevel: Warn}, locked: [dataPlane]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: new}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: new, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: new, namespace: infra}
spec: {telemetry: {logLevel: Warn}, locked: [telemetry.logLevel]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: new-past-old, namespace: shop}
spec:
  gatewayClassName: old
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: new-past-old}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: new-past-old, namespace: shop}
spec: {telemetry: {logLevel: Debug}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: old-past-new, namespace: shop}
spec:
  gatewayClassName: new
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: old-past-new}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: old-past-new, namespace: shop}
spec: {dataPlane: {logLevel: Debug}}
