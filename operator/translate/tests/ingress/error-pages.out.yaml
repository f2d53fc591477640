# shop/web: ConfigMap key custom-http-errors: changed: the Service with the pages gets a GET for `/` with the headers that describe the error, but not those of the client; the response keeps the backend's headers and is not cached; if that Service fails, or a snippet returns the status, the client gets the original response
# shop/web: nginx.ingress.kubernetes.io/default-backend: changed: while the Service has no ready pod, and for any other 503 of the Gateway, the default backend gets a GET for `/` with `X-Code: 503` and `X-Original-URI`, instead of the request itself
# edge/controller: ConfigMap key custom-http-errors: kept
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - name: http
    port: 80
    protocol: HTTP
  - hostname: web.example
    name: http.web.example
    port: 80
    protocol: HTTP
---
# Check that namespace shop may use Service edge/pages.
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: pages-for-shop
  namespace: edge
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    namespace: shop
  - group: postern.dev
    kind: TrafficPolicy
    namespace: shop
  to:
  - group: ""
    kind: Service
    name: pages
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: web-traffic
  namespace: shop
spec:
  errorResponses:
  - backendRef:
      headers:
      - name: X-Namespace
        value: shop
      - name: X-Ingress-Name
        value: web
      - name: X-Service-Name
        value: web
      - name: X-Service-Port
        value: "80"
      name: sorry
      port: 80
      useStatus: true
    from: Gateway
    statuses:
    - 503
  - backendRef:
      headers:
      - name: X-Namespace
        value: shop
      - name: X-Ingress-Name
        value: web
      - name: X-Service-Name
        value: web
      - name: X-Service-Port
        value: "80"
      name: pages
      namespace: edge
      port: 80
      useStatus: true
    from: Any
    statuses:
    - 404
    - 503
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: web.web.example
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
  namespace: shop
spec:
  parentRefs:
  - name: nginx
    sectionName: http
  rules:
  - backendRefs:
    - name: pages
      namespace: edge
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web.web.example
  namespace: shop
spec:
  hostnames:
  - web.example
  parentRefs:
  - name: nginx
    sectionName: http.web.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
