# Address lists that rely on the parameters of a class and of a Gateway to find the client.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: balancer, namespace: shop}
spec:
  dataPlane:
    clientAddress: {from: Hops, hops: 2}
    proxyProtocol: {optional: false, ports: [8080]}
    trustedProxies: [10.0.0.0/8]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: balancer, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: cdn, namespace: shop}
spec:
  dataPlane:
    clientAddress: {from: Header, header: CF-Connecting-IP}
    trustedProxies: [198.51.100.0/24]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: banned, namespace: shop}
spec:
  targetRefs:
    - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
    - {group: gateway.networking.k8s.io, kind: Gateway, name: edge}
  addresses: {deny: [192.0.2.7]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: cdn}}
  listeners: [{name: main, port: 8080, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: edge, namespace: shop}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
