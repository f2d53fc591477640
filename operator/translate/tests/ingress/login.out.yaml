# shop/dashboard: nginx.ingress.kubernetes.io/auth-signin: kept
# shop/dashboard: nginx.ingress.kubernetes.io/auth-url: kept
# shop/dashboard: nginx.ingress.kubernetes.io/backend-protocol: kept
# shop/dashboard: nginx.ingress.kubernetes.io/force-ssl-redirect: kept
---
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
# Check that namespace shop may use Service auth/oauth2-proxy.
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: oauth2-proxy-for-shop
  namespace: auth
spec:
  from:
  - group: postern.dev
    kind: AccessPolicy
    namespace: shop
  to:
  - group: ""
    kind: Service
    name: oauth2-proxy
---
apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata:
  name: dashboard-443
  namespace: shop
spec:
  targetRefs:
  - group: ""
    kind: Service
    name: dashboard
    sectionName: "443"
  tls:
    verify: None
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: login-https
  namespace: auth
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
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata:
  name: dashboard-access
  namespace: shop
spec:
  external:
    backendRef:
      name: oauth2-proxy
      namespace: auth
      port: 4180
    forwardAuth:
      authRequest:
        headers:
        - name: X-Forwarded-Host
          value: "%{server.address}"
        - name: X-Forwarded-Proto
          value: https
        host: "%{server.address}"
      path: /oauth2/auth
      signIn:
        url: https://%{server.address}/oauth2/start?rd=%{url.target|escape}
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: dashboard.dashboard.example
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
  - backendRefs:
    - name: dashboard
      port: 443
    filters:
    - extensionRef:
        group: postern.dev
        kind: AccessPolicy
        name: dashboard-access
      type: ExtensionRef
    matches:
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
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: login-https
      type: ExtensionRef
