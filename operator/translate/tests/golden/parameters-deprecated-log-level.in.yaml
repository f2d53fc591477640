# `dataPlane.logLevel` is a deprecated spelling of `telemetry.logLevel`. A Gateway's level wins over its class's in either spelling, and
# within one object the new spelling wins. Each Gateway is named after the level that it must get.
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
spec: {dataPlane: {logLevel: Warn}}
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
spec: {telemetry: {logLevel: Warn}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: warn-of-the-class, namespace: shop}
spec:
  gatewayClassName: old
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: debug-old-over-new, namespace: shop}
spec:
  gatewayClassName: new
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: debug-old-over-new}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: debug-old-over-new, namespace: shop}
spec: {dataPlane: {logLevel: Debug}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: error-new-over-old, namespace: shop}
spec:
  gatewayClassName: old
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: error-new-over-old}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: error-new-over-old, namespace: shop}
spec: {telemetry: {logLevel: Error}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: info-of-both, namespace: shop}
spec:
  gatewayClassName: old
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: info-of-both}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: info-of-both, namespace: shop}
spec: {dataPlane: {logLevel: Debug}, telemetry: {logLevel: Info}}
