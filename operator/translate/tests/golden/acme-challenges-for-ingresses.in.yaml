# The objects of cert-manager's HTTP-01 solvers, for hosts of Ingresses whose certificates do not exist yet.
#
# GET shop.example/ -> a/web
# GET shop.example/.well-known/acme-challenge/ingress -> a/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/specific -> a/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/specific/below -> a/web
# GET shop.example/.well-known/acme-challenge/route -> a/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/listener -> infra/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/other-ingress -> a/web
# GET shop.example/.well-known/acme-challenge/other-route -> a/web
# GET one.team.example/.well-known/acme-challenge/below -> a/cm-acme-http-solver
# GET one.team.example/ -> a/web
# GET two.team.example/.well-known/acme-challenge/other-below -> a/web
given: {hosts: [ingresses]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: All}}
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra, scope: Namespace}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
spec:
  ingressClassName: postern
  tls: [{hosts: [shop.example], secretName: not-issued-yet}]
  rules:
  - host: "shop.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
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
# The pathType of cert-manager without its feature ACMEHTTP01IngressPathTypeExact.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-specific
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
      - {path: /.well-known/acme-challenge/specific, pathType: ImplementationSpecific, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-route
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/route}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: a, port: 8089, weight: 1}]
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
# Another tenant gets neither the challenge nor the host, however old its solvers are.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-other-ingress
  namespace: b
  creationTimestamp: "2020-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/other-ingress, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cm-acme-http-solver-other-route
  namespace: b
  creationTimestamp: "2020-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/other-route}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: b, port: 8089, weight: 1}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wildcard
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
spec:
  ingressClassName: postern
  rules:
  - host: "*.team.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-below
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: one.team.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/below, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-other-below
  namespace: b
  creationTimestamp: "2020-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: two.team.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/other-below, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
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
