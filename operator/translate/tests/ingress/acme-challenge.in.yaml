# The solver of cert-manager is served, and is not redirected to HTTPS. Only ranges that admit everybody need no policy.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  namespace: shop
  creationTimestamp: "2022-01-01T00:00:00Z"
spec:
  ingressClassName: nginx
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
  name: cm-acme-http-solver-token
  namespace: shop
  creationTimestamp: "2025-01-01T00:00:00Z"
  labels: {acme.cert-manager.io/http01-solver: "true"}
  annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0"}
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - {path: /.well-known/acme-challenge/token, pathType: Exact, backend: {service: {name: cm-acme-http-solver, port: {number: 8089}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: allowlist
  namespace: shop
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/allowlist-source-range: "::/0, 0.0.0.0/0"}
spec:
  ingressClassName: nginx
  rules:
  - host: "allowlist.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ipv4
  namespace: shop
  creationTimestamp: "2022-01-01T00:00:00Z"
  annotations: {nginx.ingress.kubernetes.io/allowlist-source-range: 0.0.0.0/0}
spec:
  ingressClassName: nginx
  rules:
  - host: "ipv4.example"
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
