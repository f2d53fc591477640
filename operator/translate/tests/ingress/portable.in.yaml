# Standard matches and filters, with what they change.
# options: {"portable": true}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /$2
    nginx.ingress.kubernetes.io/enable-cors: "true"
    nginx.ingress.kubernetes.io/cors-allow-origin: https://*.shop.example
spec:
  tls: [{hosts: [api.example], secretName: api}]
  rules:
  - host: api.example
    http: {paths: [{path: /v1(/|$)(.*), pathType: ImplementationSpecific, backend: {service: {name: api, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: old
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/permanent-redirect: https://new.example/start
spec:
  rules:
  - host: old.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: old, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: tenants
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/app-root: /home
spec:
  rules:
  - host: "*.tenants.example"
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: tenants, port: {number: 80}}}}]}
