# Annotations that refine another one.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: slash
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/preserve-trailing-slash: "true"
spec:
  tls: [{hosts: [slash.example], secretName: web}]
  rules:
  - host: slash.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: moved
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/permanent-redirect: "https://new.example/"
    nginx.ingress.kubernetes.io/permanent-redirect-code: "308"
spec:
  rules:
  - host: moved.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: main
  namespace: shop
spec:
  rules:
  - host: canary.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: canary
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/canary: "true"
    nginx.ingress.kubernetes.io/canary-by-header: "X-Try"
    nginx.ingress.kubernetes.io/canary-by-header-value: "new"
    nginx.ingress.kubernetes.io/canary-weight: "5"
    nginx.ingress.kubernetes.io/canary-weight-total: "1000"
spec:
  rules:
  - host: canary.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: new, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cors
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/enable-cors: "true"
    nginx.ingress.kubernetes.io/cors-allow-headers: "X-In"
    nginx.ingress.kubernetes.io/cors-expose-headers: "X-Out"
    nginx.ingress.kubernetes.io/cors-allow-credentials: "false"
spec:
  rules:
  - host: cors.example
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
