# A route that is exempt from the cache of its Gateway.
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: personal, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  cache: {maxObject: 0}
  timeouts: {request: 30s}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: cached, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  cache: {defaultTTL: 5m, maxTTL: 1h, ignoreCookies: [_ga*, theme], generation: 2}
