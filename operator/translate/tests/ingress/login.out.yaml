# shop/dashboard: nginx.ingress.kubernetes.io/auth-signin: not supported: add an ExternalAuth filter (experimental channel) to the rules
# shop/dashboard: nginx.ingress.kubernetes.io/auth-url: not supported: add an ExternalAuth filter (experimental channel) to the rules
# shop/dashboard: nginx.ingress.kubernetes.io/backend-protocol: not supported: remove it, and create a BackendTLSPolicy for the Service
# shop/dashboard: nginx.ingress.kubernetes.io/force-ssl-redirect: kept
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
            - auth
            - shop
    hostname: dashboard.example
    name: http.dashboard.example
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
            - auth
            - shop
    hostname: dashboard.example
    name: https.dashboard.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: dashboard
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: login.dashboard.example
  namespace: auth
spec:
  hostnames:
  - dashboard.example
  parentRefs:
  - name: nginx
    namespace: shop
    sectionName: https.dashboard.example
  rules:
  - backendRefs:
    - name: oauth2-proxy
      port: 4180
    matches:
    - path:
        type: PathPrefix
        value: /oauth2
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: dashboard.dashboard.example
  namespace: shop
spec:
  hostnames:
  - dashboard.example
  parentRefs:
  - name: nginx
    sectionName: https.dashboard.example
  rules:
  - matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: login.dashboard.example-http
  namespace: auth
spec:
  hostnames:
  - dashboard.example
  parentRefs:
  - name: nginx
    namespace: shop
    sectionName: http.dashboard.example
  rules:
  - filters:
    - requestRedirect:
        scheme: https
        statusCode: 308
      type: RequestRedirect
