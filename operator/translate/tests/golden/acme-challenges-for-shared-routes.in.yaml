# Routes share their hosts by default, and so their challenges. An Ingress gets those of its own namespace's routes only.
#
# GET shop.example/ -> a/web
# GET shop.example/.well-known/acme-challenge/listener -> infra/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/any-route -> certs/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/sharer -> b/cm-acme-http-solver
# GET shop.example/.well-known/acme-challenge/other -> a/web
# GET shop.example/.well-known/acme-challenge/moved -> a/cm-acme-http-solver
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
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: a, creationTimestamp: "2022-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: b, creationTimestamp: "2023-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules: [{backendRefs: [{name: web, port: 80}]}]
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
  name: cm-acme-http-solver-any-route
  namespace: certs
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: infra}]
  hostnames: ["shop.example"]
  rules:
  - matches: [{path: {type: Exact, value: /.well-known/acme-challenge/any-route}}]
    backendRefs: [{group: "", kind: Service, name: cm-acme-http-solver, namespace: certs, port: 8089, weight: 1}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-sharer
  namespace: b
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/sharer, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-other
  namespace: certs
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/other, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
# The route has the host, and cert-manager still renews the certificate of the Ingress that waits for it.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: moved
  namespace: a
  creationTimestamp: "2024-01-01T00:00:00Z"
spec:
  ingressClassName: postern
  rules:
  - host: "shop.example"
    http:
      paths:
      - {path: /.well-known/acme-challenge/moved, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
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
metadata: {name: web, namespace: b}
spec: {ports: [{port: 80}]}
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
