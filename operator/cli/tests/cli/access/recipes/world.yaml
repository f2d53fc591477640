# What surrounds each recipe: routes with hostnames and the path `/`, a redirect to HTTPS, and the solver of an ACME challenge.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: cafe}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: behind-proxy, namespace: cafe}
spec: {dataPlane: {trustedProxies: [127.0.0.1/32], clientAddress: {from: TrustedProxies}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: redirect, namespace: cafe}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: solver, namespace: cafe}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [cafe.example.com]
  rules:
  - {matches: [{path: {type: Exact, value: /.well-known/acme-challenge/token}}], backendRefs: [{name: solver, port: 8080}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: menu, namespace: cafe}
spec:
  parentRefs: [{name: web, sectionName: https}]
  hostnames: [cafe.example.com]
  rules:
  - {matches: [{path: {value: /menu}}], backendRefs: [{name: menu-v1, port: 8080}]}
  - {backendRefs: [{name: home, port: 8080}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: orders, namespace: cafe}
spec:
  parentRefs: [{name: web, sectionName: https}]
  hostnames: [cafe.example.com]
  rules:
  - {matches: [{path: {value: /api/orders}}], backendRefs: [{name: orders, port: 8080}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: wiki, namespace: cafe}
spec:
  parentRefs: [{name: web, sectionName: https}]
  hostnames: [wiki.example.com]
  rules:
  - {backendRefs: [{name: wiki, port: 8080}]}
---
{apiVersion: v1, kind: Service, metadata: {name: solver, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: menu-v1, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: home, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: wiki, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: gold, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: firewall, namespace: cafe}, spec: {ports: [{port: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: oauth2-proxy, namespace: cafe}, spec: {ports: [{port: 4180}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: provider, namespace: cafe}, spec: {ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: tenants, namespace: cafe}, spec: {ports: [{port: 80}]}}
