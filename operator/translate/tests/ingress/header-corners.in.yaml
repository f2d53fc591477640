# Headers that a login, the proxy itself or a trusted proxy also sets, and filters that translation would refuse.
# options: {"defaults": true, "config-map": "edge/controller"}
apiVersion: v1
kind: ConfigMap
metadata: {name: controller, namespace: edge}
data: {use-forwarded-headers: "true", allow-snippet-annotations: "true", annotations-risk-level: Critical}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: password
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: users
    nginx.ingress.kubernetes.io/configuration-snippet: proxy_set_header Authorization $http_authorization;
spec:
  rules:
  - host: password.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hidden
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/server-snippet: 'more_set_headers "X-Frame-Options: DENY";'
    nginx.ingress.kubernetes.io/configuration-snippet: proxy_hide_header X-Frame-Options; proxy_hide_header Set-Cookie;
spec:
  rules:
  - host: hidden.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: cookie
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/proxy-cookie-path: / "/app; Secure"
spec:
  rules:
  - host: cookie.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: dots
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/permanent-redirect: https://new.example/a/../b
spec:
  rules:
  - host: dots.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: capture
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: rewrite ^(/.*)$ https://new.example$1.html permanent;
spec:
  rules:
  - host: capture.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: pages
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/auth-url: http://auth.shop.svc.cluster.local/verify
    nginx.ingress.kubernetes.io/auth-signin: https://login.example/
    nginx.ingress.kubernetes.io/custom-http-errors: "404"
spec:
  rules:
  - host: pages.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
