# Node ports go by port and protocol. The address that a Gateway asks for can be left to annotations.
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
spec: {}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: fixed, namespace: shop}
spec:
  service:
    allocateLoadBalancerNodePorts: false
    omitLoadBalancerIP: true
    nodePorts: [{port: 53, protocol: UDP, nodePort: 30053}, {port: 80, nodePort: 30080}, {port: 443, nodePort: 30443}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: fixed, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: fixed}}
  addresses: [{value: 192.0.2.1}]
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: dns, port: 53, protocol: UDP}
  - {name: dns-tcp, port: 53, protocol: TCP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: twice, namespace: shop}
spec: {service: {nodePorts: [{port: 80, nodePort: 30080}, {port: 80, protocol: TCP, nodePort: 30081}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: twice, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: twice}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
