# TLS from a BackendPolicy.
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: pinned, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: web}]
  loadBalancing: {algorithm: RoundRobin}
  tls:
    verify: Pinned
    fingerprints: [abababababababababababababababababababababababababababababababab]
    hostname: app.test
    groups: [X25519]
