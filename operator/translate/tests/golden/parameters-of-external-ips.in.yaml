# External IPs can capture the traffic of others, so only Gateways beside the parameters of their class get them.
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
spec: {service: {type: ClusterIP, externalIPs: [203.0.113.7]}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: own, namespace: infra}
spec: {service: {externalIPs: ["2001:DB8::0:8"]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: own, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: own}}
  addresses: [{value: "2001:db8::8"}]
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: private, namespace: infra}
spec:
  gatewayClassName: postern
  addresses: [{routability: Cluster}]
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: inherits, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: captures, namespace: shop}
spec: {service: {externalIPs: [198.51.100.53]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: captures, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: captures}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: malformed, namespace: infra}
spec: {service: {externalIPs: [203.0.113]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: malformed, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: malformed}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
