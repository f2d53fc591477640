# Claims filters in a listener, for routing by claim, and in rules. One is broken, and one is in a backendRef.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    filters: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: plan}}]}
  - name: broken
    port: 81
    protocol: HTTP
    filters: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: keyless}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - matches: [{headers: [{name: X-Plan, value: gold}]}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: batch}}]
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /invalid}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: circular}}]
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /misplaced}}]
    backendRefs:
    - {name: app, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: batch}}]}
  - matches: [{path: {value: /trusting}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: trusting}}]
    backendRefs: [{name: app, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: auth}
spec: {ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: login, namespace: auth}
spec:
  from: [{group: postern.dev, kind: HTTPFilter, namespace: shop}]
  to: [{group: "", kind: Service}]
---
apiVersion: v1
kind: Secret
metadata: {name: batch, namespace: shop}
stringData:
  jwks: '{"keys": [{"kty": "oct", "k": "YS1rZXktZm9yLXRlc3RzLXdpdGgtMzItYnl0ZXMtb3ItbW9yZQ"}]}'
---
apiVersion: v1
kind: ConfigMap
metadata: {name: corporate, namespace: shop}
data: {other.crt: nothing}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: plan, namespace: shop}
spec:
  type: Claims
  claims:
    optional: true
    jwt:
      issuer: http://login.auth.svc
      audiences: [shop]
      provider: {backendRef: {name: login, namespace: auth, port: 80}}
      claimsToHeaders: [{claim: plan, header: X-Plan}]
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: batch, namespace: shop}
spec:
  type: Claims
  claims: {jwt: {issuer: batch, keys: {secretRef: {name: batch}}, from: [{cookie: job}], forwardCredential: true}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: keyless, namespace: shop}
spec:
  type: Claims
  claims: {optional: true, jwt: {issuer: batch, keys: {secretRef: {name: missing}}}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: circular, namespace: shop}
spec:
  type: Claims
  claims: {jwt: {issuer: "https://login.example.com", from: [{header: X-Token}], claimsToHeaders: [{claim: sub, header: X_Token}]}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: trusting, namespace: shop}
spec:
  type: Claims
  claims: {jwt: {issuer: "https://login.example.com", provider: {caCertificateRef: {name: corporate}}}}
