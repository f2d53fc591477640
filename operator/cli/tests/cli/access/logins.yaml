# The cases of logins.rs by command line, for the fixture logins.yaml.
lint -f -:
# Sign-in pages
- policy: &proxy "external: {backendRef: {name: auth, port: 80}, forwardAuth: {path: /oauth2/auth, signIn: {url: /oauth2/start}}}"
  edits: [["external:", "exempt: [{path: {value: /oauth2}}], external:"], ["[auth.shop.localhost]", "[]"]]
  has: ["exit code: 1", "`/oauth2/start` on host app.shop.localhost, id.shop.localhost goes to a rule for `/`", ownPathPrefix]
- {policy: *proxy, edits: [&own ["signIn:", "ownPathPrefix: /oauth2, signIn:"]], has: [nothing found]}
- policy: *proxy
  edits: [*own, &on-route ["kind: Gateway, name: web", "kind: HTTPRoute, name: app"], &narrow ["{value: /}", "{value: /app}"]]
  has: ["exit code: 1", "does not cover `/oauth2` on host app.shop.localhost"]
- {policy: *proxy, edits: [*on-route, *narrow], has: ["exit code: 0", "on host app.shop.localhost has no route"]}
- policy: *proxy
  edits: [&central [/oauth2/start, "'https://auth.shop.localhost/oauth2/start'"]]
  has: ["exit code: 0", "on host auth.shop.localhost is behind this policy itself"]
- {policy: *proxy, edits: [*central, ["external:", "exempt: [{hostnames: [auth.shop.localhost]}], external:"]], has: [nothing found]}
- {policy: *proxy, edits: [[/oauth2/start, "'https://elsewhere.localhost/start'"]], has: [nothing found]}
- {policy: *proxy, edits: [*on-route, [/oauth2/start, /login], ["external:", "exempt: [{path: {value: /login}}], external:"]], has: [nothing found]}
- policy: *proxy
  edits: [*on-route, ["/oauth2/start}", "'%{url.scheme}://%{server.address}/oauth2/start'}, authRequest: {}"]]
  has: ["on host app.shop.localhost goes to a rule for `/`"]
- policy: *proxy
  edits:
  - *on-route
  - *central
  - ["backendRefs: [{name: auth, port: 80}]", "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]"]
  has: ["exit code: 1", is redirected without end]
# Issuers
- policy: &oidc "authentication: {anyOf: [{oidc: {issuer: 'https://id.shop.localhost', clientID: shop}}]}"
  has: ["exit code: 1", "oidc.issuer", browsers are redirected without end, "exempt[].hostnames"]
- {policy: *oidc, edits: [&spare ["authentication:", "exempt: [{hostnames: [id.shop.localhost]}], authentication:"]], has: [nothing found]}
- policy: *oidc
  edits: [["authentication:", "exempt: [{path: {value: /.well-known}}], authentication:"]]
  has: ["exit code: 0", browsers are redirected without end]
- {policy: *oidc, edits: [["//id.shop", "//elsewhere"]], has: [nothing found]}
- policy: &jwt "authentication: {anyOf: [{jwt: {issuer: 'https://id.shop.localhost', audiences: [shop]}}]}"
  has: ["exit code: 1", "openid-configuration` needs credentials for AccessPolicy shop/login"]
- {policy: *jwt, edits: [["audiences:", "provider: {backendRef: {name: id, port: 80}}, audiences:"]], has: [nothing found]}
- policy: *jwt
  edits: [*spare, [", audiences: [shop]}}]}", "}}]}, authorization: {allow: [{claims: [{name: client_id, anyOf: [shop]}]}]}"]]
  has: ["exit code: 0", "that has the claim `aud` is refused"]
- {policy: *jwt, edits: [*spare, ["[shop]", "['*']"]], has: ["exit code: 0", "for other applications are accepted too"]}
- policy: *jwt
  edits: [*spare, ["[shop]}}]}", "['*']}}]}, authorization: {allow: [{claims: [{name: azp, anyOf: [shop]}]}]}"]]
  has: [nothing found]
- policy: *jwt
  edits: [*spare, [", audiences: [shop]}}]}", "}}]}, authorization: {allow: [{claims: [{name: azp, anyOf: [shop]}]}]}"]]
  has: ["exit code: 1", "that has the claim `aud` is refused"]
# Callbacks
- policy: *oidc
  edits: [*spare, &shared ["clientID:", "callbackURL: 'https://sso.shop.localhost/back', session: {cookieDomain: shop.localhost}, clientID:"]]
  has: [nothing found]
- {policy: *oidc, edits: [*shared, *on-route], has: ["exit code: 1", "does not cover `https://sso.shop.localhost/back`"]}
- {policy: *oidc, edits: [*spare, *shared, [app.shop., app.other.]], has: ["exit code: 0", app.other.localhost is not within the cookie domain]}
# An HTTPS listener whose certificate the files lack
- policy: *oidc
  edits: [*on-route, *narrow, ["80, protocol: HTTP", "443, protocol: HTTPS, tls: {certificateRefs: [{name: absent}]}"]]
  has: [no login can be completed]
# Other warnings
- policy: *oidc
  edits: [*spare, ["backendRefs: [{name: solver", "filters: [{type: URLRewrite, urlRewrite: {hostname: a.test}}], backendRefs: [{name: solver"]]
  has: [covers this solver, use no filters]
- {policy: *oidc, edits: [*spare, &no-solvers ["exemptACMESolvers: true, ", ""]], has: ["exit code: 0", acme-challenge, exemptACMESolvers]}
- {policy: *oidc, edits: [*spare, ["[app.shop.localhost]", "[]"]], has: [nothing found]}
- policy: *oidc
  edits: [*spare, ["[app.shop.localhost]", "[]"], ["[{backendRefs", "[{matches: [{path: {value: /.well-known}}], backendRefs"]]
  has: ["exit code: 0", they reach shop/app rule 0 as id.shop.localhost]
- policy: "addresses: {allow: [192.0.2.8/29, 198.51.100.0/24], deny: [192.0.2.0/24, 198.51.100.0/29]}"
  has: ["exit code: 0", ": 192.0.2.8/29 is admitted although"]
- {policy: "addresses: {allow: [192.0.2.0/24], deny: [0.0.0.0/0]}", has: [nothing found]}
- policy: &firewall "external: {backendRef: {name: auth, port: 80}, http: {}, forwardBody: {maxSize: 1024}}"
  edits: [&prefix ["1024", "1024, onLarger: SendPrefix"]]
  has: ["exit code: 0", only the first 1Ki]
- policy: &heir "authorization: {allow: [{claims: [{name: groups, anyOf: [staff]}]}]}"
  has: ["exit code: 1", no policy above this one]
- policy: *oidc
  edits:
  - *spare
  - &team
    - "# END"
    - |
      ---
      apiVersion: postern.dev/v1alpha1
      kind: AccessPolicy
      metadata: {name: team, namespace: shop}
      spec:
        targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
        authorization: {allow: [{claims: [{name: groups, anyOf: [staff]}]}]}
      # END
  - ["authentication:", "replaceable: true, authentication:"]
  - ["clientID:", "claimsToHeaders: [{claim: sub, header: X-User}], clientID:"]
  - ["allow: [{claims: [{name: groups", "deny: [{headers: [{name: X-User"]
  has: ["exit code: 1", "a rule reads `x-user`, but this policy replaces AccessPolicy shop/login"]
# Rules on a header that another policy writes
- policy: &guests "authorization: {deny: [{headers: [{name: Remote-Groups, anyOf: [guests]}]}]}"
  edits:
  - *team
  - &writer [*heir, "external: {backendRef: {name: auth, port: 80}, forwardAuth: {path: /, allowedResponseHeaders: [Remote-*]}}"]
  has: ["exit code: 1", "a rule reads `remote-groups` before AccessPolicy shop/team"]
- {policy: *guests, edits: [*team, *writer, *on-route], has: [nothing found]}
- {policy: *guests, edits: [*team, *writer, *on-route, ["  external:", "  mode: Audit\n  external:"]], has: ["exit code: 1", a rule reads]}
- {policy: *guests, edits: [*team, *writer, ["anyOf: [guests]", "type: RegularExpression, anyOf: ['.*']"]], has: [nothing found]}
- {policy: *guests, edits: [*team, *writer, ["anyOf: [guests]", "type: RegularExpression, anyOf: ['^.+$']"]], has: [nothing found]}
- policy: *guests
  edits: [*team, *writer, *on-route, ["anyOf: [guests]", "type: RegularExpression, anyOf: ['.+']"]]
  has: ["exit code: 1", "refuses everyone for whom AccessPolicy shop/team writes `remote-groups`"]
- policy: *guests
  edits: [*team, *writer, *on-route, &reads-token [Remote-Groups, Authorization], &replaces-token ["Remote-*", Authorization]]
  has: ["exit code: 0", "age and name decide"]
- {policy: *guests, edits: [*team, *writer, *reads-token, *replaces-token], has: [nothing found]}
# Logins that give way
- policy: *oidc
  edits: [*spare, *team, &default ["authentication:", "replaceable: true, authentication:"], [*heir, *firewall]]
  has: ["exit code: 0", "gives way to AccessPolicy shop/team, which identifies nobody"]
- {policy: *oidc, edits: [*spare, *team, *default, *writer], lacks: [gives way]}
- {policy: *oidc, edits: [*spare, *team, *default, [*heir, ""]], lacks: [gives way]}
- {policy: *proxy, edits: [*own, &fails-open ["external: {", "external: {onFailure: Allow, "]], has: ["exit code: 0", pass without its login]}
- {policy: *firewall, edits: [*fails-open], has: [nothing found]}
- {policy: *guests, edits: [["Gateway, name: web", "HTTPRoute, name: gone"]], has: ["exit code: 1", "`ExtensionRef` filter"]}
# An exempt host that has lost its route
- policy: &office "addresses: {allow: [192.0.2.0/24]}, exempt: [{hostnames: [ID.shop.localhost]}]"
  edits: [&any-host ["[app.shop.localhost]", "[]"], ["[id.shop.", "[di.shop."], &lower [ID., id.]]
  has: ["exit code: 1", HTTPRoute shop/id does not get that host]
- policy: *office
  edits: [*any-host, ["web}]\n  hostnames: [id.", "wbe}]\n  hostnames: [id."], *lower]
  has: ["exit code: 1", HTTPRoute shop/id does not get that host]
- {policy: *office, edits: [*any-host, [ID., public.]], has: ["exit code: 0", they reach shop/app]}
# Definitions with the same name
- {policy: *guests, edits: [*team, *writer, ["name: team", "name: login"]], has: ["exit code: 1", replaces a different definition]}
- {policy: *guests, edits: [*on-route, &copy ["name: id, namespace: shop}\n", "name: app, namespace: shop}\n"]], has: ["exit code: 1", a different definition]}
- {policy: *guests, edits: [*copy], has: ["exit code: 0"]}
- {policy: *guests, edits: [*on-route, *no-solvers, *team, [*heir, *guests], ["name: team", "name: login"]], has: ["exit code: 0"]}
# Patterns
- {policy: &star "authorization: {deny: [{paths: [{value: /admin/*}]}]}", has: ["exit code: 1", "deny[0].paths[0]", no wildcard]}
- {policy: *star, edits: [[deny, allow]], has: ["exit code: 0", no wildcard]}
- {policy: &regex "authorization: {deny: [{paths: [{type: RegularExpression, value: '^/admin'}]}]}", has: &whole ["exit code: 1", with the whole]}
- {policy: *regex, edits: [[^/admin, /admin]], has: *whole}
- {policy: *regex, edits: [[^/admin, "(?i)^/admin(/|$)"]], has: *whole}
- {policy: *regex, edits: [[^/admin, '\.php$']], has: *whole}
- {policy: *regex, edits: [[^/admin, /admin/*]], has: ["exit code: 1", no wildcard]}
- {policy: *regex, edits: [[^/admin, ^/admin$]], has: [nothing found]}
- {policy: *regex, edits: [[^/admin, "^/admin(/.*)?"]], has: [nothing found]}
- {policy: *regex, edits: [[^/admin, '/.*\.php$']], has: [nothing found]}
- {policy: *guests, edits: [["anyOf: [guests]", "type: RegularExpression, anyOf: [^canary]"]], has: *whole}
- {policy: *guests, edits: [[guests, canary*]], has: ["exit code: 1", no wildcard]}
- {policy: "csrf: {}, exempt: [{path: {value: /hooks/*}}]", has: ["exit code: 0", "exempt[0].path"]}
- {policy: "authentication: {anyOf: [{clientCertificate: {subjectPattern: ^CN=a}}]}", has: ["subjectPattern` compares"]}
- {policy: *guests, edits: [["{value: /}", "{type: RegularExpression, value: '^/v[12]'}"]], has: ["exit code: 0", rule 0 compares]}
- policy: "limits: [{name: api, requests: 1, per: 1s, match: [{path: {value: /api/*}}]}]"
  edits: [*no-solvers, [AccessPolicy, RateLimitPolicy]]
  has: ["exit code: 1", "limits[0].match[0].path"]
- policy: "responseHeaders: {computed: [{name: A, value: b, when: {attribute: url.path, pattern: ^/a}}]}"
  edits: [*no-solvers, [AccessPolicy, TrafficPolicy]]
  has: ["exit code: 0", "when.pattern` compares"]
# Variables
- {policy: *guests, edits: [[guests, "'${GUESTS}'"]], has: ["exit code: 1", "anyOf[0]` has a variable without a value"]}
- {policy: *oidc, edits: [*spare, ["clientID: shop", "clientID: '${ID}'"]], has: ["exit code: 0", "clientID` has a variable"]}
- policy: "authentication: {anyOf: [{apiKey: {secretRefs: [{name: client}]}}]}"
  edits: [["token: canary", "token: '${canary}'"]]
  has: ["exit code: 0", "`token` of Secret `shop/client` has a variable"]
status -f -:
- {policy: "external: {backendRef: {name: auth, port: 80}, grpc: {}, onFailure: Allow}", has: [clients can send the headers]}
lint --open -f -:
- policy: *oidc
  edits: [*spare]
  has: ["exempt from shop/login: host id.shop.localhost", shop/solver rule 0]
  lacks: [shop/app rule, shop/auth rule]
- {policy: *oidc, edits: [*no-solvers], has: [nothing is reachable]}
- {policy: *proxy, edits: [*own], has: ["shop/auth:80 for AccessPolicy shop/login"]}
- policy: *firewall
  edits: [&lenient ["http:", "onFailure: Allow, http:"]]
  has: [open while the service of shop/login fails]
  lacks: [service decides]
diff OLD -:
- {policy: *oidc, change: [*spare], has: ["id.shop.localhost/: login required -> open\n", "app.shop.localhost/: login required, with other checks\n"]}
- {policy: *oidc, edits: [*spare], change: [["{hostnames: [id.shop.localhost]", "{hostnames: ['*.shop.localhost']"]], has: ["login required -> open"]}
- policy: *oidc
  edits: [["Solvers: true", "Solvers: false"]]
  change: [["Solvers: false", "Solvers: true"]]
  has: ["token: login required -> open for PathPrefix /.well-known/acme-challenge"]
  lacks: [may admit more]
- {policy: *oidc, change: [["clientID:", "userInfo: Never, clientID:"]], has: [may admit more, UserInfo not asked]}
- {policy: *oidc, change: [["clientID:", "session: {refresh: false}, clientID:"]], has: [may admit more, never refreshed]}
- {policy: *proxy, change: [*own], has: [may admit more, send PathPrefix /oauth2 to the service]}
- {policy: *firewall, change: [*lenient], has: ["service decides -> open", let requests pass]}
- {policy: *firewall, change: [*prefix], has: [may admit more, only the start]}
- {policy: *firewall, change: [&timeout ["http:", "timeout: 2s, http:"]], has: [wait 2s], lacks: [may admit more]}
- {policy: *firewall, edits: [*lenient], change: [*timeout], has: [may admit more]}
- policy: *oidc
  edits: [*team]
  change: [["name: groups", "name: groups, type: Prefix"]]
  has: [may admit more, groups beginning with staff]
# A further check makes another issuer vouch for the team's groups.
- policy: *oidc
  edits: [*team]
  change:
  - - "# END"
    - |
      ---
      apiVersion: postern.dev/v1alpha1
      kind: AccessPolicy
      metadata: {name: tokens, namespace: shop}
      spec:
        targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
        authentication: {anyOf: [{jwt: {issuer: "https://other.test", audiences: [shop]}}]}
  has: [may admit more]
route -f - http://app.shop.localhost/oauth2/start:
- {policy: *proxy, edits: [*own], has: ["shop/auth:80"], lacks: ["shop/app:80"]}
policy -f -:
- policy: >-
    authentication: {anyOf: [
    {oidc: {issuer: 'https://id.test', clientIDRef: {name: client}, endpoints: {token: 'https://id.test/t'},
    callbackURL: 'https://sso.shop.test/back', session: {cookieDomain: shop.test}}},
    {jwt: {issuer: 'https://id.test', types: [at+jwt], provider: {tokenSecretRef: {name: client}}}}]},
    authorization: {allow: [{claims: [{name: email, type: Suffix, anyOf: ['@shop.test']}],
    headers: [{name: X-Country, anyOf: [DE, FR]}], addresses: [192.0.2.0/24]}]}
  edits: [*team]
  has:
  - exempt the routes of ACME solvers
  - as client of Secret client, tokens at https://id.test/t
  - callback https://sso.shop.test/back
  - of the type at+jwt, provider asked with the token of Secret client
  - allow email ending with @shop.test, header x-country=DE or x-country=FR, network 192.0.2.0/24
  - use the identity that an earlier policy has verified
- {policy: *heir, has: [has rules on claims that no earlier policy verifies]}
