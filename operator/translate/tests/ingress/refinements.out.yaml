# shop/canary: nginx.ingress.kubernetes.io/canary: kept
# shop/canary: nginx.ingress.kubernetes.io/canary-by-header: kept
# shop/canary: nginx.ingress.kubernetes.io/canary-by-header-value: kept
# shop/canary: nginx.ingress.kubernetes.io/canary-weight: kept
# shop/canary: nginx.ingress.kubernetes.io/canary-weight-total: kept
# shop/cors: nginx.ingress.kubernetes.io/cors-allow-credentials: kept
# shop/cors: nginx.ingress.kubernetes.io/cors-allow-headers: kept
# shop/cors: nginx.ingress.kubernetes.io/cors-expose-headers: kept
# shop/cors: nginx.ingress.kubernetes.io/enable-cors: changed: OPTIONS requests that are not CORS preflights now reach the backend
# shop/moved: nginx.ingress.kubernetes.io/permanent-redirect: changed: the redirect now keeps the query string of the request
# shop/moved: nginx.ingress.kubernetes.io/permanent-redirect-code: kept
# shop/slash: nginx.ingress.kubernetes.io/preserve-trailing-slash: kept
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - hostname: canary.example
    name: http.canary.example
    port: 80
    protocol: HTTP
  - hostname: cors.example
    name: http.cors.example
    port: 80
    protocol: HTTP
  - hostname: moved.example
    name: http.moved.example
    port: 80
    protocol: HTTP
  - hostname: slash.example
    name: http.slash.example
    port: 80
    protocol: HTTP
  - hostname: slash.example
    name: https.slash.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: web
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: main.canary.example
  namespace: shop
spec:
  hostnames:
  - canary.example
  parentRefs:
  - name: nginx
    sectionName: http.canary.example
  rules:
  - backendRefs:
    - name: new
      port: 80
    matches:
    - headers:
      - name: X-Try
        type: Exact
        value: new
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: web
      port: 80
      weight: 995
    - name: new
      port: 80
      weight: 5
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: cors.cors.example
  namespace: shop
spec:
  hostnames:
  - cors.example
  parentRefs:
  - name: nginx
    sectionName: http.cors.example
  rules:
  - backendRefs:
    - name: new
      port: 80
    filters:
    - cors:
        allowHeaders:
        - X-In
        allowMethods:
        - GET
        - PUT
        - POST
        - DELETE
        - PATCH
        - OPTIONS
        allowOrigins:
        - "*"
        exposeHeaders:
        - X-Out
        maxAge: 1728000
      type: CORS
    matches:
    - headers:
      - name: X-Try
        type: Exact
        value: new
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: web
      port: 80
      weight: 995
    - name: new
      port: 80
      weight: 5
    filters:
    - cors:
        allowHeaders:
        - X-In
        allowMethods:
        - GET
        - PUT
        - POST
        - DELETE
        - PATCH
        - OPTIONS
        allowOrigins:
        - "*"
        exposeHeaders:
        - X-Out
        maxAge: 1728000
      type: CORS
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: moved.moved.example
  namespace: shop
spec:
  hostnames:
  - moved.example
  parentRefs:
  - name: nginx
    sectionName: http.moved.example
  rules:
  - filters:
    - requestRedirect:
        hostname: new.example
        path:
          replaceFullPath: /
          type: ReplaceFullPath
        scheme: https
        statusCode: 308
      type: RequestRedirect
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: slash.slash.example
  namespace: shop
spec:
  hostnames:
  - slash.example
  parentRefs:
  - name: nginx
    sectionName: https.slash.example
  rules:
  - backendRefs:
    - name: new
      port: 80
    matches:
    - headers:
      - name: X-Try
        type: Exact
        value: new
      path:
        type: PathPrefix
        value: /
  - backendRefs:
    - name: web
      port: 80
      weight: 995
    - name: new
      port: 80
      weight: 5
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: slash.slash.example-http
  namespace: shop
spec:
  hostnames:
  - slash.example
  parentRefs:
  - name: nginx
    sectionName: http.slash.example
  rules:
  - filters:
    - requestRedirect:
        scheme: https
        statusCode: 308
      type: RequestRedirect
