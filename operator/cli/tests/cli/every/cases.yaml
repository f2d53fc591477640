# A case adds or replaces objects, and can add `files`. It runs its `test` with its `options`, or else `postern status`.

parts:
  - &edge [{name: edge}]
  - &admin {name: admin, port: 80}
  - &web {name: web, port: 80}
  - &http {name: http, port: 80, protocol: HTTP}
  - &onRoute [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  - &onGateway [{group: gateway.networking.k8s.io, kind: Gateway, name: edge}]
  - &key {anyOf: [{apiKey: {secretRefs: [{name: keys}], from: [{header: x-key}]}}]}
  - &login {every: {backend: shop/admin}, expect: {protection: login}}
  - &filter {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: own}}

objects:
  - {kind: Gateway, name: edge, spec: {gatewayClassName: postern, listeners: [*http]}}
  - {kind: HTTPRoute, name: admin, spec: {parentRefs: *edge, rules: [{matches: [{path: {value: /admin}}], backendRefs: [*admin]}]}}
  - {kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{backendRefs: [*web]}]}}
  - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, authentication: *key}}

cases:
  - {name: proof, test: *login, code: 0, prints: [1 of 1 tests passed]}
  - {name: git-crypt, files: &locked {more.yaml: "\0GITCRYPT\0cipher"}, test: *login, code: 1, prints: [may have routes]}
  - {name: excluded git-crypt, files: *locked, options: --exclude more.yaml, test: *login, code: 0, prints: [1 of 1]}
  - {name: SOPS, files: {more.yaml: "apiVersion: ENC[a]\nkind: ENC[b]\n"}, test: *login, code: 1, prints: [may have routes]}
  - {name: Ansible Vault, files: {more.yaml: "$ANSIBLE_VAULT;1.1;AES256\n6162\n"}, test: *login, code: 1, prints: [may have routes]}
  - name: rewrite to a protected path
    objects:
      - kind: HTTPRoute
        name: old
        spec:
          parentRefs: *edge
          rules:
            - matches: [{path: {value: /v1}}]
              filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
              backendRefs: [*admin]
    test: {every: {pathPrefix: /admin}, expect: {protection: login}}
    code: 0
    prints: ["warning: HTTPRoute shop/old: rule 0"]
  - name: second route
    objects:
      - kind: HTTPRoute
        name: debug
        spec: {parentRefs: *edge, rules: [{matches: [{method: PUT, headers: [{name: x-debug, value: "1"}]}], backendRefs: [*admin]}]}
    test: *login
    code: 1
    prints: ["shop/debug rule 0 sends it to shop/admin:80\n    curl -X PUT -H 'x-debug: 1' http://other.example/\n"]
  - name: model in the body
    objects:
      - {kind: TrafficPolicy, name: models, spec: {targetRefs: *onGateway, modelRouting: {paths: [/v1]}}}
      - kind: HTTPRoute
        name: model
        spec: {parentRefs: *edge, rules: [{matches: [{headers: [{name: x-gateway-model-name, value: big}]}], backendRefs: [*admin]}]}
    test: *login
    code: 1
    prints: ["shop/model rule 0 sends it to shop/admin:80", "/v1 -X GET --json '{\"model\":\"big\"}'"]
  - name: picker of an open pool
    objects:
      - &pool
        kind: InferencePool
        name: llama
        spec: {selector: {matchLabels: {app: llama}}, targetPorts: [{number: 8000}], endpointPickerRef: {name: admin, port: {number: 80}}}
      - kind: HTTPRoute
        name: web
        spec: {parentRefs: *edge, rules: &toPool [{backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: llama}]}]}
    test: *login
    code: 1
    prints: ["shows it to shop/admin@picker:80, the picker of InferencePool/shop/llama:8000"]
  - name: picker of a protected pool
    objects: [*pool, {kind: HTTPRoute, name: admin, spec: {parentRefs: *edge, hostnames: [a.test], rules: *toPool}}]
    test: *login
    code: 0
    prints: [1 of 1 tests passed]
  - name: exemptions of two policies
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, authentication: *key, exempt: [{path: {value: /admin/up}}]}}
      - {kind: AccessPolicy, name: all, spec: {targetRefs: *onGateway, authentication: *key, exempt: [{hostnames: [a.test]}]}}
    test: {every: {backend: shop/admin}, except: [{path: /admin/up}], expect: {protection: login}}
    code: 1
    prints: ["curl http://a.test/admin/up/\n"]
  - name: trusted clients
    objects: &trusting
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, authentication: *key, trustedAddresses: [10.1.0.0/16]}}
    test: {every: {backend: shop/admin}, exceptClients: [10.1.7.0/24], expect: {protection: login}}
    code: 1
    prints: ["/admin  # from 10.1.0.0"]
  - name: excepted clients
    objects: *trusting
    test: {every: {backend: shop/admin}, exceptClients: [10.0.0.0/8], expect: {protection: login}}
    code: 0
  - name: mirror
    objects:
      - kind: HTTPRoute
        name: web
        spec: {parentRefs: *edge, rules: [{backendRefs: [*web], filters: [{type: RequestMirror, requestMirror: {backendRef: *admin}}]}]}
    test: *login
    code: 1
    prints: ["without it: shop/web rule 0 mirrors it"]
  - name: standby
    objects: [{kind: BackendPolicy, name: web, spec: {targetRefs: [{group: "", kind: Service, name: web}], fallback: *admin}}]
    test: *login
    code: 1
    prints: ["# while shop/web:80 has no healthy endpoint"]
  - name: failover to a backend without weight
    objects:
      - {kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{backendRefs: [*web, {name: admin, port: 80, weight: 0}]}]}}
      - {kind: TrafficPolicy, name: all, spec: {targetRefs: *onGateway, balancing: {failover: true}}}
    test: *login
    code: 1
    prints: ["# after a failover"]
  - name: TCP route
    objects: &tcp
      - {kind: Gateway, name: edge, spec: {gatewayClassName: postern, listeners: [*http, {name: raw, port: 81, protocol: TCP}]}}
      - {kind: TCPRoute, name: raw, spec: {parentRefs: *edge, rules: [{backendRefs: [*admin]}]}}
    test: {every: {backend: shop/admin}, except: [{path: /}], expect: {protection: login}}
    code: 1
    prints: [a connection without it, "curl http://other.example:81/"]
  - {name: excepted port, objects: *tcp, test: {every: {backend: shop/admin}, except: [{port: 81}], expect: {protection: login}}, code: 0}
  - name: asterisk
    objects:
      - kind: HTTPRoute
        name: admin
        spec: {parentRefs: *edge, rules: [{matches: [{path: {type: RegularExpression, value: /.*}}], backendRefs: [*admin]}]}
    test: {every: {}, expect: {protection: login}}
    code: 1
    prints: ["    curl -X OPTIONS http://other.example --request-target '*'"]
  - name: service that fails open
    objects: &asking
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, external: {backendRef: *web, http: {}, onFailure: Allow}}}
    test: {every: {backend: shop/admin}, expect: {protection: external}}
    code: 1
    prints: ["# while the authorization service fails"]
  - name: backend that is also a service
    objects: *asking
    test: {every: {backend: shop/web}, expect: {namespace: shop}}
    code: 1
    prints: ["also calls shop/web:80"]
  - name: pages of a service
    objects:
      - kind: AccessPolicy
        name: staff
        spec: {targetRefs: *onGateway, external: {backendRef: *web, forwardAuth: {path: /check, ownPathPrefix: /oauth2}}}
    test: {every: {gateway: shop/edge}, expect: {protection: external}}
    code: 1
    prints: ["    curl http://other.example/oauth2"]
  - name: direct response
    objects:
      - {kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{filters: [*filter]}]}}
      - {kind: HTTPFilter, name: own, spec: {type: DirectResponse, directResponse: {statusCode: 200}}}
    test: {every: {host: a.test}, expect: {protection: login}}
    code: 1
    prints: ["shop/web rule 0 responds to it\n    curl http://a.test/"]
  - name: rewrite before routing
    objects:
      - kind: Gateway
        name: edge
        spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP, filters: {requests: [*filter]}}]}
      - {kind: HTTPFilter, name: own, spec: {type: RegexRewrite, regexRewrite: {pattern: ^/admin/old, substitution: /old}}}
    test: {every: {pathPrefix: /admin}, expect: {protection: login}}
    code: 1
    prints: [found no proof]
  - name: exhausted budget
    objects:
      - kind: HTTPRoute
        name: web
        spec:
          parentRefs: *edge
          rules: [{matches: [{path: {type: RegularExpression, value: ".*a.{24}"}}], backendRefs: [*web]}]
    test: {every: {pathPrefix: /admin}, expect: {protection: login}}
    code: 1
    prints: [found no proof, regular expressions are too large]
  - name: missing Service
    objects: &serviceless [{kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{backendRefs: [{name: gone, port: 80}]}]}}]
    test: &all {every: {}, expect: {protection: login}}
    code: 1
    prints: [a cluster may serve more, shop/gone]
  - {name: assumed Service, objects: *serviceless, options: --assume Service/shop/gone, test: *all, code: 1, prints: ["to shop/gone:80"]}
  - {name: assumed Service of others, objects: *serviceless, options: --assume Service/shop/gone, test: *login, code: 0}
  - name: missing Service of another host
    objects: &blog
      - {kind: HTTPRoute, name: blog, spec: {parentRefs: *edge, hostnames: [blog.test], rules: &gone [{backendRefs: [{name: gone, port: 80}]}]}}
    test: &ofHost {every: {host: shop.test, backend: shop/admin}, expect: {protection: login}}
    code: 0
  - {name: missing Service of all hosts, objects: *serviceless, test: *ofHost, code: 1, prints: [shop/gone]}
  - {name: missing Service that may be an alias, objects: *blog, test: *login, code: 1, prints: [shop/gone]}
  - name: missing Service below a wildcard
    objects: *blog
    test: {every: {host: "*.test"}, expect: {namespace: shop}}
    code: 1
    prints: [shop/gone]
  - name: missing objects at another Gateway
    objects: &inner
      - {kind: Gateway, name: inner, spec: {gatewayClassName: postern, listeners: [*http]}}
      - {kind: HTTPRoute, name: blog, spec: {parentRefs: [{name: inner}], rules: *gone}}
      - kind: AccessPolicy
        name: blog
        spec:
          targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: blog}]
          authentication: {anyOf: [{basic: {secretRef: {name: gone}}}]}
    test: {every: {gateway: shop/edge}, expect: {namespace: shop}}
    code: 0
  - name: missing objects at the selected Gateway
    objects: *inner
    test: {every: {gateway: shop/inner}, expect: {namespace: shop}}
    code: 1
    prints: [shop/gone]
  - name: missing Secret
    objects: &secretless
      - kind: AccessPolicy
        name: staff
        spec:
          targetRefs: *onRoute
          trustedAddresses: [10.0.0.0/8]
          authentication: {anyOf: [{apiKey: {secretRefs: [{name: gone}], from: [{header: x-key}]}}]}
    test: *login
    code: 1
    prints: [a cluster may serve more, shop/gone]
  - {name: assumed Secret, objects: *secretless, options: --assume-secrets, test: *login, code: 1, prints: ["# from 10.0.0.0"]}
  - name: missing filter
    objects: [{kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{filters: [*filter], backendRefs: [*admin]}]}}]
    test: *login
    code: 1
    prints: [a cluster may serve more, shop/own]
  - name: missing certificate
    objects:
      - kind: Gateway
        name: edge
        spec:
          gatewayClassName: postern
          listeners: [*http, {name: tls, port: 443, protocol: TLS, tls: {mode: Terminate, certificateRefs: [{name: gone}]}}]
      - {kind: TLSRoute, name: raw, spec: {parentRefs: *edge, hostnames: [a.test], rules: [{backendRefs: [*admin]}]}}
    test: *login
    code: 1
    prints: [a connection without it]
  - name: missing Gateway
    objects: &orphan [{kind: HTTPRoute, name: side, spec: {parentRefs: [{name: gone}], rules: [{backendRefs: [*web]}]}}]
    test: *login
    code: 1
    prints: ["Gateway shop/gone, a parent of HTTPRoute shop/side, is not in the input"]
  - {name: one Gateway, objects: *orphan, test: {every: {gateway: shop/edge}, expect: {namespace: shop}}, code: 0}
  - {name: guessed Gateway, objects: *orphan, options: --assume-gateways, test: *login, code: 1, prints: [of a Gateway are guessed]}
  - name: missing labels of a namespace
    objects:
      - kind: Gateway
        name: inner
        spec:
          gatewayClassName: postern
          listeners: [{name: a, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {a: b}}}}}]
      - {kind: HTTPRoute, name: side, spec: {parentRefs: [{name: inner}], rules: [{backendRefs: [*admin]}]}}
    test: *login
    code: 1
    prints: [NotAllowedByListeners]
  - name: unread Ingress
    objects: [{kind: Ingress, name: side, spec: {defaultBackend: {service: {name: admin, port: {number: 80}}}}}]
    test: *login
    code: 1
    prints: [Ingresses were not read]
  - name: two versions of a route
    objects:
      - {kind: HTTPRoute, name: web, spec: &open {parentRefs: *edge, rules: [{backendRefs: [*admin]}]}}
      - {kind: HTTPRoute, name: web, spec: &usual {parentRefs: *edge, rules: [{backendRefs: [*web]}]}}
    test: *login
    code: 1
    prints: [HTTPRoute shop/web is defined more than once]
  - name: tie between routes without an age
    objects: [{kind: HTTPRoute, name: zoo, spec: *open}]
    test: *login
    code: 1
    prints: ["only if it is the older route, and otherwise shop/zoo rule 0 sends it to shop/admin:80"]
  - name: tie that age decides
    objects:
      - {kind: HTTPRoute, name: web, created: "2020-01-01T00:00:00Z", spec: *usual}
      - {kind: HTTPRoute, name: zoo, created: "2021-01-01T00:00:00Z", spec: *open}
    test: *login
    code: 0
  - {name: typo, test: {every: {backend: shop/amdin}, expect: {protection: login}}, code: 1, prints: [selects no request]}
  - {name: all excepted, test: {every: {}, except: [{pathPrefix: /}], expect: {scheme: https}}, code: 1, prints: [selects no request]}
  - {name: no expectation, test: {every: {}, expect: {}}, code: 3, prints: [expects nothing]}
  - {name: unknown field, test: {every: {hots: a}, expect: {scheme: https}}, code: 3, prints: [hots, line 1]}
  - {name: wildcard, test: {every: {path: /a/*}, expect: {scheme: https}}, code: 3, prints: [is not a path]}

  - {name: a longer prefix shadows nothing, code: 0, omits: [gets no requests]}
  - name: shadowed expression
    objects:
      - kind: HTTPRoute
        name: users
        spec:
          parentRefs: *edge
          rules:
            - {matches: [{path: {type: RegularExpression, value: "/admin/[0-9]+"}}], backendRefs: [*web]}
            - {matches: [{path: {type: RegularExpression, value: /admin.*}}], backendRefs: [*web]}
    code: 0
    prints: ["Rule 0 match 0 gets no requests: HTTPRoute `shop/admin` takes `GET http://other.example/admin/0` (decided by: prefix"]
    omits: [ule 1 match]
  - name: shadowed on one of two listeners
    objects:
      - {kind: Gateway, name: edge, spec: {gatewayClassName: postern, listeners: [*http, {name: other, port: 81, protocol: HTTP}]}}
      - {kind: HTTPRoute, name: first, spec: {parentRefs: [{name: edge, sectionName: http}], rules: [{backendRefs: [*web]}]}}
    code: 0
    omits: [gets no requests]
  - name: shadowed by a route that names the host of the listener
    objects:
      - {kind: Gateway, name: edge, spec: {gatewayClassName: postern, listeners: [{name: a, port: 80, protocol: HTTP, hostname: a.test}]}}
      - {kind: HTTPRoute, name: web, spec: {parentRefs: *edge, hostnames: [a.test], rules: [{backendRefs: [*web]}]}}
    code: 0
    prints: ["`shop/web` takes `GET http://a.test/admin` (decided by: exact hostname)"]
  - name: grounds of a proof
    objects:
      - kind: AccessPolicy
        name: elsewhere
        spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}], authentication: *key}
    test: {every: {pathPrefix: /admin}, expect: {protection: login, policy: shop/staff}}
    code: 0
    prints: ["it rests on AccessPolicy shop/staff\n"]
  - name: another policy than the named one
    objects:
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, authentication: *key, exempt: [{path: {value: /admin/up}}]}}
      - {kind: AccessPolicy, name: all, spec: {targetRefs: *onGateway, authentication: *key}}
    test: {every: {backend: shop/admin}, expect: {policy: shop/staff}}
    code: 1
    prints: ["policy: expected shop/staff", "/admin/up  # with valid credentials"]
  - name: list of allowed networks
    objects: [{kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, addresses: {allow: [10.0.0.0/8, "::1/128"]}}}]
    test: &restricted {every: {backend: shop/admin}, expect: {protection: restricted}}
    code: 0
  - name: list that only denies
    objects: [{kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, addresses: {deny: [10.0.0.0/8]}}}]
    test: *restricted
    code: 1
    prints: [curl]
  - name: list that allows everybody
    objects: [{kind: AccessPolicy, name: staff, spec: {targetRefs: *onRoute, addresses: {allow: [0.0.0.0/1, 128.0.0.0/1]}}}]
    test: *restricted
    code: 1
    prints: [curl]
  - name: rule that allows everybody a path
    objects: &partlyPublic
      - kind: AccessPolicy
        name: staff
        spec: {targetRefs: *onRoute, authorization: {allow: [{addresses: [10.0.0.0/8]}, {paths: [{value: /admin/up}]}]}}
    test: *restricted
    code: 1
    prints: ["curl http://other.example/admin/up"]
  - name: other paths beside such a rule
    objects: *partlyPublic
    test: {every: {backend: shop/admin}, except: [{pathPrefix: /admin/up}], expect: {protection: restricted}}
    code: 0
  - name: second Service of the same pods
    objects: &twins
      - &pods {kind: Service, name: app, spec: {selector: {app: a}, ports: [{port: 80, targetPort: 8080}]}}
      - &toPods {kind: HTTPRoute, name: admin, spec: {parentRefs: *edge, hostnames: [a.test], rules: [{backendRefs: [{name: app, port: 80}]}]}}
      - &toTwin {kind: HTTPRoute, name: web, spec: {parentRefs: *edge, rules: [{backendRefs: [{name: twin, port: 8080}]}]}}
      - {kind: Service, name: twin, spec: {selector: {app: a, track: next}, ports: [{port: 8080}]}}
    test: &ofPods {every: {backend: shop/app}, expect: {protection: login}}
    code: 1
    prints: ["shop/twin:8080 can have the endpoints of shop/app"]
  - name: excepted second Service
    objects: *twins
    test: {every: {backend: shop/app}, except: [{backend: shop/twin}], expect: {protection: login}}
    code: 0
  - name: Service of other pods
    objects: [*pods, *toPods, *toTwin, {kind: Service, name: twin, spec: {selector: {app: b}, ports: [{port: 8080}]}}]
    test: *ofPods
    code: 0
  - name: Service of another port
    objects: [*pods, *toPods, *toTwin, {kind: Service, name: twin, spec: {selector: {app: a}, ports: [{port: 8080, targetPort: 9090}]}}]
    test: *ofPods
    code: 0
