# shop/api: nginx.ingress.kubernetes.io/rewrite-target: kept
# shop/api: rewrite-target of shop.example/(en|fr)/(.*): not supported: make the backend accept the original path, or write the path as `/PREFIX(/|$)(.*)` and the target as `/OTHER/$2`
# shop/codes: host codes.example: changed: a request such as http://codes.example/code/all matched `/code/[A-Z0-9]{3}` before, and now matches `/code/all`
# shop/codes: host codes.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
# shop/codes: nginx.ingress.kubernetes.io/use-regex: kept
# shop/codes: path of codes.example/(?!admin): not supported: change the regular expression: look-around, including look-ahead and look-behind, is not supported: until then, all paths under `/` return 500
# shop/single-page: host shop.example: changed: ingress-nginx matched its paths as case-insensitive string prefixes; now they are case-sensitive and match whole path segments
# shop/single-page: nginx.ingress.kubernetes.io/rewrite-target: kept
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - hostname: codes.example
    name: http.codes.example
    port: 80
    protocol: HTTP
  - hostname: shop.example
    name: http.shop.example
    port: 80
    protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: codes.codes.example
  namespace: shop
spec:
  hostnames:
  - codes.example
  parentRefs:
  - name: nginx
    sectionName: http.codes.example
  rules:
  - backendRefs:
    - name: codes
      port: 80
    matches:
    - path:
        type: RegularExpression
        value: (?i)/code/[A-Z0-9]{3}.*
  - matches:
    - path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: all
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /code/all
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: api.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: http.shop.example
  rules:
  - backendRefs:
    - name: api
      port: 80
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          replacePrefixMatch: /
          type: ReplacePrefixMatch
    matches:
    - path:
        type: PathPrefix
        value: /api
  - matches:
    - path:
        type: RegularExpression
        value: (?i)/(en|fr)/(.*).*
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: single-page.shop.example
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
    filters:
    - type: URLRewrite
      urlRewrite:
        path:
          replaceFullPath: /
          type: ReplaceFullPath
    matches:
    - path:
        type: PathPrefix
        value: /app
