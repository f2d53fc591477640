# The fields of Postern's own kinds that are new in 0.3.0, a guard with its Secret, and an Ingress without a default certificate.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: missing}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [shop.example.com]
  rules:
  - name: orders
    matches: [{path: {value: /orders}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: welcome}}]
  - {name: pages, matches: [{path: {value: /pages}}], backendRefs: [{name: app, port: 80}]}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: welcome, namespace: shop}
spec: {type: DirectResponse, directResponse: {statusCode: 200}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: orders, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: orders}]
  authentication: {anyOf: [{apiKey: {secretRefs: [{name: clients}]}}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: pages, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: pages}]
  cache: {defaultTTL: 1m, generation: 7, ignoreCookies: [_ga*, theme], maxTTL: 1h}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: blog, namespace: shop}
spec:
  ingressClassName: nginx
  rules:
  - host: blog.example.com
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}
---
apiVersion: v1
kind: Secret
metadata: {name: clients, namespace: shop}
stringData: {ada: sample-key-that-protects-nothing}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
