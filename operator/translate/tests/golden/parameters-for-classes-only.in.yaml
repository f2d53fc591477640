# A team can neither take ports of nodes nor patch its objects, and an invalid patch of a class leaves all workloads alone.
given:
  image: example.com/postern:1
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: on-nodes, namespace: shop}
spec: {daemonSet: {}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: on-nodes, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: on-nodes}}
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: patched, namespace: shop}
spec: {patches: {service: {}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: patched, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: patched}}
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: sidecar}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: sidecar, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: sidecar, namespace: infra}
spec: {patches: {deployment: {spec: {template: {spec: {containers: [{name: shell, image: example.com/shell}]}}}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: with-sidecar, namespace: shop}
spec:
  gatewayClassName: sidecar
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
