# A Gateway with open routes, and what the other samples refer to.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners: [{name: main, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: open, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.test]
  rules: [{name: all, backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: fallback, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec:
  ports: [{name: web, port: 80}]
---
apiVersion: v1
kind: Secret
metadata: {name: values, namespace: shop}
stringData:
  auth: "ada:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="
  jwks: '{"keys":[{"kty":"oct","k":"YS1rZXktZm9yLXRlc3RzLXdpdGgtMzItYnl0ZXMtb3ItbW9yZQ"}]}'
  ca.crt: "@certificate"
  tls.crt: "@certificate"
  tls.key: "@key"
---
apiVersion: v1
kind: Secret
metadata: {name: keys, namespace: shop}
stringData:
  current: a-key-for-tests-with-32-bytes-or-more
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: shop}
data:
  ca.crt: "@certificate"
