# The objects of cert-manager's HTTP-01 solvers, for listeners whose certificates do not exist yet, where hosts have owners.
#
# GET shop.example/ -> redirect
# GET shop.example/.well-known/acme-challenge/listener -> infra/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/owner -> a/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/ingress -> a/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/other -> redirect
# GET shop.example/.well-known/acme-challenge/escaped -> redirect
# GET blog.example/posts -> a/web
# GET blog.example/.well-known/acme-challenge/fallback -> certs/cm-acme-http-solver
# GET blog.example/.well-known/acme-challenge/all-hosts -> 404
# GET blog.example/.well-known/acme-challenge/wildcard -> 404
# GET wiki.example/.well-known/acme-challenge/set -> certs/cm-acme-http-solver
# GET wiki.example/ -> a/web
# GET new.example/.well-known/acme-challenge/no-owner -> b/cm-acme-http-solver
given: {hosts: [ingresses, owners]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: All}}
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  - {name: shop, port: 443, protocol: HTTPS, hostname: shop.example, tls: {certificateRefs: [{name: not-issued-yet}]}}
  # It gets no requests for shop.example, so a solver that is left with only this listener is not accepted.
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: default}]}, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra, scope: Namespace}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: a, creationTimestamp: "2022-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-listener
  namespace: infra
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/listener}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: infra, port: 8089, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-owner
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/owner}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: a, port: 8089, weight: 1}]
---
# It must not get a listener for the host, which would take all requests from the route.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-ingress
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/ingress, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-other
  namespace: b
  creationTimestamp: "2020-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/other}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: b, port: 8089, weight: 1}]
---
# A listener on a port that ACME servers and browsers do not use gives no right to the host.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: side, namespace: b}
spec:
  parentRef: {name: web, namespace: infra}
  listeners:
  - {name: shop, port: 8443, protocol: HTTPS, hostname: shop.example, tls: {certificateRefs: [{name: not-issued-yet}]}}
---
# This is no token, so the route claims the host like any other.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: escaped, namespace: b, creationTimestamp: "2025-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules: [{matches: [{path: {type: Exact, value: /.well-known/acme-challenge/%65scaped}}], backendRefs: [{name: cm-acme-http-solver, port: 8089}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: blog, namespace: certs}
spec:
  parentRef: {name: web, namespace: infra}
  listeners:
  - {name: blog, port: 443, protocol: HTTPS, hostname: blog.example, tls: {certificateRefs: [{name: not-issued-yet}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: blog, namespace: a, creationTimestamp: "2022-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["blog.example"]
  rules: [{matches: [{path: {value: /posts}}], backendRefs: [{name: web, port: 80}]}]
---
# With `http01-parentreffallback`, the solver of a ListenerSet attaches to the Gateway.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-fallback
  namespace: certs
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["blog.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/fallback}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: certs, port: 8089, weight: 1}]
---
# These would answer for all hosts whose routes leave the path.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-all-hosts
  namespace: b
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/all-hosts}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: b, port: 8089, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-wildcard
  namespace: b
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["*.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/wildcard}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: b, port: 8089, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: wiki, namespace: certs}
spec:
  parentRef: {name: web, namespace: infra}
  listeners:
  - {name: http, port: 80, protocol: HTTP, hostname: wiki.example, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: wiki, namespace: a, creationTimestamp: "2022-01-01T00:00:00Z"}
spec:
  parentRefs: [{kind: ListenerSet, name: wiki, namespace: certs}]
  hostnames: ["wiki.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-set
  namespace: certs
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{kind: ListenerSet, name: wiki, namespace: certs}]
  hostnames: ["wiki.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/set}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: certs, port: 8089, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-no-owner
  namespace: b
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["new.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/no-owner}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: b, port: 8089, weight: 1}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: a}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: cm-acme-http-solver, namespace: a}
spec: {ports: [{port: 8089}]}
---
apiVersion: v1
kind: Service
metadata: {name: cm-acme-http-solver, namespace: b}
spec: {ports: [{port: 8089}]}
---
apiVersion: v1
kind: Service
metadata: {name: cm-acme-http-solver, namespace: infra}
spec: {ports: [{port: 8089}]}
---
apiVersion: v1
kind: Service
metadata: {name: cm-acme-http-solver, namespace: certs}
spec: {ports: [{port: 8089}]}
---
apiVersion: v1
kind: Secret
metadata: {name: default, namespace: infra}
stringData: {tls.crt: "@certificate default.example", tls.key: "@key default.example"}
