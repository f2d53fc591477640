# The beginning of each file of cases. A case adds or replaces `objects`, and has `edits` for a second version.

parts:
  - &web [{name: web}]
  - &shared [{name: shared, namespace: edge}]
  - &http {name: http, port: 80, protocol: HTTP}
  - &toAdmin {name: admin, port: 80}
  - &toShop {name: shop, port: 80}
  - &onAdmin [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  - &office {allow: [198.51.100.0/24]}
  - &token {anyOf: [{jwt: {issuer: "https://login.invalid", audiences: [shop]}}]}
  - &admins {allow: [{claims: [{name: groups, anyOf: [admins]}]}]}
  - &login {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token}}
  - &unguarded {kind: AccessPolicy, name: staff}
  - &ask {type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: judge, port: 80}, http: {allowedResponseHeaders: [X-Tenant]}}}
  - &restricted {every: {backend: shop/admin}, expect: {protection: restricted}}
  - &containers {containers: [{name: main, image: app, ports: [{name: http, containerPort: 80}]}]}
  - &adminPods {kind: Deployment, name: admin, spec: {template: {metadata: {labels: {app: admin}}, spec: *containers}}}
  - &shopPods {kind: Deployment, name: shop, spec: {template: {metadata: {labels: {app: shop}}, spec: *containers}}}
  - &ingress {rules: [{host: old.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: admin, port: {number: 80}}}}]}}]}
  - &platform
    kind: Gateway
    name: shared
    namespace: edge
    spec: {gatewayClassName: postern, listeners: [{<<: *http, allowedRoutes: {namespaces: {from: All}}}]}
  - &moved {kind: HTTPRoute, name: admin, spec: {parentRefs: *shared, hostnames: [admin.test], rules: [{backendRefs: [*toAdmin]}]}}
  - &blog {kind: HTTPRoute, name: blog, namespace: blog, spec: {parentRefs: *shared, hostnames: [blog.test], rules: [{}]}}

objects:
  - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [*http]}}
  - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{backendRefs: [*toAdmin]}]}}
  - {kind: HTTPRoute, name: shop, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [*toShop]}]}}
  - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, addresses: *office}}
  - {kind: Service, name: admin, spec: {selector: {app: admin}, ports: [{port: 80}]}}
  - {kind: Service, name: shop, spec: {selector: {app: shop}, ports: [{port: 80}]}}
  - {kind: Service, name: judge, spec: {ports: [{port: 80}]}}

