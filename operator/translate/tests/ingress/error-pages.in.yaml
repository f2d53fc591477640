# A Service without pods leads to the `default-backend` of its Ingress, also if the ConfigMap has a page for 503.
# options: {"config-map": "edge/controller", "default-backend": "edge/pages"}
apiVersion: v1
kind: ConfigMap
metadata: {name: controller, namespace: edge}
data: {custom-http-errors: "404,503"}
---
apiVersion: v1
kind: Service
metadata: {name: pages, namespace: edge}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: sorry, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/default-backend: sorry
spec:
  rules:
  - host: web.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
