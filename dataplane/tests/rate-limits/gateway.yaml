# Daily quotas that a rate limit service counts, with one rule for each failure mode.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: test}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: test}
spec:
  parentRefs: [{name: web}]
  rules:
  - name: deny
    matches: [{path: {value: /deny}}]
    backendRefs: [{name: web, port: 80}]
  - name: allow
    matches: [{path: {value: /allow}}]
    backendRefs: [{name: web, port: 80}]
  - name: local
    matches: [{path: {value: /local}}]
    backendRefs: [{name: web, port: 80}]
  - name: odd
    matches: [{path: {value: /odd}}]
    backendRefs: [{name: web, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: test}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: ratelimit, namespace: test}
spec: {ports: [{port: 8081}]}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: deny, namespace: test}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web, sectionName: deny}]
  service: {backendRef: {name: ratelimit, port: 8081}, domain: test, timeout: 2s, onFailure: Deny}
  limits:
  - {name: daily, key: [http.request.header.x-key], requests: 500, per: 24h}
  - {name: parallel, concurrent: 100}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: allow, namespace: test}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web, sectionName: allow}]
  service: {backendRef: {name: ratelimit, port: 8081}, domain: test, timeout: 2s, onFailure: Allow}
  limits:
  - {name: daily, key: [http.request.header.x-key], requests: 2, per: 24h}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: local, namespace: test}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web, sectionName: local}]
  service: {backendRef: {name: ratelimit, port: 8081}, domain: test, timeout: 2s, onFailure: Local}
  limits:
  - {name: daily, key: [http.request.header.x-key], requests: 2, per: 24h}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: odd, namespace: test}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web, sectionName: odd}]
  service: {backendRef: {name: ratelimit, port: 8081}, domain: test, timeout: 2s, onFailure: Deny}
  limits:
  # The protocol has no unit for this period, so the numbers are those in the service's configuration.
  - {name: configured, requests: 1000, per: 48h}
