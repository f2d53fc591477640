# The UDP ports of HTTP/3 in Services, NetworkPolicies and DaemonSets.
given: {image: "example.com/postern:1", metricsFrom: []}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: nodes}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: nodes, namespace: edge}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: nodes, namespace: edge}
spec:
  dataPlane: {http3: {}}
  daemonSet: {ports: [443, 444, 445, 446]}
  service:
    type: NodePort
    nodePorts:
    - {port: 443, nodePort: 30443}
    - {port: 444, nodePort: 30444}
    - {port: 444, protocol: UDP, nodePort: 31444}
    - {port: 445, nodePort: 30445}
    - {port: 446, nodePort: 31444}
  patches: {service: {spec: {ports: [{port: 443, name: https}]}}}
---
# HTTP/3 has the node port of HTTPS unless it has its own or that is taken, and a UDP listener does not.
# The patch renames only the TCP port.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: edge, generation: 1}
spec:
  gatewayClassName: nodes
  listeners:
  - {name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: b, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: c, port: 445, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: d, port: 446, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: udp, port: 445, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: shared}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: shared, namespace: edge}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: shared, namespace: edge}
spec:
  dataPlane: {http3: {}}
  existingService: {namespace: edge, name: old, gateway: behind, selector: {app: old}}
---
# The existing Service lacks UDP for port 443, has it under another number for 8443, and for 8444, which offers no HTTP/3.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: behind, namespace: edge, generation: 1}
spec:
  gatewayClassName: shared
  listeners:
  - {name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: b, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: c, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}
  - {name: d, port: 8444, protocol: HTTPS, tls: {certificateRefs: [{name: tls}], options: {postern.dev/alpn: http/1.1}}}
---
apiVersion: v1
kind: Service
metadata: {name: old, namespace: edge}
spec:
  selector: {app: old}
  ports:
  - {name: a, port: 443, targetPort: https}
  - {name: b, port: 444}
  - {name: c, port: 444, protocol: UDP}
  - {name: d, port: 445, targetPort: 8443}
  - {name: e, port: 445, targetPort: 8443, protocol: UDP}
  - {name: f, port: 443, targetPort: 8444, protocol: UDP}
---
apiVersion: v1
kind: Secret
metadata: {name: tls, namespace: edge}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.example", tls.key: "@key a.example"}
