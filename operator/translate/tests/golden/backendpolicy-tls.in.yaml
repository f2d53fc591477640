# Pinned and unverified TLS, with the client certificate of the Gateway. A BackendTLSPolicy and the `tls` of an XBackend win.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
  tls: {backend: {clientCertificateRef: {name: own}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: nas, port: 443}
    - {name: nas, port: 8443}
    - {name: both, port: 443}
    - {name: both, port: 8443}
    - {name: verified, port: 443}
    - {group: gateway.networking.x-k8s.io, kind: XBackend, name: plain}
    - {group: gateway.networking.x-k8s.io, kind: XBackend, name: secure}
---
apiVersion: v1
kind: Service
metadata: {name: nas, namespace: shop}
spec:
  ports: [{name: https, port: 443}, {name: admin, port: 8443, appProtocol: kubernetes.io/wss}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: nas-1, namespace: shop, labels: {kubernetes.io/service-name: nas}}
addressType: IPv4
ports: [{name: https, port: 8443}]
endpoints: [{addresses: [10.0.0.1]}]
---
apiVersion: v1
kind: Service
metadata: {name: both, namespace: shop}
spec:
  ports: [{name: https, port: 443}, {name: admin, port: 8443}]
---
apiVersion: v1
kind: Service
metadata: {name: verified, namespace: shop}
spec:
  ports: [{name: https, port: 443}]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: plain, namespace: shop}
spec:
  type: ExternalHostname
  externalHostname: {hostname: plain.example}
  port: {number: 443}
  tls: {mode: None}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: secure, namespace: shop}
spec:
  type: ExternalHostname
  externalHostname: {hostname: secure.example}
  port: {number: 443}
  tls: {mode: ServerOnly, validation: {hostname: verified.example, wellKnownCACertificates: System}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: pinned, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: nas}, {group: gateway.networking.x-k8s.io, kind: XBackend, name: plain}]
  tls: {verify: Pinned, fingerprints: ["AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB"]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: unverified, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: nas, sectionName: admin}]
  tls: {verify: None, hostname: nas.example}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: in-part, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: both}]
  tls: {verify: Pinned, fingerprints: ["AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB:AB"]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: overridden, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: verified}, {group: gateway.networking.x-k8s.io, kind: XBackend, name: secure}]
  tls: {verify: None}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: verified, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: both, sectionName: https}, {group: "", kind: Service, name: verified}]
  validation: {hostname: verified.example, wellKnownCACertificates: System}
---
apiVersion: v1
kind: Secret
metadata: {name: own, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate own.example", tls.key: "@key own.example"}
