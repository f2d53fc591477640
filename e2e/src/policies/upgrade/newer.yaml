# Created between the upgrade and the rollback. The older release has to keep applying what protects.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: cached }
spec:
  parentRefs: [{ name: web }]
  hostnames: [cached.test]
  rules: [{ backendRefs: [{ name: loaded, port: 80 }] }]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: { name: cached }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: cached }]
  cache: { generation: 1, ignoreCookies: [_ga], maxTTL: 1m }
  requestBody: { max: 1Ki }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: encrypted }
spec:
  parentRefs: [{ name: web }]
  hostnames: [encrypted.test]
  rules: [{ backendRefs: [{ name: cleartext, port: 80 }] }]
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: { name: encrypted }
spec:
  targetRefs: [{ group: "", kind: Service, name: cleartext }]
  tls: { verify: None }
