# The methods `jwt` and `oidc`: with their defaults, with most fields, and with a mistake that leaves the claim headers protected.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - {name: defaults}
  - {name: everything, matches: [{path: {value: /everything}}]}
  - {name: broken, matches: [{path: {value: /broken}}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: auth}
spec:
  ports: [{port: 80, appProtocol: kubernetes.io/h2c}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: login, namespace: auth}
spec:
  from: [{group: postern.dev, kind: AccessPolicy, namespace: shop}]
  to: [{group: "", kind: Service}]
---
apiVersion: v1
kind: Secret
metadata: {name: batch, namespace: shop}
stringData:
  jwks: '{"keys": [{"kty": "oct", "k": "YS1rZXktZm9yLXRlc3RzLXdpdGgtMzItYnl0ZXMtb3ItbW9yZQ"}]}'
---
apiVersion: v1
kind: Secret
metadata: {name: client, namespace: shop}
stringData: {client-secret: "secret-of-the-shop\n"}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: defaults, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: defaults}]
  authentication:
    anyOf:
    - jwt: {issuer: "https://login.example.com"}
    - jwt: {issuer: "https://login.example.com", audiences: [other]}
    - oidc: {issuer: "https://login.example.com", clientID: shop}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: everything, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: everything}]
  authentication:
    anyOf:
    - jwt:
        issuer: https://login.example.com
        audiences: [shop]
        algorithms: [ES256, EdDSA]
        keys: {url: "http://login.auth.svc/keys?format=jwk"}
        provider: {backendRef: {name: login, namespace: auth, port: 80}}
        from: [{header: X-Token}, {cookie: Token}]
        clockSkew: 0s
        claimsToHeaders: [{claim: sub, header: X-User}]
        forwardCredential: true
    - jwt: {issuer: batch, audiences: ["*"], algorithms: [HS256], keys: {secretRef: {name: batch}}}
    - oidc:
        issuer: https://login.example.com/realms/staff
        clientID: shop
        clientSecretRef: {name: client}
        scopes: [groups, openid, groups]
        parameters: [{name: prompt, value: select_account}]
        paths: {callback: /everything/callback, logout: /everything/logout, afterLogout: /bye}
        session: {ttl: 8h, idle: 30m, cookieDomain: example.com}
        claimsToHeaders: [{claim: sub, header: X-User}, {claim: realm_access.roles, header: X-Roles}]
        forward: AccessToken
  authorization:
    allow: [{claims: [{name: realm_access.roles, anyOf: [staff]}]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: broken, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: broken}]
  authentication:
    anyOf:
    - jwt: {issuer: "http://login.example.com", claimsToHeaders: [{claim: sub, header: X-User}]}
    - oidc:
        issuer: https://login.example.com
        clientID: shop
        clientSecretRef: {name: missing}
        claimsToHeaders: [{claim: email, header: X-Email}]
