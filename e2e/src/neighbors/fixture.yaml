# One Gateway for several teams. `neighbors-infra` has the Gateway, `neighbors-certs` has ListenerSets, `neighbors-team` owns the
# hosts, and `neighbors-other` is another tenant. Each namespace has the Issuers of certificates.rs.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: web
  namespace: neighbors-infra
  annotations: { cert-manager.io/issuer: by-route }
spec:
  gatewayClassName: postern
  allowedListeners: { namespaces: { from: All } }
  listeners:
  - { name: http, port: 80, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }
  # For Ingresses. cert-manager skips a listener without a hostname.
  - name: https
    port: 443
    protocol: HTTPS
    tls: { certificateRefs: [{ name: certificate }] }
    allowedRoutes: { namespaces: { from: All } }
  - name: shop
    port: 443
    protocol: HTTPS
    hostname: shop.acme.test
    tls: { mode: Terminate, certificateRefs: [{ name: shop }] }
    allowedRoutes: { namespaces: { from: All } }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: neighbors }
spec:
  controller: postern.dev/ingress-controller
  parameters: { apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: neighbors-infra, scope: Namespace }
---
# It has no listener on port 80, so its solver attaches to the Gateway.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: blog
  namespace: neighbors-certs
  annotations: { cert-manager.io/issuer: by-route, acme.cert-manager.io/http01-parentreffallback: "true" }
spec:
  parentRef: { name: web, namespace: neighbors-infra }
  listeners:
  - name: https
    port: 443
    protocol: HTTPS
    hostname: blog.acme.test
    tls: { mode: Terminate, certificateRefs: [{ name: blog }] }
    allowedRoutes: { namespaces: { from: All } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: wiki
  namespace: neighbors-certs
  annotations: { cert-manager.io/issuer: by-route }
spec:
  parentRef: { name: web, namespace: neighbors-infra }
  listeners:
  - { name: http, port: 80, protocol: HTTP, hostname: wiki.acme.test, allowedRoutes: { namespaces: { from: All } } }
  - name: https
    port: 443
    protocol: HTTPS
    hostname: wiki.acme.test
    tls: { mode: Terminate, certificateRefs: [{ name: wiki }] }
    allowedRoutes: { namespaces: { from: All } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: to-https }
spec:
  parentRefs: [{ name: web, namespace: neighbors-infra, sectionName: http }]
  hostnames: [shop.acme.test, blog.acme.test]
  rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web }
spec:
  parentRefs:
  - { name: web, namespace: neighbors-infra, sectionName: shop }
  - { kind: ListenerSet, name: blog, namespace: neighbors-certs }
  - { kind: ListenerSet, name: wiki, namespace: neighbors-certs }
  hostnames: [shop.acme.test, blog.acme.test, wiki.acme.test]
  rules: [{ backendRefs: [{ name: web, port: 80 }] }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: docs
  annotations: { cert-manager.io/issuer: by-ingress }
spec:
  ingressClassName: neighbors
  tls: [{ hosts: [docs.acme.test], secretName: docs }]
  rules:
  - host: docs.acme.test
    http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: help
  annotations: { cert-manager.io/issuer: by-gateway }
spec:
  ingressClassName: neighbors
  tls: [{ hosts: [help.acme.test], secretName: help }]
  rules:
  - host: help.acme.test
    http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: login
  annotations:
    cert-manager.io/issuer: by-ingress
    acme.cert-manager.io/http01-edit-in-place: "true"
    nginx.ingress.kubernetes.io/auth-type: basic
spec:
  ingressClassName: neighbors
  tls: [{ hosts: [login.acme.test], secretName: login }]
  rules:
  - host: login.acme.test
    http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] }
---
# A second Gateway, which has another address and takes no routes of other namespaces.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: own, namespace: neighbors-other }
spec:
  gatewayClassName: postern
  listeners: [{ name: http, port: 80, protocol: HTTP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: own, namespace: neighbors-other }
spec:
  parentRefs: [{ name: own }]
  hostnames: [own.acme.test]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: refused }
spec:
  parentRefs: [{ name: own, namespace: neighbors-other }]
  hostnames: [refused.acme.test, shop.acme.test]
