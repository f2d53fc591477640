# What `serve --state state --acme` served when it wrote that folder and issued login.cookie. The session lasts for 45 years.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, hostname: store.test, tls: {certificateRefs: [{name: store}]}}
  - {name: refused, port: 443, protocol: HTTPS, hostname: refused.test, tls: {certificateRefs: [{name: refused}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [app.localhost]
  rules: [{filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: welcome}}]}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: welcome, namespace: shop}
spec: {type: DirectResponse, directResponse: {statusCode: 200}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - oidc:
        issuer: http://127.0.0.1:21953
        clientID: shop
        provider: {backendRef: {name: login, port: 80}}
        session: {ttl: 99999h99999h99999h99999h}
  # Only UserInfo had this claim.
  authorization: {allow: [{claims: [{name: groups, anyOf: [staff]}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: shop}
spec: {ports: [{port: 80}]}
