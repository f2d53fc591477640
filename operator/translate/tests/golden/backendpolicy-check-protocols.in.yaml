# A check speaks the `appProtocol` of the port that gets the traffic, whichever routes use it. A check of another port speaks HTTP/1.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: h2c, port: 80}
    - {name: mixed, port: 80}
    - {name: same-port, port: 80}
    - {name: other-port, port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: rpc, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: grpc, port: 80}
    - {name: mixed, port: 80}
---
apiVersion: v1
kind: Service
metadata: {name: h2c, namespace: shop}
spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}
---
apiVersion: v1
kind: Service
metadata: {name: grpc, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: mixed, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: same-port, namespace: shop}
spec: {ports: [{port: 80, targetPort: 9090, appProtocol: kubernetes.io/h2c}]}
---
apiVersion: v1
kind: Service
metadata: {name: other-port, namespace: shop}
spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: traffic-port, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: h2c}
  - {group: "", kind: Service, name: grpc}
  - {group: "", kind: Service, name: mixed}
  health: {active: {http: {}}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: own-port, namespace: shop}
spec:
  targetRefs:
  - {group: "", kind: Service, name: same-port}
  - {group: "", kind: Service, name: other-port}
  health: {active: {http: {}, port: 9090}}
