# Authorization services of policies.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: forward, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  external:
    backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}
    forwardAuth:
      {path: /check, ownPathPrefix: /oauth2, allowedHeaders: [x-team], allowedResponseHeaders: [x-user],
       signIn: {url: "https://login.test/start", redirectParameter: rd}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: nginx, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  external:
    backendRef: {name: app, port: 80}
    forwardAuth:
      path: /check
      authRequest: {host: auth.test, method: GET, headers: [{name: x-app, value: shop}], alwaysSetCookie: true,
        cache: {key: "%{url.path}", lifetimes: [{statuses: [200], duration: 5m}]}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: http, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: fallback}]
  external:
    backendRef: {name: app, port: 80}
    http: {path: /check, allowedHeaders: [x-team], allowedResponseHeaders: [x-user]}
    forwardBody: {maxSize: 100, onLarger: Refuse}
    timeout: 2s
    onFailure: Deny
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: grpc, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: fallback}]
  external: {backendRef: {name: app, port: 80}, grpc: {allowedHeaders: [x-team]}}
