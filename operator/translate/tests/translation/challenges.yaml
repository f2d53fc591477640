# Namespace `b` has `*.example` and all hosts that nobody names, and namespace `a` has hosts below them.
#
# GET blog.example/posts -> a/web
# GET blog.example/other -> b/web
# GET blog.example/.well-known/acme-challenge/token -> 500
# GET blog.example/.well-known/acme-challenge/solved -> a/web
# GET blog.test/.well-known/acme-challenge/token -> 500
# GET only-tls.example/.well-known/acme-challenge/token -> 500
# GET whole.example/.well-known/acme-challenge/token -> a/web
# GET secure.example/.well-known/acme-challenge/token -> redirect
# GET x.team.example/.well-known/acme-challenge/token -> 500
# GET own.apps.example/.well-known/acme-challenge/token -> a/web
# GET free.example/.well-known/acme-challenge/token -> b/web
given: {hosts: [owners]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: default}]}, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: blog, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["blog.example"]
  rules: [{matches: [{path: {value: /posts}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: solver, namespace: a, creationTimestamp: "2025-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["blog.example"]
  rules: [{matches: [{path: {type: Exact, value: /.well-known/acme-challenge/solved}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: test, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["blog.test"]
  rules: [{matches: [{path: {value: /posts}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: only-tls, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra, sectionName: https}]
  hostnames: ["only-tls.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: whole, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["whole.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: redirect, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra, sectionName: http}]
  hostnames: ["secure.example"]
  rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: secure, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra, sectionName: https}]
  hostnames: ["secure.example"]
  rules: [{matches: [{path: {value: /api}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: team, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["*.team.example"]
  rules: [{matches: [{path: {value: /api}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: own, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["own.apps.example"]
  rules: [{matches: [{path: {value: /api}}], backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: apps, namespace: a, creationTimestamp: "2020-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["*.apps.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: wildcard, namespace: b, creationTimestamp: "2021-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["*.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: all-hosts, namespace: b, creationTimestamp: "2021-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: a}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: b}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Secret
metadata: {name: default, namespace: infra}
stringData: {tls.crt: "@certificate default.example", tls.key: "@key default.example"}
