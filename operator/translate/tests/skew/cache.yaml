# The controls of the cache, and a changed `Host`. cache.json holds what the last release made of this file.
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
  hostnames: [shop.example.com]
  rules:
  - filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: Host, value: pages.example.com}]}}]
    backendRefs: [{name: app, port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: pages, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  cache: {defaultTTL: 1m, generation: 7, ignoreCookies: [_ga*, theme], maxTTL: 1h}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
