# HTTPFilters with an expression have the quota of expressions to themselves. The first by age and name are served.
given: {quotas: {expressions: 1}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - matches: [{path: {value: /blog}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: moved}}
  - matches: [{path: {value: /api}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: strip}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: urls}}
    backendRefs: [{name: app, port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: strip, namespace: shop}
spec:
  type: RegexRewrite
  regexRewrite: {pattern: '^/api(/|$)(.*)', substitution: '/\2'}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: moved, namespace: shop}
spec:
  type: RegexRedirect
  regexRedirect: {pattern: '^/blog/(\d+)', location: 'https://news.example/posts/\1'}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: urls, namespace: shop}
spec:
  type: ResponseRewrite
  responseRewrite:
    location: [{from: 'http://app/', to: /api/}]
    cookieDomain: [{from: .app.internal, to: .shop.example}, {from: localhost, to: ''}]
    cookiePath: [{from: /, to: /api/}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
