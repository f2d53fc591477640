# shop/shop: nginx.ingress.kubernetes.io/app-root: kept
# shop/shop: nginx.ingress.kubernetes.io/server-alias: changed: ~^shop-[0-9]+\.example$ is not served: use plain hostnames, not regular expressions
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
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: shop-app-root
  namespace: shop
spec:
  regexRedirect:
    keepQuery: false
    location: "%{url.scheme}://%{http.request.header.host}/welcome"
    pattern: ^
    statusCode: 302
    template: true
  type: RegexRedirect
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: shop-https
  namespace: shop
spec:
  regexRedirect:
    keepQuery: false
    location: https://%{server.address}%{url.target}
    pattern: ^
    statusCode: 308
    template: true
    trimSlash: true
  type: RegexRedirect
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
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-app-root
      type: ExtensionRef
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
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-app-root
      type: ExtensionRef
    matches:
    - path:
        type: Exact
        value: /
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-https
      type: ExtensionRef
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
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-app-root
      type: ExtensionRef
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
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-app-root
      type: ExtensionRef
    matches:
    - path:
        type: Exact
        value: /
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: shop-https
      type: ExtensionRef
