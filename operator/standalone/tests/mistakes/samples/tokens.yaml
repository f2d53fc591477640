# JSON Web Tokens.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: api, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  authentication:
    anyOf:
      - jwt:
          issuer: https://login.test
          audiences: [shop]
          algorithms: [HS256]
          types: [at+jwt]
          keys: {secretRef: {name: values, key: jwks}}
          from: [{header: x-token, prefix: t-}, {cookie: token}]
          clockSkew: 10s
          acceptUnverifiedEmail: false
          claimsToHeaders: [{claim: email, header: x-email}]
          forwardCredential: false
      - jwt:
          issuer: https://two.test
          keys: {url: "https://two.test/keys"}
          provider: {backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}}
      - jwt:
          issuer: https://three.test
          provider: {caCertificateRef: {name: ca, key: ca.crt}, tokenSecretRef: {name: keys, key: current}}
