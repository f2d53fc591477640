# Listeners get the host ports that the class permits, in the namespaces that it names. A private Gateway gets none.
given:
  image: example.com/postern:1
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: infra}
spec:
  daemonSet: {ports: [80, 443], namespaces: [shop]}
  autoscaling: {maxReplicas: 3}
  disruption: {}
  patches: {deployment: {spec: {updateStrategy: {rollingUpdate: {maxUnavailable: 2}}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: web, namespace: shop}
spec:
  gatewayClassName: postern
  addresses: [{value: 192.0.2.10}]
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
  - {name: udp-443, port: 443, protocol: UDP}
  - {name: tcp-22, port: 22, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: private, namespace: shop}
spec:
  gatewayClassName: postern
  addresses: [{routability: Cluster}]
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: web, namespace: other}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
