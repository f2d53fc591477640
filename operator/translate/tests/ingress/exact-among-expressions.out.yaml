# shop/codes: nginx.ingress.kubernetes.io/use-regex: kept
# shop/web: host shop.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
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
  name: codes.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: http.shop.example
  rules:
  - backendRefs:
    - name: codes
      port: 80
    matches:
    - path:
        type: RegularExpression
        value: (?i)/code/[0-9]+.*
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: http.shop.example
  rules:
  - backendRefs:
    - name: start
      port: 80
    matches:
    - path:
        type: Exact
        value: /shop
  - backendRefs:
    - name: items
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /shop
