# Two namespaces on one Gateway, with the annotations of cert-manager, external-dns and other programs.
# options: {"gateway": "edge/public"}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  namespace: shop
  annotations:
    cert-manager.io/cluster-issuer: acme
    external-dns.alpha.kubernetes.io/ttl: "60"
    example.com/team: shop
    meta.helm.sh/release-name: web
    nginx.ingress.kubernetes.io/from-to-www-redirect: "true"
spec:
  tls: [{hosts: [web.example], secretName: web}]
  rules:
  - host: web.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: blog
  namespace: blog
spec:
  rules:
  - host: blog.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: blog, port: {number: 80}}}}]}
