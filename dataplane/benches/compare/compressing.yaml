apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: compress
  namespace: bench
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: bench}
  compression: {}
