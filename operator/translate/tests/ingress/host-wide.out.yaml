# shop/partners: host shop.example: not supported: all of its paths return 500, because an unsupported annotation of Ingress shop/partners applies to the whole host
# shop/partners: nginx.ingress.kubernetes.io/auth-tls-secret: not supported: configure client certificate validation in spec.tls.frontend of the Gateway
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  gatewayClassName: postern
  listeners:
  - allowedRoutes:
      namespaces:
        from: Selector
        selector:
          matchExpressions:
          - key: kubernetes.io/metadata.name
            operator: In
            values:
            - blog
            - shop
    hostname: shop.example
    name: http.shop.example
    port: 80
    protocol: HTTP
  - allowedRoutes:
      namespaces:
        from: Selector
        selector:
          matchExpressions:
          - key: kubernetes.io/metadata.name
            operator: In
            values:
            - blog
            - shop
    hostname: shop.example
    name: https.shop.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: shop
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: blog.shop.example
  namespace: blog
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    namespace: shop
    sectionName: https.shop.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /blog
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: orders.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: https.shop.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /orders
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: partners.shop.example
  namespace: shop
spec:
  hostnames:
  - shop.example
  parentRefs:
  - name: nginx
    sectionName: https.shop.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /partners
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: partners.shop.example-http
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
