# Routing by model, beside a setting that protects nothing.
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: models, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  modelRouting: {paths: [/v1, /v2]}
  timeouts: {request: 30s}
