# shop/app: host shop.example: changed: it is no longer served over HTTPS, because it relied on the default certificate of ingress-nginx: pass that with --default-certificate, or add a secretName for the host in spec.tls
# shop/app: nginx.ingress.kubernetes.io/rewrite-target: kept
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - hostname: shop.example
    name: http.shop.example
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: app.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: http.shop.example
  rules:
  - backendRefs:
    - name: app
      port: 80
    matches:
    - path:
        type: RegularExpression
        value: (?i)/app(?:[^/]|$).*
  - backendRefs:
    - name: app
      port: 80
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          replaceFullPath: /app
          type: ReplaceFullPath
    matches:
    - path:
        type: RegularExpression
        value: (?i)/app/.*
