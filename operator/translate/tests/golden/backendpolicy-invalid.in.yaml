# Each invalid setting is left out, and the status names its field and the fix. The one valid setting holds.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs:
    - {name: cart, port: 80}
---
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-1, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {algorithm: ConsistentHash}
  health: {active: {port: 0}}
  limits: {connections: 0}
  connection: {connectTimeout: 0s}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-2, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {hashOn: [client.address]}
  health: {active: {interval: 100ms}}
  limits: {requests: 0}
  connection: {idleTimeout: "60"}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-3, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {algorithm: ConsistentHash, hashOn: [x-user]}
  health: {active: {http: {path: ready}}}
  connection: {maxRequests: 0}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-4, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {algorithm: ConsistentHash, hashOn: [url.path], slowStart: 1s}
  health: {active: {http: {host: "a\r\nb: c"}}}
  connection: {maxAge: 0s}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-5, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  loadBalancing: {algorithm: ConsistentHash, hashOn: [url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path, url.path]}
  health: {active: {http: {statuses: [2xx]}}}
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-6, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  health: {passive: {count: []}}
  surprise: 1
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: invalid-7, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: cart}]
  health: {passive: {maxEjected: 101%}}
  limits: {requests: 7}
