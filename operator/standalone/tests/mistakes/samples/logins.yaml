# OpenID Connect.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  authentication:
    anyOf:
      - oidc:
          issuer: https://login.test
          clientID: shop
          clientSecretRef: {name: keys, key: current}
          scopes: [email]
          parameters: [{name: prompt, value: login}]
          provider: {backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}}
          paths: {callback: /back, logout: /out, afterLogout: /bye}
          session: {ttl: 8h, idle: 1h, cookieDomain: shop.test, secretRef: {name: keys}}
          claimsToHeaders: [{claim: email, header: x-email}]
          forward: IDToken
          acceptUnverifiedEmail: false
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: other, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: fallback}]
  authentication:
    anyOf: [{oidc: {issuer: "https://two.test", clientID: shop, provider: {caCertificateRef: {name: ca, key: ca.crt}}}}]
