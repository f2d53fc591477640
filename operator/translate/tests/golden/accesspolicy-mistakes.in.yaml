# A policy with any mistake has a fault instead of its checks. It keeps its mode, its valid exemptions and its written headers.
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
apiVersion: v1
kind: Secret
metadata: {name: good, namespace: shop}
stringData: {auth: "ada:{SHA}9ETlNILqr8Z5Z8SIssIk+lAdjWg="}
---
apiVersion: v1
kind: Secret
metadata: {name: plain, namespace: shop}
stringData: {auth: "ada:plain"}
---
apiVersion: v1
kind: Secret
metadata: {name: empty, namespace: shop}
type: Opaque
---
apiVersion: v1
kind: Secret
metadata: {name: blank, namespace: shop}
stringData: {acme: "\n"}
---
apiVersion: v1
kind: Secret
metadata: {name: lines, namespace: shop}
stringData: {acme: "one\ntwo"}
---
apiVersion: v1
kind: Secret
metadata: {name: twice, namespace: shop}
stringData: {acme: same, zenith: "same\n"}
---
apiVersion: v1
kind: Secret
metadata: {name: tls, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: a, tls.key: b}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: layer4, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: db}]
  csrf: {}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: clients, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  mode: Audit
  replaceable: true
  addresses: {allow: [10.0.0.1/8]}
  csrf: {trustedOrigins: ["https://*.example.com"]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: network, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  addresses: {deny: [office]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: exempt, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  exempt:
  - {path: {value: /healthz}}
  - {}
  - {path: {value: public}}
  - {path: {value: /a/../b}}
  - {path: {type: RegularExpression, value: (}, method: GET}
  - {method: get}
  - {headers: [{name: a b, value: c}]}
  - {headers: [{name: a, value: b}, {name: A, value: c}]}
  - {queryParams: [{name: a, type: RegularExpression, value: (}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: anonymous, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authorization:
    allow: [{claims: [{name: sub, anyOf: [ada]}]}]
    deny: [{methods: [delete]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: claims, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication: {anyOf: [{clientCertificate: {}}]}
  authorization:
    allow: [{claims: [{name: groups, anyOf: [staff]}]}]
    deny: [{claims: [{name: sub, anyOf: []}]}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-method, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication: {anyOf: []}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: methods, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - {}
    - {basic: {secretRef: {name: good}, header: X-User}, clientCertificate: {}}
    - basic: {secretRef: {name: good}, realm: a"b}
    - apiKey: {secretRefs: []}
    - apiKey: {secretRefs: [{name: good}], from: [{}]}
    - apiKey: {secretRefs: [{name: good}], from: [{cookie: a, prefix: b}]}
    - apiKey: {secretRefs: [{name: good}], from: [{cookie: a b}]}
    - apiKey: {secretRefs: [{name: good}], from: [{header: Cookie}]}
    - apiKey: {secretRefs: [{name: good}], from: [{header: Host}]}
    - apiKey: {secretRefs: [{name: good}], from: [{header: a, prefix: " b"}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: headers, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - clientCertificate: {header: Content_Length}
    - clientCertificate: {header: Origin}
    - clientCertificate: {header: X-Forwarded-For}
    - clientCertificate: {header: Authorization}
    - apiKey: {secretRefs: [{name: good}], header: X_API_Key}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-secret, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - basic: {secretRef: {name: absent}, header: X-User}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-file, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - basic: {secretRef: {name: good, key: other}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-user, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - basic: {secretRef: {name: plain}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: keys, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  authentication:
    anyOf:
    - apiKey: {secretRefs: [{name: empty}, {name: blank}, {name: lines}, {name: twice}, {name: tls}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-grant, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: login, namespace: auth, port: 80}
    forwardAuth: {path: /auth, allowedResponseHeaders: [X-Email]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-service, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external: {backendRef: {name: absent, port: 80}, grpc: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: protocols, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    grpc: {}
    http: {allowedResponseHeaders: [Host, X-Email]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: body, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    forwardAuth: {path: /auth}
    forwardBody: {maxSize: 1}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: prefix, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    http: {path: "/check?a"}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: path, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    forwardAuth: {path: "/auth#a"}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: sign-in, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  external:
    backendRef: {name: app, port: 80}
    forwardAuth: {path: /auth, signIn: {url: //login.example.com}}
