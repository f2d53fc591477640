# Everything that the operator can generate in a namespace: Gateways with and without parameters, a Service for an address of the
# cluster, an autoscaler, disruption budgets, and the Service of an XBackend. The suite adds the backend, the certificate, the
# second class and the Gateway `moved`.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: web }
spec:
  autoscaling: { minReplicas: 1, maxReplicas: 2 }
  disruption: { maxUnavailable: 1 }
  service:
    nodePorts: [{ port: 80, nodePort: 30080 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure:
    parametersRef: { group: postern.dev, kind: PosternParameters, name: web }
  addresses:
    - { type: IPAddress }
    - { type: IPAddress, value: 10.96.0.77, routability: Cluster }
  listeners:
    - { name: http, port: 80, protocol: HTTP }
    - { name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: certificate }] } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: plain }
spec:
  gatewayClassName: postern
  listeners:
    - { name: http, port: 80, protocol: HTTP }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: pods }
spec:
  type: EndpointSelector
  endpointSelector: { matchLabels: { app: echo } }
  port: { number: 3000 }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop }
spec:
  parentRefs: [{ name: web }, { name: plain }, { name: moved }]
  rules:
    - backendRefs: [{ name: echo, port: 80 }]
    - matches: [{ path: { value: /pods } }]
      backendRefs: [{ group: gateway.networking.x-k8s.io, kind: XBackend, name: pods }]
