# Templates and conditions in HTTPFilters and TrafficPolicies, and the settings of a service for error pages.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /app}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: headers}}]
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /secure}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: https}}]
  - matches: [{path: {value: /attribute}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: attribute}}]
  - matches: [{path: {value: /pattern}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: pattern}}]
  - matches: [{path: {value: /plain}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: plain}}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: headers, namespace: shop}
spec:
  type: SetHeaders
  setHeaders:
    request:
    - {name: X-Forwarded-Host, value: "%{server.address}"}
    - {name: X-Forwarded-Host, value: shop.test, when: {attribute: server.address, pattern: 'www\..*'}}
    - {name: Forwarded, value: ""}
    response:
    - {name: Link, value: "<%{url.path|escape}>", append: true, statuses: [200, 300-399]}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: https, namespace: shop}
spec:
  type: RegexRedirect
  regexRedirect:
    {pattern: ^, location: "https://%{server.address}%{url.target}", template: true, trimSlash: true, keepQuery: false}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: attribute, namespace: shop}
spec: {type: SetHeaders, setHeaders: {request: [{name: X-A, value: "%{url.path|lower}"}]}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: pattern, namespace: shop}
spec: {type: SetHeaders, setHeaders: {request: [{name: X-A, value: a, when: {attribute: url.path, pattern: "("}}]}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: plain, namespace: shop}
spec: {type: RegexRedirect, regexRedirect: {pattern: ^, location: "%{url.scheme}://shop.test/"}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: gateway, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  responseHeaders:
    computed:
    - {name: Strict-Transport-Security, value: max-age=60, when: {attribute: url.scheme, pattern: https}}
  errorResponses:
  - statuses: [503]
    backendRef: {name: app, port: 80, useStatus: true, headers: [{name: X-Namespace, value: shop}]}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: invalid, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  responseHeaders:
    remove: [Server]
    computed: [{name: X-A, value: "%{url.path"}]
  errorResponses:
  - statuses: [503]
    backendRef: {name: app, port: 80, headers: [{name: Content-Length, value: "1"}]}
