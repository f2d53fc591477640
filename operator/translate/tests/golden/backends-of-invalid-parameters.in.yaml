# A Gateway that keeps serving with invalid parameters also keeps sending to cluster IPs, unless its class has locked that.
given: {image: example.com/postern:1}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: class, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: class, namespace: infra}
spec: {locked: [replicas, backends.zones]}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: mistake, namespace: infra}
spec: {replicas: 3, backends: {sendTo: ClusterIP}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: locked, namespace: infra}
spec: {backends: {sendTo: ClusterIP, zones: Ignore}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: mistake}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: locked, namespace: infra}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: locked}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}, {name: locked}]
  rules:
  - backendRefs:
    - {name: app, port: 80}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: infra}
spec: {clusterIP: 10.96.0.1, ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app-1, namespace: infra, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1]}
