# An invalid `tls` leaves its backend no endpoint. It is not replaced by the valid setting of a higher level, nor by cleartext.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: sha1, port: 443}
    - {name: empty, port: 443}
    - {name: unused, port: 443}
    - {group: gateway.networking.x-k8s.io, kind: XBackend, name: wildcard}
---
apiVersion: v1
kind: Service
metadata: {name: sha1, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: sha1-1, namespace: shop, labels: {kubernetes.io/service-name: sha1}}
addressType: IPv4
ports: [{name: https, port: 8443}]
endpoints: [{addresses: [10.0.0.1]}]
---
apiVersion: v1
kind: Service
metadata: {name: empty, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: v1
kind: Service
metadata: {name: unused, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: wildcard, namespace: shop}
spec:
  type: ExternalHostname
  externalHostname: {hostname: wildcard.example}
  port: {number: 443}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: above, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: sha1}]
  tls: {verify: None}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: sha1, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: sha1, sectionName: https}]
  tls: {verify: Pinned, fingerprints: [abababababababababababababababababababab]}
  limits: {requests: 5}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: empty, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: empty}]
  tls: {verify: Pinned}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: unused, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: unused}]
  tls: {verify: None, fingerprints: ["AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB"]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: wildcard, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: wildcard}]
  tls: {verify: None, hostname: "*.example"}
