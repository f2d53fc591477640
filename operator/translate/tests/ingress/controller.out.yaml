# edge/tcp: TCP port 5432: kept
# edge/tcp: TCP port 6379: not supported: the port is not opened: remove `PROXY`, and configure the PROXY protocol for the Gateway and the Service instead
# edge/udp: UDP port 53: kept
# shop/open: nginx.ingress.kubernetes.io/custom-http-errors: changed: the Service with the pages gets no request body, and few headers of a refused request; if it fails, its page exceeds 256 KiB, or a snippet returns the status, the client gets the original response
# shop/open: nginx.ingress.kubernetes.io/enable-global-auth: kept
# shop/open: nginx.ingress.kubernetes.io/proxy-read-timeout: kept
# edge/controller: ConfigMap key global-auth-url: kept
# edge/controller: ConfigMap key gzip-types: kept
# edge/controller: ConfigMap key hsts-max-age: kept
# edge/controller: ConfigMap key keep-alive-requests: not needed: Postern's own limit applies: to spread busy clients over new pods, set `dataPlane.connectionAge` of the PosternParameters
# edge/controller: ConfigMap key proxy-read-timeout: kept
# edge/controller: ConfigMap key upstream-keepalive-time: not needed: to limit the age of a connection, set `connection.maxAge` in a BackendPolicy
# edge/controller: ConfigMap key upstream-keepalive-timeout: not needed: it only tunes nginx and does not affect responses
# edge/controller: ConfigMap key use-forwarded-headers: not needed: its value asks for nothing
# edge/controller: ConfigMap key use-gzip: kept
# edge/controller: ConfigMap key use-proxy-protocol: changed: turn the PROXY protocol on in the PosternParameters of the Gateway; if the load balancer terminates TLS, routes take its requests for cleartext, and redirects to HTTPS loop: let it pass TLS through, or serve the Ingresses as they are
# edge/controller: ConfigMap key worker-processes: not needed: it only tunes nginx and does not affect responses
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
  - name: https
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: default
        namespace: edge
  - hostname: open.example
    name: http.open.example
    port: 80
    protocol: HTTP
  - hostname: open.example
    name: https.open.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: default
        namespace: edge
  - hostname: web.example
    name: http.web.example
    port: 80
    protocol: HTTP
  - hostname: web.example
    name: https.web.example
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: default
        namespace: edge
  - name: tcp-5432
    port: 5432
    protocol: TCP
  - name: udp-53
    port: 53
    protocol: UDP
---
# Check that namespace shop may use Secret edge/default.
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: default-for-shop
  namespace: edge
spec:
  from:
  - group: gateway.networking.k8s.io
    kind: Gateway
    namespace: shop
  to:
  - group: ""
    kind: Secret
    name: default
---
# Check that namespace shop may use Service edge/login.
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: login-for-shop
  namespace: edge
spec:
  from:
  - group: postern.dev
    kind: AccessPolicy
    namespace: shop
  to:
  - group: ""
    kind: Service
    name: login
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
kind: HTTPFilter
metadata:
  name: web-forwarding
  namespace: shop
spec:
  setHeaders:
    request:
    - name: X-Real-IP
      value: "%{client.address}"
    - name: X-Forwarded-Scheme
      value: "%{url.scheme}"
    - name: X-Scheme
      value: "%{url.scheme}"
    - name: X-Forwarded-For
      value: "%{client.address}"
    - name: X-Forwarded-Host
      value: "%{http.request.header.host}"
    - name: X-Forwarded-Port
      value: "%{server.port}"
    - name: X-Forwarded-Proto
      value: "%{url.scheme}"
    - name: Proxy
      value: ""
    - name: Forwarded
      value: ""
    - name: X-Original-Forwarded-For
      value: ""
    - name: X-Original-Forwarded-Host
      value: ""
  type: SetHeaders
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: open-headers
  namespace: shop
spec:
  setHeaders:
    request:
    - name: X-Real-IP
      value: "%{client.address}"
    - name: X-Forwarded-Scheme
      value: "%{url.scheme}"
    - name: X-Scheme
      value: "%{url.scheme}"
    - name: X-Forwarded-For
      value: "%{client.address}"
    - name: X-Forwarded-Host
      value: "%{http.request.header.host}"
    - name: X-Forwarded-Port
      value: "%{server.port}"
    - name: X-Forwarded-Proto
      value: "%{url.scheme}"
    - name: Proxy
      value: ""
    - name: Forwarded
      value: ""
    - name: X-Original-Forwarded-For
      value: ""
    - name: X-Original-Forwarded-Host
      value: ""
    response:
    - name: X-Accel-Redirect
      value: ""
  type: SetHeaders
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: web-headers
  namespace: shop
spec:
  setHeaders:
    request:
    - name: X-Real-IP
      value: "%{client.address}"
    - name: X-Forwarded-Scheme
      value: "%{url.scheme}"
    - name: X-Scheme
      value: "%{url.scheme}"
    - name: X-Forwarded-For
      value: "%{client.address}"
    - name: X-Forwarded-Host
      value: "%{http.request.header.host}"
    - name: X-Forwarded-Port
      value: "%{server.port}"
    - name: X-Forwarded-Proto
      value: "%{url.scheme}"
    - name: Proxy
      value: ""
    - name: Forwarded
      value: ""
    - name: X-Original-Forwarded-For
      value: ""
    - name: X-Original-Forwarded-Host
      value: ""
    response:
    - name: X-Accel-Redirect
      value: ""
  type: SetHeaders
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata:
  name: web-https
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
kind: AccessPolicy
metadata:
  name: web-access
  namespace: shop
spec:
  external:
    backendRef:
      name: login
      namespace: edge
      port: 80
    forwardAuth:
      authRequest:
        host: login.edge.svc
      path: /check
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: web.web.example
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: web-default-backend
  namespace: shop
spec:
  requestBody:
    max: 1Mi
  requestBuffer:
    onlyWithoutLength: true
    size: 1Mi
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: web
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: open-traffic
  namespace: shop
spec:
  compression:
    encodings:
    - gzip
    minBytes: "256"
    types:
    - text/css
    - text/html
  errorResponses:
  - backendRef:
      headers:
      - name: X-Namespace
        value: shop
      - name: X-Ingress-Name
        value: open
      - name: X-Service-Name
        value: open
      - name: X-Service-Port
        value: "80"
      name: pages
      namespace: edge
      port: 80
      transparent: true
      useStatus: true
    from: Any
    statuses:
    - 404
    - 503
  requestBody:
    max: 1Mi
  requestBuffer:
    onlyWithoutLength: true
    size: 1Mi
  responseHeaders:
    computed:
    - name: Strict-Transport-Security
      value: max-age=600; includeSubDomains
      when:
        attribute: url.scheme
        pattern: https
  retry:
    attempts: 2
    conditions:
      reset: true
      timeout: true
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: open.open.example
  timeouts:
    idle: 30s
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata:
  name: web-traffic
  namespace: shop
spec:
  compression:
    encodings:
    - gzip
    minBytes: "256"
    types:
    - text/css
    - text/html
  requestBody:
    max: 1Mi
  requestBuffer:
    onlyWithoutLength: true
    size: 1Mi
  responseHeaders:
    computed:
    - name: Strict-Transport-Security
      value: max-age=600; includeSubDomains
      when:
        attribute: url.scheme
        pattern: https
  retry:
    attempts: 2
    conditions:
      reset: true
      timeout: true
  targetRefs:
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: web.web.example
  - group: gateway.networking.k8s.io
    kind: HTTPRoute
    name: web.web.example-http
  timeouts:
    idle: 2m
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
  - name: nginx
    sectionName: https
  rules:
  - backendRefs:
    - name: pages
      namespace: edge
      port: 80
    filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: web-forwarding
      type: ExtensionRef
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: open.open.example
  namespace: shop
spec:
  hostnames:
  - open.example
  parentRefs:
  - name: nginx
    sectionName: http.open.example
  - name: nginx
    sectionName: https.open.example
  rules:
  - backendRefs:
    - name: open
      port: 80
    filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: open-headers
      type: ExtensionRef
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
    sectionName: https.web.example
  rules:
  - backendRefs:
    - name: web
      port: 80
    filters:
    - extensionRef:
        group: postern.dev
        kind: AccessPolicy
        name: web-access
      type: ExtensionRef
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: web-headers
      type: ExtensionRef
    matches:
    - path:
        type: PathPrefix
        value: /
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web.web.example-http
  namespace: shop
spec:
  hostnames:
  - web.example
  parentRefs:
  - name: nginx
    sectionName: http.web.example
  rules:
  - filters:
    - extensionRef:
        group: postern.dev
        kind: HTTPFilter
        name: web-https
      type: ExtensionRef
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata:
  name: tcp-5432
  namespace: shop
spec:
  parentRefs:
  - name: nginx
    sectionName: tcp-5432
  rules:
  - backendRefs:
    - name: db
      port: 5432
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata:
  name: udp-53
  namespace: shop
spec:
  parentRefs:
  - name: nginx
    sectionName: udp-53
  rules:
  - backendRefs:
    - name: dns
      port: 5353
