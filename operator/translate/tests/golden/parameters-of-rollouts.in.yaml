# Rollouts: the defaults without a load balancer, times for a slow one, no additional pod, Recreate, and limits that replace no pod.
given:
  image: example.com/postern:1
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec: {controllerName: postern.dev/gateway-controller}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: inside, namespace: shop}
spec: {service: {type: ClusterIP}, rollout: {maxSurge: 0}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: inside, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: inside}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: slow, namespace: shop}
spec: {dataPlane: {shutdownDelaySeconds: 180}, rollout: {minReadySeconds: 240, maxSurge: 100%, maxUnavailable: 1}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: slow, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: slow}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: recreated, namespace: shop}
spec: {dataPlane: {shutdownDelaySeconds: 0}, rollout: {strategy: Recreate, maxSurge: 0, maxUnavailable: 0, minReadySeconds: 0}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: recreated, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: recreated}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: stuck, namespace: shop}
spec: {rollout: {maxSurge: 0%, maxUnavailable: 0}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: stuck, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: stuck}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
