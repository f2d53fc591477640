apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: bench, namespace: bench }
spec:
  gatewayClassName: postern
  listeners:
  - { name: plain, port: 80, protocol: TCP }
  - { name: datagrams, port: 80, protocol: UDP }
  - { name: tls, port: 443, protocol: TLS, tls: { mode: Passthrough } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: plain, namespace: bench }
spec:
  parentRefs: [{ name: bench, sectionName: plain }]
  rules: [{ backendRefs: [{ name: web, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: tls, namespace: bench }
spec:
  parentRefs: [{ name: bench, sectionName: tls }]
  hostnames: [localhost]
  rules: [{ backendRefs: [{ name: secure, port: 443 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: { name: datagrams, namespace: bench }
spec:
  parentRefs: [{ name: bench, sectionName: datagrams }]
  rules: [{ backendRefs: [{ name: datagrams, port: 53 }] }]
---
apiVersion: v1
kind: Service
metadata: { name: datagrams, namespace: bench }
spec: { ports: [{ port: 53, protocol: UDP }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: datagrams, namespace: bench, labels: { kubernetes.io/service-name: datagrams } }
addressType: IPv4
ports: [{ port: $backend, protocol: UDP }]
endpoints: [{ addresses: [127.0.0.1] }]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: bench }
spec: { ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: secure, namespace: bench }
spec: { ports: [{ port: 443 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: secure, namespace: bench, labels: { kubernetes.io/service-name: secure } }
addressType: IPv4
ports: [{ port: $backend }]
endpoints: [{ addresses: [127.0.0.3] }]
