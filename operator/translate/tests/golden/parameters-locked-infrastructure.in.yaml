# A lock on `infrastructure` refuses labels and annotations. Without it, overriding those of a locked Service gets a warning.
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: strict}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: strict, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: strict, namespace: infra}
spec: {locked: [infrastructure]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: labeled, namespace: shop}
spec:
  gatewayClassName: strict
  infrastructure: {labels: {team: a}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: own, namespace: shop}
spec: {dataPlane: {grpcWeb: true}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: own-parameters, namespace: shop}
spec:
  gatewayClassName: strict
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: own}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: internal}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: internal, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: internal, namespace: infra}
spec: {service: {annotations: {example.com/scheme: internal}}, locked: [service, infrastructure.labels]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: overrides, namespace: shop}
spec:
  gatewayClassName: internal
  infrastructure: {annotations: {example.com/scheme: public, example.com/team: a}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: agrees, namespace: shop}
spec:
  gatewayClassName: internal
  infrastructure: {annotations: {example.com/scheme: internal}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
