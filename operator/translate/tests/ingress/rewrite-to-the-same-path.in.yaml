# The target is the path itself, but ingress-nginx compares it with `/app/`: all below becomes `/app`, and `/apps` stays.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: app
  namespace: shop
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /app}
spec:
  ingressClassName: nginx
  rules: [{host: shop.example, http: {paths: [{path: /app, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
