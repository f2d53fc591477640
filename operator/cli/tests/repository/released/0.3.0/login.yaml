# The login that issued login.cookie, with its key. The session lasts for 45 years, and needs no provider meanwhile.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec: {parentRefs: [{name: web}], hostnames: [app.localhost], rules: [{backendRefs: [{name: app, port: 80}]}]}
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
        provider: {backendRef: {name: app, port: 80}}
        parameters: [{name: prompt, value: login}]
        session: {ttl: 99999h99999h99999h99999h, secretRef: {name: sessions}}
        claimsToHeaders: [{claim: sub, header: x-user}]
        forward: AccessToken
  authorization: {allow: [{claims: [{name: groups, anyOf: [staff]}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Secret
metadata: {name: sessions, namespace: shop}
stringData: {current: sample-sample-sample-sample-sample}
