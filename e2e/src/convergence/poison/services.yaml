# Services without ports, without TCP, of type ExternalName, and one with the name of a generated Service.
# expect: HTTPRoute/to-no-ports ResolvedRefs=False/BackendNotFound
# expect: HTTPRoute/to-udp ResolvedRefs=False/BackendNotFound
# expect: HTTPRoute/to-a-name ResolvedRefs=False/InvalidKind
# expect: HTTPRoute/to-a-protocol ResolvedRefs=False/UnsupportedProtocol
# expect: Gateway/taken Programmed=False/Invalid
apiVersion: v1
kind: Service
metadata: { name: no-ports }
spec: { clusterIP: None }
---
apiVersion: v1
kind: Service
metadata: { name: udp }
spec: { ports: [{ name: a, port: 80, protocol: UDP }, { name: b, port: 80, protocol: SCTP }] }
---
apiVersion: v1
kind: Service
metadata: { name: name }
spec: { type: ExternalName, externalName: external.invalid, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: protocol }
spec: { ports: [{ port: 80, appProtocol: example.com/anything }] }
---
apiVersion: v1
kind: Service
metadata: { name: taken-postern }
spec: { ports: [{ port: 5432 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-no-ports }
spec:
  parentRefs: [{ name: web }]
  rules: [{ matches: [{ path: { value: /services/no-ports } }], backendRefs: [{ name: no-ports, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-udp }
spec:
  parentRefs: [{ name: web }]
  rules: [{ matches: [{ path: { value: /services/udp } }], backendRefs: [{ name: udp, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-a-name }
spec:
  parentRefs: [{ name: web }]
  rules: [{ matches: [{ path: { value: /services/name } }], backendRefs: [{ name: name, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-a-protocol }
spec:
  parentRefs: [{ name: web }]
  rules: [{ matches: [{ path: { value: /services/protocol } }], backendRefs: [{ name: protocol, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: taken }
spec:
  gatewayClassName: postern
  listeners: [{ name: http, port: 80, protocol: HTTP }]
