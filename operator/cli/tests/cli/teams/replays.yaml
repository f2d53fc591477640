own:
  - &replay replay - -f new.yaml --against old.yaml --assume-secrets
  - &line >
    {"time": "2027-01-04T09:00:01.185Z", "http.request.method": "GET", "url.scheme": "http", "server.address": "admin.test",
    "server.port": 80, "url.path": "/", "http.response.status_code": 200, "client.address": "198.51.100.7", "listener": "http",
    "route": "HTTPRoute/shop/admin", "rule": 0, "backend": "shop/admin:80", "endpoint": "10.0.0.5:80", "duration": 0.007}
  - &istio >
    [2027-01-04T09:00:01.409Z] "GET /cart?item=1 HTTP/1.1" 200 - via_upstream - "-" 0 135 4 4 "203.0.113.9" "curl/8.5.0"
    "84961386-6d84-929d-98bd-c5aee93b5c88" "shop.test" "10.44.1.27:80" outbound|80||shop.shop.svc.cluster.local 10.44.1.23:37652
    10.44.1.23:8080 203.0.113.9:46520 - default

cases:
  - name: unchanged login
    objects: [*login]
    run: *replay
    input: *line
    code: 0
    prints: ["1 same"]
  - name: unchanged rule on claims
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, authorization: *admins}}
    run: *replay
    input: *line
    code: 0
    prints: ["1 same"]
  - name: lost login with a rule on claims
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, authorization: *admins}}
    edits: [*unguarded]
    run: *replay
    input: *line
    code: 1
    prints: ["weaker protection"]
  - name: lost rule on claims
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, authorization: *admins}}
    edits: [*login]
    run: *replay
    input: *line
    code: 1
    prints: ["weaker protection"]
  - name: lost rule on a header
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authorization: {allow: [{headers: [{name: x-team, anyOf: [a]}]}]}}}
    edits: [*unguarded]
    run: *replay
    input: *line
    code: 1
    prints: ["weaker protection"]
  - name: new rule on claims
    objects: [*login]
    edits:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, authorization: *admins}}
    run: *replay
    input: *line
    code: 3
    prints: ["credentials"]
  - name: new login
    objects: [*unguarded]
    edits: [*login]
    run: *replay
    input: *line
    code: 3
    prints: ["credentials"]
  - name: login without the old manifests
    objects: [*login]
    run: replay - -f new.yaml
    input: *line
    code: 3
    prints: ["credentials"]
  - name: same unread Secret
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: {anyOf: [{basic: {secretRef: {name: users}}}]}}}
    run: *replay
    input: *line
    code: 0
    prints: ["1 same"]
  - name: another unread Secret
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: {anyOf: [{basic: {secretRef: {name: users}}}]}}}
    edits:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: {anyOf: [{basic: {secretRef: {name: others}}}]}}}
    run: *replay
    input: *line
    code: 3
    prints: ["credentials"]
  - name: unchanged service of a listener
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{<<: *http, filters: {requests: [*ask]}}]}}
    run: *replay
    input: *line
    code: 0
    prints: ["1 same"]
  - name: service of a listener that can select another rule
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{<<: *http, filters: {requests: [*ask]}}]}}
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{matches: [{headers: [{name: X-Tenant, value: a}]}], backendRefs: [*toShop]}, {backendRefs: [*toAdmin]}]}}
    run: *replay
    input: *line
    code: 3
    prints: ["authorization service"]
  - name: log of Istio
    run: replay - -f new.yaml --against old.yaml --log-scheme http
    input: *istio
    code: 0
    prints: ["1 same"]
  - name: log of Istio, and another backend
    edits:
      - {kind: HTTPRoute, name: shop, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [*toAdmin]}]}}
    run: replay - -f new.yaml --against old.yaml --log-scheme http
    input: *istio
    code: 1
    prints: ["shop/shop:80"]
