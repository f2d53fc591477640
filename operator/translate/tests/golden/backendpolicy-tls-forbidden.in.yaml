# A Gateway can forbid unverified TLS, but cannot allow what its class forbids. Pinned certificates stay allowed.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: strict}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: forbid, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: forbid, namespace: shop}
spec:
  backends: {unverifiedTLS: Forbid}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: allow, namespace: shop}
spec:
  backends: {unverifiedTLS: Allow}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: lenient, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: relaxing, namespace: shop}
spec:
  gatewayClassName: strict
  listeners: [{name: http, port: 80, protocol: HTTP}]
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: allow}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: tightening, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: forbid}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: lenient}, {name: relaxing}, {name: tightening}]
  rules:
  - backendRefs:
    - {name: pinned, port: 443}
    - {name: unverified, port: 443}
---
apiVersion: v1
kind: Service
metadata: {name: pinned, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: v1
kind: Service
metadata: {name: unverified, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: unverified-1, namespace: shop, labels: {kubernetes.io/service-name: unverified}}
addressType: IPv4
ports: [{name: https, port: 8443}]
endpoints: [{addresses: [10.0.0.1]}]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: pinned, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: pinned}]
  tls: {verify: Pinned, fingerprints: ["AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB"]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: unverified, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: unverified}]
  tls: {verify: None}
