own:
  - &prove test -f old.yaml -
  - &lint lint -f old.yaml
  - &diff diff old.yaml new.yaml --markdown
  - &replay replay - -f new.yaml --against old.yaml --assume-secrets
  - &class
    kind: GatewayClass
    name: postern
    namespace: ""
    spec: &ours
      controllerName: postern.dev/gateway-controller
      parametersRef: {group: postern.dev, kind: PosternParameters, name: all, namespace: platform}
  - &other {kind: GatewayClass, name: public, namespace: "", spec: *ours}
  - &all {kind: PosternParameters, name: all, namespace: platform, spec: {service: {externalTrafficPolicy: Local}}}
  - &target {group: gateway.networking.k8s.io, kind: GatewayClass, name: postern}
  - &company {kind: AccessPolicy, name: company, namespace: platform, spec: {targetRefs: [*target], authentication: *token}}
  - &exempting
    {<<: *company, spec: {targetRefs: [{<<: *target, exemptNamespaces: {matchLabels: {open: agreed}}}], authentication: *token}}
  - &deleted {kind: AccessPolicy, name: company}
  - &stray {<<: *company, namespace: shop}
  - &settings
    kind: TrafficPolicy
    name: settings
    namespace: platform
    spec: {targetRefs: [*target], enforce: [requestBody], requestBody: {max: 1Mi}}
  - &uploads {kind: TrafficPolicy, name: uploads, spec: {targetRefs: *onAdmin, requestBody: {max: 9Mi}}}
  - &lab {kind: Gateway, name: lab, namespace: lab, spec: {gatewayClassName: postern, listeners: [*http]}}
  - &publicLab {<<: *lab, spec: {gatewayClassName: public, listeners: [*http]}}
  - &demo {kind: HTTPRoute, name: demo, namespace: lab,
     spec: {parentRefs: [{name: lab}], rules: [{backendRefs: [{name: demo, port: 80}]}]}}
  - &demoService {kind: Service, name: demo, namespace: lab, spec: {ports: [{port: 80}]}}
  - &closedLab {kind: Namespace, name: lab, namespace: "", spec: {}}
  - &openLab {<<: *closedLab, labels: {open: agreed}}
  - &everyLogin {every: {class: postern}, expect: {protection: login, policy: platform/company}}
  - &line >
    {"time": "2027-01-04T09:00:01.185Z", "http.request.method": "GET", "url.scheme": "http", "server.address": "shop.test",
    "server.port": 80, "url.path": "/", "http.response.status_code": 200, "client.address": "198.51.100.7", "listener": "http",
    "route": "HTTPRoute/shop/shop", "rule": 0, "backend": "shop/shop:80", "endpoint": "10.0.0.5:80", "duration": 0.007}

cases:
  - name: route
    objects: [*class, *all, *company]
    run: route -f old.yaml -n shop http://shop.test/
    code: 1
    prints: [platform/company, "401"]
  - name: route under a policy that does not count
    objects: [*class, *all, *stray]
    run: route -f old.yaml http://shop.test/
    code: 0
    prints: ["winner: shop/shop"]
    omits: ["401"]
  - name: policy
    objects: [*class, *all, *company, *settings, *uploads]
    run: policy -f old.yaml -n shop
    code: 0
    prints: [platform/company, "platform/settings (GatewayClass, enforced)", shop/uploads]
  - name: status
    objects: [*class, *all, *company, *lab]
    run: status -f old.yaml accesspolicy
    code: 0
    prints: [platform/company, GatewayClass postern]
    omits: [lab/lab]
  - name: status of a policy that does not count
    objects: [*class, *all, *stray]
    run: status -f old.yaml
    code: 1
    prints: [NotAllowed, "move the policy to namespace `platform`"]
  - name: lint
    objects: [*class, *all, {<<: *company, spec: {targetRefs: [*target], addresses: *office}}]
    run: *lint
    code: 0
    prints: [nothing found]
  - {name: lint of a login, objects: [*class, *all, *company], run: *lint, code: 1,
     prints: [in cleartext to listener shop/web/http]}
  - {name: lint of a policy that does not count, objects: [*class, *all, *stray], run: *lint, code: 1, prints: [no effect]}
  - name: lint of a mistyped class
    objects: [*class, *all, {<<: *company, spec: {targetRefs: [{<<: *target, name: postrn}], authentication: *token}}]
    run: *lint
    code: 1
    prints: ["GatewayClass `postrn`"]

  - {name: no change, objects: [*class, *all, *company], run: *diff, code: 0}
  - name: deleted policy
    objects: [*class, *all, *company, *lab, *demo, *demoService]
    edits: [*deleted]
    run: *diff
    code: 1
    prints: [Protection may be lost, shop/web, lab/lab, "login required -> open"]
  - name: policy that moves to another namespace
    objects: [*class, *all, *company]
    edits: [*stray]
    run: *diff
    code: 1
    prints: [Protection may be lost, "login required -> open"]
  - name: label that exempts a namespace
    objects: [*class, *all, *exempting, *lab, *demo, *demoService, *closedLab]
    edits: [*openLab]
    run: *diff
    code: 1
    prints: [Protection may be lost, lab/lab, "login required -> open"]
    omits: [shop/web]
  - name: new exemption
    objects: [*class, *all, *company, *lab, *demo, *demoService, *openLab]
    edits: [*exempting]
    run: *diff
    code: 1
    prints: [Protection may be lost, lab/lab, "login required -> open"]
  - name: deleted policy in files that have the routes, but not their Gateway
    objects: [*class, *other, *all, *company, *publicLab, *demo, *demoService, {kind: Gateway, name: web}]
    edits: [*deleted]
    run: *diff
    code: 3
    prints: [is not in the input]

  - {name: replay, objects: [*class, *all, *company], run: *replay, input: *line, code: 0, prints: [1 same]}
  - name: replay without the policy
    objects: [*class, *all, *company]
    edits: [*deleted]
    run: *replay
    input: *line
    code: 1
    prints: [weaker protection]

  - name: proof for a class
    objects: [*class, *all, *company, *lab, *demo, *demoService]
    run: *prove
    input: *everyLogin
    code: 0
    prints: [proven]
  - name: exempt team
    objects: [*class, *all, *exempting, *lab, *demo, *demoService, *openLab]
    run: *prove
    input: *everyLogin
    code: 1
    prints: [at Gateway lab/lab, curl]
  - name: open Gateway of another class
    objects: &twoClasses [*class, *other, *all, *company, *publicLab, *demo, *demoService]
    run: *prove
    input: *everyLogin
    code: 0
    prints: [proven]
  - {name: all classes, objects: *twoClasses, run: *prove, input: {every: {}, expect: {protection: login}}, code: 1,
     prints: [lab/demo]}
  - name: excepted class
    objects: *twoClasses
    run: *prove
    input: {every: {}, except: [{class: public}], expect: {protection: login}}
    code: 0
    prints: [proven]
  - name: proof for a mistyped class
    objects: *twoClasses
    run: *prove
    input: {every: {class: postrn}, expect: {protection: login}}
    code: 1
    prints: [selects no request]
  - name: files without the class
    objects: [*company]
    run: *prove
    input: *everyLogin
    code: 1
    prints: [undecided, counts only if its namespace has the parameters of GatewayClass postern]
