own:
  - &onShared [{group: gateway.networking.k8s.io, kind: Gateway, name: shared}]
  - &broken {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
  - &second {kind: HTTPRoute, name: shop, spec: {parentRefs: *shared, hostnames: [shop.test], rules: [{backendRefs: [*toShop]}]}}

cases:
  - name: route on a shared Gateway
    objects: [*platform, *moved, *blog]
    run: route -f old.yaml -n shop http://admin.test/
    code: 0
    prints: ["gateway edge/shared", "winner: shop/admin"]
  - name: route on the own Gateway
    objects: [*platform, *moved, *blog]
    run: route -f old.yaml -n shop http://shop.test/
    code: 0
    prints: ["gateway shop/web"]
  - name: named shared Gateway
    objects: [*platform, *moved, *blog]
    run: route -f old.yaml -n shop --gateway edge/shared http://admin.test/
    code: 0
    prints: ["winner: shop/admin"]
  - name: table
    objects: [*platform, *moved, *blog]
    run: table -f old.yaml -n shop
    code: 0
    prints: ["Gateway edge/shared", "shop/admin rule 0"]
    omits: ["blog"]
  - name: table of a namespace without a Gateway
    objects: [*platform, *moved, *blog]
    run: table -f old.yaml -n blog
    code: 0
    prints: ["blog/blog rule 0"]
    omits: ["shop"]
  - name: table of the platform
    objects: [*platform, *moved, *blog]
    run: table -f old.yaml -n edge
    code: 0
    prints: ["blog/blog rule 0", "shop/admin rule 0"]
    omits: ["shop/web"]
  - name: policy
    objects: [*platform, *moved, *blog]
    run: policy -f old.yaml -n shop
    code: 0
    prints: ["shop/staff"]
    omits: ["blog"]
  - name: test
    objects: [*platform, *moved, *blog]
    run: test -f old.yaml -n shop -
    input: {request: "GET http://admin.test/", expect: {backend: "shop/admin:80"}}
    code: 0
    prints: ["1 of 2 rules tested"]
  - name: broken inherited guard
    objects:
      - *platform
      - *moved
      - {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
    run: status -f old.yaml -n shop
    code: 1
    prints: ["AccessPolicyAffected is False (InvalidPolicy): AccessPolicy `edge/all` is invalid", "ask the owner of namespace `edge`"]
    omits: ["Secret"]
  - name: Gateway with a broken guard
    objects:
      - *platform
      - *moved
      - {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
    run: status -f old.yaml gateway/edge/shared
    code: 1
    prints: ["(InvalidPolicy)"]
  - name: lint names a broken guard and not its routes
    objects: [*platform, *moved, *second, *broken]
    run: lint -f old.yaml
    code: 0
    prints: ["AccessPolicy edge/all: status"]
    omits: ["ask the owner"]
  - name: lint names one route of a guard that is not shown
    objects: [*platform, *moved, *second, *broken]
    run: lint -f old.yaml -n shop
    code: 0
    prints: ["HTTPRoute shop/admin: status: postern.dev/AccessPolicyAffected"]
    omits: ["HTTPRoute shop/shop: status"]
  - name: check names a broken guard and not its routes
    objects: [*platform, *moved, *second, *broken]
    run: check -f old.yaml
    code: 1
    prints: ["AccessPolicy edge/all"]
    omits: ["ask the owner"]
  - name: broken guard of one of two listeners
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [*http, {name: inner, port: 81, protocol: HTTP}]}}
      - {kind: HTTPRoute, name: shop, spec: {parentRefs: [{name: web, sectionName: http}, {name: web, sectionName: inner}], hostnames: [shop.test], rules: [{backendRefs: [*toShop]}]}}
      - {kind: AccessPolicy, name: all, spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: inner}], authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
    run: status -f old.yaml httproute/shop --quiet
    code: 1
    prints: ["shop/shop on shop/web/inner"]
    omits: ["shop/web/http"]
  - name: guard that cannot run on its listener
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [*http, {name: db, port: 5432, protocol: TCP}]}}
      - {kind: AccessPolicy, name: all, spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: db}], authentication: *token}}
    run: status -f old.yaml gateway/web
    code: 1
    prints: ["AccessPolicy `shop/all` cannot run its checks on a listener"]
  - name: valid inherited guard
    objects:
      - *platform
      - *moved
      - {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
      - {kind: Secret, name: staff, namespace: edge, stringData: {auth: "ada:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g="}}
    run: status -f old.yaml -o json
    code: 0
    omits: ["InvalidPolicy"]
  - name: broken guard that only audits
    objects:
      - *platform
      - *moved
      - {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, mode: Audit, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
    run: status -f old.yaml -n shop
    code: 0
    omits: ["InvalidPolicy"]
  - name: broken guard that the route replaces
    objects:
      - *platform
      - *moved
      - {kind: AccessPolicy, name: all, namespace: edge, spec: {targetRefs: *onShared, replaceable: true, authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}}}
    run: status -f old.yaml -n shop
    code: 0
    omits: ["InvalidPolicy"]
  - name: header of the service of a listener
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{<<: *http, filters: {requests: [*ask]}}]}}
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{matches: [{headers: [{name: X-Tenant, value: a}]}], backendRefs: [*toShop]}, {backendRefs: [*toAdmin]}]}}
    run: "route -f old.yaml http://admin.test/ -H 'X-Tenant: a'"
    code: 0
    prints: ["winner: shop/admin rule 0", "assumed: the service responds with"]
  - name: no header of that service
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{<<: *http, filters: {requests: [*ask]}}]}}
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{matches: [{headers: [{name: X-Tenant, value: a}]}], backendRefs: [*toShop]}, {backendRefs: [*toAdmin]}]}}
    run: route -f old.yaml http://admin.test/
    code: 0
    prints: ["winner: shop/admin rule 1"]
    omits: ["assumed: the service"]
  - name: forged header for the service of a rule
    objects:
      - {kind: HTTPRoute, name: shop, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{filters: [*ask], backendRefs: [*toShop]}]}}
    run: test -f old.yaml -
    input: {request: "GET http://shop.test/", headers: {x-tenant: a}, expect: {headers: {x-tenant: null}}}
    code: 0
  - name: unattached route
    objects:
      - {kind: HTTPRoute, name: lost, spec: {parentRefs: [{name: web, sectionName: htp}], hostnames: [lost.test], rules: [{backendRefs: [*toShop]}]}}
      - {kind: HTTPRoute, name: many, spec: {parentRefs: *web, hostnames: [a.test, b.test, c.test], rules: [{backendRefs: [*toShop]}]}}
    run: route -f old.yaml http://lost.test/
    code: 1
    prints: ["shop/lost on shop/web/htp: Accepted is False (NoMatchingParent)", "5 for other hosts"]
    omits: ["a.test"]
  - name: unattached route of another host
    objects:
      - {kind: HTTPRoute, name: lost, spec: {parentRefs: [{name: web, sectionName: htp}], hostnames: [lost.test], rules: [{backendRefs: [*toShop]}]}}
    run: route -f old.yaml http://shop.test/
    code: 0
    omits: ["shop/lost"]
  - name: route without its Gateway
    objects: [*moved]
    run: route -f old.yaml http://admin.test/
    code: 1
    prints: ["shop/admin on edge/shared: the input has no such Gateway"]
