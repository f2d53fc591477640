apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}
