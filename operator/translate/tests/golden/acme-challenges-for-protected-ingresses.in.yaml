# Annotations that make an Ingress answer 500 do not swallow the challenges of its hosts, and ranges that admit everybody protect nothing.
#
# GET login.example/ -> 500
# GET login.example/.well-known/acme-challenge/in-place -> a/cm-acme-http-solver
# GET login.example/.well-known/acme-challenge/beside -> a/cm-acme-http-solver
# GET login.example/.well-known/acme-challenge/unknown -> 500
# GET clients.example/open -> 500
# GET clients.example/.well-known/acme-challenge/in-refused -> a/cm-acme-http-solver
# GET clients.example/.well-known/acme-challenge/clients -> a/cm-acme-http-solver
# GET allowlist.example/ -> a/web
# GET whitelist.example/ -> a/web
# GET ipv4.example/ -> 500
# GET denylist.example/ -> 500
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
# cert-manager has added the first path, as it does with `edit-in-place`.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: login
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/auth-url: "https://auth.example"}
spec:
  ingressClassName: postern
  rules:
  - host: "login.example"
    http:
      paths:
      - {path: /.well-known/acme-challenge/in-place, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-beside
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: login.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/beside, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: clients
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/auth-tls-secret: ca}
spec:
  ingressClassName: postern
  rules:
  - host: "clients.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: refused
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
spec:
  ingressClassName: postern
  rules:
  - host: "clients.example"
    http:
      paths:
      - {path: /.well-known/acme-challenge/in-refused, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
      - {path: /open, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cm-acme-http-solver-clients
  namespace: a
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: clients.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/clients, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: allowlist
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/allowlist-source-range: "::/0, 10.0.0.0/8, 0.0.0.0/0"}
spec:
  ingressClassName: postern
  rules:
  - host: "allowlist.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: whitelist
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: "whitelist.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ipv4
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 0.0.0.0/0}
spec:
  ingressClassName: postern
  rules:
  - host: "ipv4.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: denylist
  namespace: a
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/denylist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: postern
  rules:
  - host: "denylist.example"
    http:
      paths:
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
