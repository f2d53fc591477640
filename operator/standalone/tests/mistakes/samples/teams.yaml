# One login for a Gateway, and a team's rules on its identity.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  exemptACMESolvers: true
  exempt: [{hostnames: [login.test], path: {value: /realms}}]
  authentication:
    anyOf:
      - oidc:
          issuer: https://login.test
          clientIDRef: {name: keys, key: current}
          provider: {tokenSecretRef: {name: keys, key: current}}
          endpoints:
            authorization: https://login.test/start
            token: https://login.test/token
            keys: https://login.test/keys
            userInfo: https://login.test/user
            endSession: https://login.test/end
          userInfo: IfNeeded
          callbackURL: https://auth.shop.test/back
          session: {cookieDomain: shop.test, refresh: false}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: team, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  authorization:
    allow:
      - claims: [{name: email, type: Suffix, anyOf: ["@shop.test"]}]
        headers: [{name: X-Country, type: Exact, anyOf: [DE]}]
        addresses: [192.0.2.0/24]
    deny:
      - claims: [{name: groups, type: Prefix, anyOf: [guest]}]
        headers: [{name: User-Agent, type: RegularExpression, anyOf: [bot.*]}]
        addresses: [192.0.2.7]
