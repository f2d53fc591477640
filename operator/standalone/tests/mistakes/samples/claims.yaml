# Claims filters.
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: token0, namespace: shop}
spec:
  type: Claims
  claims:
    optional: false
    jwt:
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
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: token1, namespace: shop}
spec:
  type: Claims
  claims:
    optional: false
    jwt:
      issuer: https://two.test
      keys: {url: "https://two.test/keys"}
      provider: {backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}}
      claimsToHeaders: [{claim: sub, header: x-user}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: token2, namespace: shop}
spec:
  type: Claims
  claims:
    optional: false
    jwt:
      issuer: https://three.test
      provider: {caCertificateRef: {name: ca, key: ca.crt}, tokenSecretRef: {name: keys, key: current}}
      claimsToHeaders: [{claim: sub, header: x-user}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: tokens, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.test]
  rules:
    - matches: [{path: {value: /v0}}]
      filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: token0}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /v1}}]
      filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: token1}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /v2}}]
      filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: token2}}]
      backendRefs: [{name: app, port: 80}]
