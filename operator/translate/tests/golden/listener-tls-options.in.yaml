# Options of Postern set ALPN and STARTTLS for each listener by itself. A value that cannot be honored refuses the listener.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: data, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - name: alpn
    port: 443
    protocol: TLS
    hostname: alpn.example
    tls: {certificateRefs: [{name: end}], options: {postern.dev/alpn: "h2, http/1.1"}}
  - name: http1-only
    port: 443
    protocol: HTTPS
    hostname: web.example
    tls: {certificateRefs: [{name: end}], options: {postern.dev/alpn: http/1.1}}
  - name: postgres-passed
    port: 443
    protocol: TLS
    hostname: passed.example
    tls: {mode: Passthrough, options: {postern.dev/starttls: postgresql, postern.dev/alpn: postgresql}}
  - name: empty-name
    port: 444
    protocol: TLS
    tls: {certificateRefs: [{name: end}], options: {postern.dev/alpn: "h2,"}}
  - name: not-http
    port: 445
    protocol: HTTPS
    tls: {certificateRefs: [{name: end}], options: {postern.dev/alpn: mqtt}}
  - name: starttls-of-https
    port: 446
    protocol: HTTPS
    tls: {certificateRefs: [{name: end}], options: {postern.dev/starttls: postgresql}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: more, namespace: shop}
spec:
  parentRef: {name: data}
  listeners:
  - name: postgres-ended
    port: 443
    protocol: TLS
    hostname: ended.example
    tls: {certificateRefs: [{name: end}], options: {postern.dev/starttls: postgresql, postern.dev/start-tls: x}}
  - name: smtp
    port: 25
    protocol: TLS
    tls: {mode: Passthrough, options: {postern.dev/starttls: smtp}}
---
apiVersion: v1
kind: Secret
metadata: {name: end, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate end.example", tls.key: "@key end.example"}
