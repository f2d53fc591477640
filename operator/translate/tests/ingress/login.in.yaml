# A login with oauth2-proxy, whose own paths on the same host stay open. The backend speaks TLS.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: dashboard
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/auth-url: https://$host/oauth2/auth
    nginx.ingress.kubernetes.io/auth-signin: https://$host/oauth2/start?rd=$escaped_request_uri
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/force-ssl-redirect: "true"
spec:
  ingressClassName: nginx
  tls: [{hosts: [dashboard.example], secretName: dashboard}]
  rules: [{host: dashboard.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: dashboard, port: {number: 443}}}}]}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: login, namespace: auth}
spec:
  ingressClassName: nginx
  rules: [{host: dashboard.example, http: {paths: [{path: /oauth2, pathType: Prefix, backend: {service: {name: oauth2-proxy, port: {number: 4180}}}}]}}]
