# A limit on request bodies, beside a setting that protects nothing.
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: small, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  enforce: [requestBody]
  requestBody: {max: 10Mi}
  timeouts: {request: 30s}
