# A service as the alternative to a password.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: either, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  authentication: {anyOf: [{basic: {secretRef: {name: values, key: auth}}}]}
  external: {backendRef: {name: app, port: 80}, forwardAuth: {path: /check}, alternative: true,
    cache: {ttl: 10s, ignore: [Query]}}
