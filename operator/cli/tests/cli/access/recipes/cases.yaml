# What each recipe has to do. mod.rs describes the fields.
always:
- {send: "GET http://cafe.example.com/.well-known/acme-challenge/token", status: 200, has: ["backend: solver"]}
- {send: "GET http://cafe.example.com/menu/admin", status: 301, has: ["301 https://cafe.example.com/menu/admin"]}
pages:
  access.md:
    Services that were set up for ingress-nginx:
      steps:
      - {send: "GET https://wiki.example.com/", status: 302, has: ["302 https://auth.example.com/oauth2/start"]}
      - send: OPEN http://wiki.example.com/page?day=2
        status: 200
        has: ["https://wiki.example.com/page?day=2 -> 200", "backend: wiki"]
    Put a login before a Gateway, except its health check:
      steps:
      - {send: "GET https://cafe.example.com/menu", status: 401}
      - {send: "GET https://cafe.example.com/.well-known/acme-challenge/other", status: 401}
      - {send: "GET https://cafe.example.com/menu/healthz", headers: ["x-auth-request-user: forged"], status: 200, lacks: [forged]}
      - {send: "GET https://wiki.example.com/menu/healthz", status: 401}
      - {send: "POST https://wiki.example.com/oauth2/other", status: 302, has: [from oauth2-proxy]}
      - send: OPEN http://wiki.example.com/page?day=2
        status: 200
        has: ["https://wiki.example.com/page?day=2 -> 200", "backend: wiki", "x-auth-request-user: ada"]
    Ask for a password with basic auth:
      # The guide tells its reader of this risk.
      warnings: ["without AccessPolicy `cafe/password`"]
      edits:
      - ["[{ name: web }]\n  hostnames: [cafe.example.com]", "[{ name: web, sectionName: https }]\n  hostnames: [cafe.example.com]"]
      - ["HTTPRoute, name: orders }", "HTTPRoute, name: orders }\n    - { group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin }"]
      steps:
      - {send: "GET https://cafe.example.com/admin", status: 401}
      - {send: "GET https://cafe.example.com/api/orders", status: 401}
      - {send: "GET https://cafe.example.com/api/orders", headers: ["authorization: Basic YWRhOndyb25n"], status: 401}
      - {send: "GET https://cafe.example.com/api/orders", headers: ["authorization: Basic YWRhOnJlcGxhY2UtbWU="], status: 200}
    Give each partner an API key:
      steps:
      - {send: "GET https://cafe.example.com/menu", status: 200}
      - {send: "GET https://cafe.example.com/api/orders", status: 401}
      - {send: "DELETE https://cafe.example.com/api/orders/7", headers: ["x-api-key: replace-with-a-random-key-2"], status: 403}
      - send: DELETE https://cafe.example.com/api/orders/7
        headers: ["x-api-key: replace-with-a-random-key-1"]
        status: 200
        has: ["x-partner: acme"]
        lacks: [random-key]
    Restrict a path with an IP allowlist:
      edits: [["[{ name: web }]", "[{ name: web, sectionName: https }]"]]
      steps:
      - {send: "GET https://cafe.example.com/menu", status: 200}
      - {send: "GET https://cafe.example.com/menu/admin", status: 403}
      - {send: "GET https://cafe.example.com/menu/admin", headers: ["x-forwarded-for: 192.0.2.7"], only: Direct, status: 403}
      - {send: "GET https://cafe.example.com/menu/admin", headers: ["x-forwarded-for: 192.0.2.7"], only: Proxy, status: 200}
    Admit some countries, and no crawlers:
      steps:
      - {send: "GET https://wiki.example.com/", headers: ["cf-ipcountry: FR"], status: 200}
      - {send: "GET https://wiki.example.com/", headers: ["cf-ipcountry: FR", "user-agent: SomeBot/1"], status: 403}
      - {send: "GET https://wiki.example.com/", headers: ["cf-ipcountry: AQ"], status: 403}
      - {send: "GET https://wiki.example.com/", headers: ["x-forwarded-for: 192.0.2.7"], only: Direct, status: 403}
      - {send: "GET https://wiki.example.com/", headers: ["x-forwarded-for: 192.0.2.7"], only: Proxy, status: 200}
  login.md:
    Log browsers in with OIDC:
      steps:
      - {send: "GET https://wiki.example.com/", status: 401}
      - user: {sub: ada, email: ada@example.com, groups: [staff]}
        send: OPEN http://wiki.example.com/page?day=2
        status: 200
        has: ["https://wiki.example.com/oauth2/callback", "https://wiki.example.com/page?day=2 -> 200", "x-email: ada@example.com"]
        lacks: ["http://wiki.example.com/oauth2", cookie]
      - {send: "OPEN https://wiki.example.com/oauth2/logout", status: 200, lacks: [backend]}
      - {send: "GET https://wiki.example.com/", status: 401}
      - user: {sub: bob, email: bob@example.com, groups: [guests]}
        send: OPEN https://cafe.example.com/menu
        status: 403
        has: [bob, /oauth2/logout]
    One login for an organization:
      steps:
      - user: {sub: ada, email: ada@example.com, groups: [staff]}
        send: OPEN http://wiki.example.com/page
        status: 200
        has: ["https://auth.example.com/oauth2/callback", "https://wiki.example.com/page -> 200"]
      - {send: "GET https://cafe.example.com/api/orders", status: 200, has: ["backend: orders"]}
      - {user: {sub: bob, email: bob@example.com, groups: [guests]}, send: "OPEN https://cafe.example.com/menu", status: 200}
      - {send: "GET https://cafe.example.com/api/orders", status: 403}
      - {user: {sub: eve, email: eve@not-example.com, groups: [staff]}, send: "OPEN https://cafe.example.com/api/orders", status: 403}
    Verify tokens:
      steps:
      - {send: "GET https://cafe.example.com/menu", status: 200}
      - {send: "GET https://cafe.example.com/api/orders", token: {sub: ada, aud: other}, status: 401}
      - {send: "GET https://cafe.example.com/api/orders", token: {sub: ada, aud: orders}, status: 200, has: ["x-user: ada"]}
      - {send: "POST https://cafe.example.com/api/orders", token: {sub: ada, aud: orders}, status: 403}
      - {send: "POST https://cafe.example.com/api/orders", token: {sub: ada, aud: orders, scope: "orders:write"}, status: 200}
    Route by a claim:
      edits:
      - - "protocol: HTTPS"
        - "protocol: HTTPS, filters: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: plan}}]}"
      - - "{backendRefs: [{name: wiki"
        - "{matches: [{headers: [{name: x-plan, value: gold}]}], backendRefs: [{name: gold, port: 8080}]}\n  - {backendRefs: [{name: wiki"
      steps:
      - {send: "GET https://wiki.example.com/", token: {sub: ada, aud: orders, plan: gold}, status: 200, has: ["backend: gold"]}
      - {send: "GET https://wiki.example.com/", headers: ["x-plan: gold"], status: 200, has: ["backend: wiki"]}
  external-auth.md:
    A login with oauth2-proxy:
      steps:
      - {send: "GET https://wiki.example.com/", status: 200}
      - {send: "GET https://shop.example.com/cart", status: 302}
      - send: OPEN http://shop.example.com/cart
        status: 200
        has: ["https://shop.example.com/cart -> 200", "backend: shop", "x-auth-request-user: ada"]
    Before a route is selected:
      edits:
      - - "{backendRefs: [{name: wiki"
        - "{matches: [{headers: [{name: x-tenant, value: gold}]}], backendRefs: [{name: gold, port: 8080}]}\n  - {backendRefs: [{name: wiki"
      steps:
      - {send: "GET https://wiki.example.com/", headers: ["authorization: Key gold"], status: 200, has: ["backend: gold"]}
      - {send: "GET https://wiki.example.com/", headers: ["x-tenant: gold"], status: 401}
  firewall.md:
    Attach it to a Gateway:
      warnings: [gets the rest unchecked]
      steps:
      - {send: "POST https://wiki.example.com/", body: harmless, status: 200, has: ["backend: wiki"]}
      - {send: "POST https://wiki.example.com/", body: blocked-word, status: 403}
      - {send: "GET https://wiki.example.com/?q=blocked-word", status: 403}
      - {send: "GET https://wiki.example.com/", headers: ["x-any: blocked-word"], status: 403}
