# Every check of an AccessPolicy, with its defaults and in the spelling that data planes get. Some have warnings.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - {name: main}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: auth}
spec:
  ports: [{port: 80}]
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
metadata: {name: staff, namespace: shop}
stringData:
  .htpasswd: |
    ada:{SHA}9ETlNILqr8Z5Z8SIssIk+lAdjWg=
    bob:plain
---
apiVersion: v1
kind: Secret
metadata: {name: partners, namespace: shop}
stringData: {acme: "key-of-acme\n", zenith: key-of-zenith}
---
apiVersion: v1
kind: Secret
metadata: {name: rotated, namespace: shop}
data: {acme: bmV3LWtleS1vZi1hY21l}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: networks, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: db}]
  addresses:
    allow: [10.0.0.0/8, 192.0.2.1, "2001:DB8::/32"]
    deny: ["::ffff:10.9.0.0/112"]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: browsers, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: http}]
  mode: Audit
  replaceable: true
  csrf: {trustedOrigins: ["https://App.example.com:443", "http://localhost:3000"]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: clients, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  exempt:
  - {path: {type: Exact, value: /healthz}, method: GET}
  - {headers: [{name: X-Probe, type: RegularExpression, value: a+}], queryParams: [{name: Probe, value: "1"}]}
  authentication:
    anyOf:
    - basic: {secretRef: {name: staff}, header: X-User}
    - apiKey: {secretRefs: [{name: partners}, {name: rotated}], header: X-Client, forwardCredential: true}
    - apiKey: {secretRefs: [{name: rotated}], from: [{header: Authorization, prefix: "Bearer "}, {cookie: Key}]}
    - clientCertificate: {header: X-User}
  authorization:
    allow: [{claims: [{name: sub, anyOf: [ada, acme]}]}, {methods: [GET, PROPFIND], paths: [{value: /public}]}]
    deny: [{paths: [{type: RegularExpression, value: ".*\\.bak"}]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: nobody, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  addresses: {allow: []}
  authorization: {allow: []}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: forward, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: login, namespace: auth, port: 80}
    forwardAuth: {path: "/oauth2/auth?a=b", allowedResponseHeaders: [X-Email, Authorization], signIn: {url: /oauth2/start}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: http, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    http: {path: /check/, allowedHeaders: [Cookie], allowedResponseHeaders: [X-Team]}
    forwardBody: {maxSize: 1024}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: grpc, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external: {backendRef: {name: app, port: 80}, grpc: {}}
