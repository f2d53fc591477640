# A proxy that ends TLS. It believes the `X-Forwarded-For` of the test, which can so play clients from any address.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: edge}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: behind-proxy}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: behind-proxy, namespace: edge}
spec: {dataPlane: {trustedProxies: [127.0.0.1/32], clientAddress: {from: TrustedProxies}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: http, namespace: edge}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - {backendRefs: [{name: cafe, port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: https, namespace: edge}
spec:
  parentRefs: [{name: web, sectionName: https}]
  rules:
  - {backendRefs: [{name: cafe, port: 8080}]}
---
{apiVersion: v1, kind: Service, metadata: {name: cafe, namespace: edge}, spec: {ports: [{name: a, port: 80}, {name: b, port: 8080}]}}
