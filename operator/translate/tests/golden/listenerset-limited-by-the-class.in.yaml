# The class limits the protocols and ports of ListenerSets, and not those of the Gateway. A Gateway cannot lift the limits.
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
spec: {listenerSets: {protocols: [HTTP, HTTPS], ports: [80, 443, 8080]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: web, namespace: infra}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: All}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: ssh, port: 22, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {generation: 1, name: team, namespace: shop}
spec:
  parentRef: {name: web, namespace: infra}
  listeners:
  - {name: allowed, port: 8080, protocol: HTTP}
  - {name: udp, port: 443, protocol: UDP}
  - {name: high, port: 9090, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: open, namespace: shop}
spec: {listenerSets: {protocols: [UDP]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: open, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: open}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
