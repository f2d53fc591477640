# Headers, addresses, redirects and locations. One directive that is not understood makes a path respond with 500.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      more_set_headers "X-Frame-Options: DENY";
      add_header X-Host $host always;
      proxy_set_header X-Path $request_uri;
      rewrite ^/old/(.*) /new/$1 permanent;
    nginx.ingress.kubernetes.io/server-snippet: |
      location = /robots.txt { default_type text/plain; return 200 "Disallow: /"; }
      location /metrics { deny all; }
spec:
  rules:
  - host: web.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: office
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      deny 192.0.2.1;
      allow 192.0.2.0/24;
      deny all;
spec:
  rules:
  - host: office.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: office, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: lua
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/configuration-snippet: |
      add_header A b;
      access_by_lua_file check.lua;
spec:
  rules:
  - host: lua.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: lua, port: {number: 80}}}}]}
