# A valid HTTPFilter at a place where its type has no meaning, or would give a secret away, is refused there.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  - name: credential
    port: 81
    protocol: HTTP
    filters:
      requests:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: token}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - matches: [{path: {value: /fine}}]
    filters:
    - {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /v1}}}
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: strip}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /order}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: strip}}
    backendRefs:
    - name: app
      port: 80
      filters:
      - {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /v1}}}
  - matches: [{path: {value: /redirect}}]
    backendRefs:
    - name: app
      port: 80
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: moved}}
  - matches: [{path: {value: /response}}]
    backendRefs:
    - name: app
      port: 80
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: ok}}
  - matches: [{path: {value: /namespace}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: ok, namespace: infra}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /kind}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: TrafficPolicy, name: ok}}
    backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: calls, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - matches: [{method: {service: shop.Fine}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: ok}}
  - matches: [{method: {service: shop.Redirect}}]
    filters:
    - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: moved}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{method: {service: shop.Cookies}}]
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
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: token, namespace: shop}
spec:
  type: Credential
  credential: {secretRef: {name: api, key: token}, prefix: 'Bearer '}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: ok, namespace: shop}
spec:
  type: DirectResponse
  directResponse: {}
---
apiVersion: v1
kind: Secret
metadata: {name: api, namespace: shop}
stringData: {token: abc}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
