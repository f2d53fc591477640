# The default status is left out of the configuration.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: as-nginx, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  statusCode: 503
  sharedCounters: true
  limits: [{name: all, requests: 5, per: 1s}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: defaults, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  statusCode: 429
  sharedCounters: false
  limits: [{name: all, concurrent: 5}]
