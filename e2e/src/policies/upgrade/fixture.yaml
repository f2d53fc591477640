# A host NAME.test for each kind of guard. It may use only what the release from which the part upgrades has.
apiVersion: v1
kind: Service
metadata: { name: login }
spec: { ports: [{ name: http, port: 80 }] }
---
apiVersion: v1
kind: Secret
metadata: { name: keys }
stringData: { acme: key-of-acme }
---
apiVersion: v1
kind: Secret
metadata: { name: client }
stringData: { client-secret: MARKED-secret-of-the-client }
---
apiVersion: v1
kind: Secret
metadata: { name: passwords }
stringData: { auth: "ann:$apr1$postern1$3KZWafyKpmqmlrnmLPHjB0" }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: key }
spec:
  parentRefs: [{ name: web }]
  hostnames: [key.test]
  rules: [{ backendRefs: [{ name: loaded, port: 80 }] }]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: { name: key }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: key }]
  authentication:
    anyOf:
      - apiKey: { secretRefs: [{ name: keys }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: token }
spec:
  parentRefs: [{ name: web }]
  hostnames: [token.test]
  rules: [{ backendRefs: [{ name: loaded, port: 80 }] }]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: { name: token }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: token }]
  authentication:
    anyOf:
      - jwt:
          issuer: https://login.test/main
          provider: { backendRef: { name: login, port: 80 } }
          audiences: [shop]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: session }
spec:
  parentRefs: [{ name: web }]
  hostnames: [session.test]
  rules: [{ backendRefs: [{ name: loaded, port: 80 }] }]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: { name: session }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: session }]
  authentication:
    anyOf:
      - oidc:
          issuer: https://login.test/main
          provider: { backendRef: { name: login, port: 80 } }
          clientID: shop
          clientSecretRef: { name: client }
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: { name: mark }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  responseHeaders: { set: [{ name: X-Policy, value: applied }] }
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: { name: ample }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: web }]
  limits: [{ name: per-client, key: [client.address], requests: 10000, per: 1s }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ingress
spec:
  ingressClassName: upgraded
  rules:
    - host: ingress.test
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: loaded, port: { number: 80 } } } }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: password
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: passwords
spec:
  ingressClassName: upgraded
  rules:
    - host: password.test
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: loaded, port: { number: 80 } } } }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: office
  annotations:
    nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24
spec:
  ingressClassName: upgraded
  rules:
    - host: office.test
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: loaded, port: { number: 80 } } } }] }
