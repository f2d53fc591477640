# shop/shop: nginx.ingress.kubernetes.io/app-root: changed: the redirect now keeps the query string of the request
# shop/shop: nginx.ingress.kubernetes.io/server-alias: changed: ~^shop-[0-9]+\.example$ is not served: use plain hostnames, not regular expressions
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
  - hostname: shop.example
    name: https.shop.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: shop
  - hostname: www.shop.example
    name: http.www.shop.example
    port: 80
    protocol: HTTP
  - hostname: www.shop.example
    name: https.www.shop.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: shop
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: https.shop.example
  rules:
  - filters:
    - requestRedirect:
        path:
          replaceFullPath: /welcome
          type: ReplaceFullPath
        statusCode: 302
      type: RequestRedirect
    matches:
    - path:
        type: Exact
        value: /
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop.shop.example-http
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: http.shop.example
  rules:
  - filters:
    - requestRedirect:
        scheme: https
        statusCode: 308
      type: RequestRedirect
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop.www.shop.example
  namespace: shop
spec:
  hostnames:
  - www.shop.example
  parentRefs:
  - name: nginx
    sectionName: https.www.shop.example
  rules:
  - filters:
    - requestRedirect:
        path:
          replaceFullPath: /welcome
          type: ReplaceFullPath
        statusCode: 302
      type: RequestRedirect
    matches:
    - path:
        type: Exact
        value: /
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop.www.shop.example-http
  namespace: shop
spec:
  hostnames:
  - www.shop.example
  parentRefs:
  - name: nginx
    sectionName: http.www.shop.example
  rules:
  - filters:
    - requestRedirect:
        scheme: https
        statusCode: 308
      type: RequestRedirect
