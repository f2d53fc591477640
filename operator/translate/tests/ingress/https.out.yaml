# shop/all: cert-manager.io/cluster-issuer: kept
# shop/default: host default.example: changed: it is no longer served over HTTPS, because it relied on the default certificate of ingress-nginx: pass that with --default-certificate, or add a secretName for the host in spec.tls
# shop/none: nginx.ingress.kubernetes.io/ssl-redirect: kept
# shop/some-plain: nginx.ingress.kubernetes.io/ssl-redirect: kept
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: nginx
  namespace: shop
spec:
  allowedListeners:
    namespaces:
      from: Same
  gatewayClassName: postern
  listeners:
  - hostname: "*.tenants.example"
    name: http-any.tenants.example
    port: 80
    protocol: HTTP
  - hostname: "*.tenants.example"
    name: https-any.tenants.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: tenants
  - hostname: default.example
    name: http.default.example
    port: 80
    protocol: HTTP
  - hostname: first.tenants.example
    name: http.first.tenants.example
    port: 80
    protocol: HTTP
  - hostname: first.tenants.example
    name: https.first.tenants.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: tenants
  - hostname: none.example
    name: http.none.example
    port: 80
    protocol: HTTP
  - hostname: none.example
    name: https.none.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: none
  - hostname: some.example
    name: http.some.example
    port: 80
    protocol: HTTP
  - hostname: some.example
    name: https.some.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: some
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: tenants-https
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
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: all-https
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
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: first-https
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
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: some-https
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
  name: tenants-any.tenants.example
  namespace: shop
spec:
  hostnames:
  - "*.tenants.example"
  parentRefs:
  - name: nginx
    sectionName: https-any.tenants.example
  rules:
  - backendRefs:
    - name: tenants
      port: 80
    matches:
    - headers:
      - name: Host
        type: RegularExpression
        value: "[\\w-]+\\.tenants\\.example"
      path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: tenants-any.tenants.example-http
  namespace: shop
spec:
  hostnames:
  - "*.tenants.example"
  parentRefs:
  - name: nginx
    sectionName: http-any.tenants.example
  rules:
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: tenants-https
      type: ExtensionRef
    matches:
    - headers:
      - name: Host
        type: RegularExpression
        value: "[\\w-]+\\.tenants\\.example"
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: all.all.example
  namespace: shop
spec:
  hostnames:
  - all.example
  parentRefs:
  - kind: ListenerSet
    name: nginx-2
    sectionName: https.all.example
  rules:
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
  name: all.all.example-http
  namespace: shop
spec:
  hostnames:
  - all.example
  parentRefs:
  - kind: ListenerSet
    name: nginx-2
    sectionName: http.all.example
  rules:
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: all-https
      type: ExtensionRef
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: default.default.example
  namespace: shop
spec:
  hostnames:
  - default.example
  parentRefs:
  - name: nginx
    sectionName: http.default.example
  rules:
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
  name: first.first.tenants.example
  namespace: shop
spec:
  hostnames:
  - first.tenants.example
  parentRefs:
  - name: nginx
    sectionName: https.first.tenants.example
  rules:
  - backendRefs:
    - name: first
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: first.first.tenants.example-http
  namespace: shop
spec:
  hostnames:
  - first.tenants.example
  parentRefs:
  - name: nginx
    sectionName: http.first.tenants.example
  rules:
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: first-https
      type: ExtensionRef
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: none.none.example
  namespace: shop
spec:
  hostnames:
  - none.example
  parentRefs:
  - name: nginx
    sectionName: http.none.example
  - name: nginx
    sectionName: https.none.example
  rules:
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
  name: some.some.example
  namespace: shop
spec:
  hostnames:
  - some.example
  parentRefs:
  - name: nginx
    sectionName: https.some.example
  rules:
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
  name: some-plain.some.example
  namespace: shop
spec:
  hostnames:
  - some.example
  parentRefs:
  - name: nginx
    sectionName: https.some.example
  rules:
  - backendRefs:
    - name: hook
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /hook
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: some.some.example-http
  namespace: shop
spec:
  hostnames:
  - some.example
  parentRefs:
  - name: nginx
    sectionName: http.some.example
  rules:
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: some-https
      type: ExtensionRef
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: some-plain.some.example-http
  namespace: shop
spec:
  hostnames:
  - some.example
  parentRefs:
  - name: nginx
    sectionName: http.some.example
  rules:
  - backendRefs:
    - name: hook
      port: 80
    matches:
    - path:
        type: PathPrefix
        value: /hook
---
# cert-manager reads these annotations once its support for ListenerSets is on.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  annotations:
    cert-manager.io/cluster-issuer: letsencrypt
  name: nginx-2
  namespace: shop
spec:
  listeners:
  - hostname: all.example
    name: http.all.example
    port: 80
    protocol: HTTP
  - hostname: all.example
    name: https.all.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: all
  parentRef:
    name: nginx
