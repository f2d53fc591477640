apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: bench
  namespace: bench
spec:
  gatewayClassName: postern
  infrastructure: $infrastructure
  listeners:
  - name: plain
    port: 80
    protocol: HTTP
  - name: tls
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: server
      options:
        postern.dev/tls-min-version: "1.3"
        postern.dev/tls-cipher-suites: TLS_AES_128_GCM_SHA256
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: all
  namespace: bench
spec:
  parentRefs:
  - name: bench
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /
    filters:
    - type: RequestHeaderModifier
      requestHeaderModifier:
        set:
        - name: X-Bench
          value: "yes"
    backendRefs:
    - name: web
      port: 80
  - matches: [{path: {value: /bench.Calls}}]
    backendRefs: [{name: web, port: 81}]
  - matches: [{path: {value: /socket}}]
    backendRefs: [{name: web, port: 82}]
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: bench
spec:
  ports:
  - {name: http, port: 80}
  - {name: calls, port: 81}
  - {name: sockets, port: 82}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: server
  namespace: bench
data:
  tls.crt: $certificate
  tls.key: $key
