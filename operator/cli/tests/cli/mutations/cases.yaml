# A case edits its `objects`, those of a `file`, the `annotations` of the Ingress below, and the controller's `configMap`. The objects
# of `beside`, `forCases` and ../standalone/tests/mistakes/samples/base.yaml stay as they are. Of objects with the same name, the
# first counts.
#
# A case with `probes` is served, and may name no backends but the mocks `app`, `canary` and `checker`.
# Each run makes the `pinned` edits. `diff` has to report them, and they have to admit a probe if there is any.

# The inputs of other tests. They are never served.
borrowed:
  - ../standalone/tests/mistakes/samples/*.yaml
  - ../translate/tests/golden/*.in.yaml
  - ../translate/tests/ingress/*.in.yaml
  - ../translate/tests/oracle/seeds.yaml

parts:
  - &web [{name: web}]
  - &app {name: app, port: 80}
  - &canary {name: canary, port: 80}
  - &http {name: main, port: 80, protocol: HTTP}
  - &https {name: tls, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: values}]}}
  - &onRoute [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: open}]
  - &onGateway [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  - &check {type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: checker, port: 80}, http: {}}}
  - &own {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: own}}
  - &withOwn {kind: HTTPRoute, name: open, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{filters: [*own], backendRefs: [*app]}]}}
  - &withParameters
    kind: Gateway
    name: web
    spec: {gatewayClassName: postern, listeners: [*http], infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: own}}}
  - &class
    kind: GatewayClass
    metadata: {name: postern}
    spec:
      controllerName: postern.dev/gateway-controller
      parametersRef: {group: postern.dev, kind: PosternParameters, name: defaults, namespace: platform}
  - &defaults {kind: PosternParameters, name: platform/defaults, spec: {dataPlane: {maxHeadBytes: 8192}}}
  - &notExempt {kind: Namespace, metadata: {name: shop, labels: {team: shop, open: "false"}}}
  - &onClass
    - group: gateway.networking.k8s.io
      kind: GatewayClass
      name: postern
      exemptNamespaces: {matchLabels: {team: shop, open: "true"}}
  - &401 {send: "GET http://shop.test/", status: 401}
  - &403 {send: "GET http://shop.test/", status: 403}
  - &rules [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
  - &withTls {kind: Ingress, name: shop, spec: {rules: *rules, tls: [{hosts: [shop.test], secretName: values}]}}

forCases:
  - {kind: Service, name: app, spec: {selector: {app: shop}, clusterIP: 10.96.0.1, ports: [{name: web, port: 80}]}}
  - {kind: Service, name: canary, spec: {selector: {app: shop}, ports: [{port: 80}]}}
  - {kind: Service, name: checker, spec: {ports: [{port: 80}]}}

forIngresses:
  - {kind: ConfigMap, name: edge/controller, data: {allow-snippet-annotations: "true", annotations-risk-level: Critical}}
  - {kind: Secret, name: values, stringData: {tls.crt: "@certificate shop.test", tls.key: "@key shop.test"}}
  - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [*http, *https]}}
  - kind: IngressClass
    metadata: {name: nginx, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
    spec:
      controller: postern.dev/ingress-controller
      parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}

ingress: {kind: Ingress, name: shop, spec: {rules: *rules}}

cases:
  - {name: alternative, file: ../standalone/tests/mistakes/samples/alternative.yaml, probes: [*401]}
  - name: certificates
    file: ../standalone/tests/mistakes/samples/certificates.yaml
    probes:
      - {send: "GET https://shop.test:443/", gateway: partners, status: 0}
      - {send: "GET https://shop.test:444/", gateway: partners, status: 0}
      - {send: "GET https://shop.test:445/", gateway: partners, status: 0}
  - name: clients
    file: ../standalone/tests/mistakes/samples/clients.yaml
    probes: [*403, {send: "GET http://shop.test/health?deep=all", status: 403}]
  - name: filters
    file: ../standalone/tests/mistakes/samples/filters.yaml
    probes:
      - {send: "GET http://shop.test/admin", status: 401}
      - {send: "GET http://shop.test/metrics", status: 500}
      - {send: "GET http://pay.test/", status: 302}
  - {name: ingresses, file: ../standalone/tests/mistakes/samples/ingresses.yaml, probes: [{send: "GET http://blog.test/admin", status: 403}]}
  - name: routes
    file: ../standalone/tests/mistakes/samples/routes.yaml
    probes:
      - {send: "GET http://shop.test/admin/users", status: 401}
      - {send: "GET http://staff.test/ops/a", status: 401}
      - {send: "DELETE http://shop.test/", status: 401}
      - {send: "GET http://shop.test/?debug=all", status: 401}
  - {name: selected, file: ../standalone/tests/mistakes/samples/selected.yaml, probes: [{send: "GET http://shop.test/admin", status: 403}]}
  - {name: sets, file: ../standalone/tests/mistakes/samples/sets.yaml, probes: [{send: "GET http://team.test/", status: 403}]}
  - name: filter of a backendRef
    objects:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [{name: app, port: 80, filters: [*check]}]}]}
    probes: [*401]
    pinned: [remove HTTPRoute open/spec/rules/0/backendRefs/0/filters]
  - name: canary without that filter
    objects:
      - kind: HTTPRoute
        name: open
        spec:
          parentRefs: *web
          hostnames: [shop.test]
          rules: [{backendRefs: [{name: app, port: 80, filters: [*check]}, {name: canary, port: 80, weight: 0}]}]
    probes: [*401]
    pinned: [change HTTPRoute open/spec/rules/0/backendRefs/1/weight]
  - name: filter of a listener
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{name: main, port: 80, protocol: HTTP, filters: {requests: [*check]}}]}}
    probes: [*401]
  - name: token
    objects:
      - kind: HTTPFilter
        name: own
        spec: {type: Claims, claims: {optional: false, jwt: {issuer: "https://login.test", claimsToHeaders: [{claim: sub, header: x-user}]}}}
    beside: [*withOwn]
    probes: [*401]
  - name: direct refusal
    objects:
      - {kind: HTTPFilter, name: own, spec: {type: DirectResponse, directResponse: {statusCode: 403}}}
      - {kind: HTTPRoute, name: open, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{filters: [*own]}]}}
    probes: [*403]
  - name: refusal by a listener
    objects:
      - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{name: main, port: 80, protocol: HTTP, filters: {requests: [*own]}}]}}
    beside: [{kind: HTTPFilter, name: own, spec: {type: DirectResponse, directResponse: {statusCode: 403}}}]
    probes: [*403]
    pinned: [remove Gateway web/spec/listeners/0/filters]
  - name: failing service
    objects:
      - {kind: AccessPolicy, name: own, spec: {targetRefs: *onRoute, external: {backendRef: *app, grpc: {}, onFailure: Deny}}}
    probes: [{send: "GET http://shop.test/", status: 503}]
  - name: rules
    objects:
      - kind: AccessPolicy
        name: own
        spec:
          targetRefs: *onRoute
          csrf: {}
          authorization:
            allow: [{paths: [{value: /public}]}, {addresses: [192.0.2.0/24], methods: [GET]}]
            deny: [{paths: [{value: /public/drafts}]}]
    probes:
      - *403
      - {send: "GET http://shop.test/public/drafts/a", status: 403}
      - {send: "POST http://shop.test/public", header: "origin: https://other.test", status: 403}
  - name: replaceable
    objects:
      - kind: AccessPolicy
        name: all
        spec: {targetRefs: *onGateway, replaceable: false, trustedAddresses: [192.0.2.0/24], authentication: {anyOf: [{basic: {secretRef: {name: values}}}]}}
    beside: [{kind: AccessPolicy, name: own, spec: {targetRefs: *onRoute, addresses: {allow: [0.0.0.0/0]}}}]
    probes: [*401]
  - name: proxies
    objects: [{kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [127.0.0.0/8], clientAddress: {from: Hops, hops: 1}}}}]
    beside: [*withParameters, {kind: AccessPolicy, name: own, spec: {targetRefs: *onRoute, addresses: {deny: [192.0.2.7]}}}]
    probes: [{send: "GET http://shop.test/", header: "x-forwarded-for: 192.0.2.7", status: 403}]
  - name: connections
    objects:
      - {kind: AccessPolicy, name: own, spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: db}], addresses: {allow: [192.0.2.0/24]}}}
      - {kind: TCPRoute, name: db, spec: {parentRefs: *web, rules: [{backendRefs: [*app]}]}}
    beside: [{kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{name: db, port: 5432, protocol: TCP}]}}]
    probes: [{send: "GET tcp://shop.test:5432/", status: 0}]
  - name: rate
    objects: [{kind: RateLimitPolicy, name: own, spec: {targetRefs: *onRoute, mode: Enforce, limits: [{name: all, requests: 1, per: 1h}]}}]
    probes: [{send: "GET http://shop.test/", after: 1, status: 429}]
  - name: body
    objects: [{kind: TrafficPolicy, name: own, spec: {targetRefs: *onRoute, requestBody: {max: 10}}}]
    probes: [{send: "POST http://shop.test/", bytes: 11, status: 413}]
    pinned: [change TrafficPolicy own/spec/requestBody/max]
  - name: guard of a class
    objects:
      - *class
      - *notExempt
      - {kind: AccessPolicy, name: platform/company, spec: {targetRefs: *onClass, addresses: {allow: [192.0.2.0/24]}}}
    beside: [*defaults]
    probes: [*403]
    pinned:
      - remove AccessPolicy company
      - change AccessPolicy company/metadata/namespace
      - change AccessPolicy company/spec/targetRefs/0/name
      - change AccessPolicy company/spec/targetRefs/0/exemptNamespaces/matchLabels/open
      - remove AccessPolicy company/spec/targetRefs/0/exemptNamespaces/matchLabels/open
      - change Namespace shop/metadata/labels/open
      - remove GatewayClass postern/spec/parametersRef
  - name: rate of a class
    objects:
      - {kind: RateLimitPolicy, name: platform/company, spec: {targetRefs: *onClass, limits: [{name: all, requests: 1, per: 1h}]}}
    beside: [*class, *defaults, *notExempt]
    probes: [{send: "GET http://shop.test/", after: 1, status: 429}]
    pinned: [change RateLimitPolicy company/spec/targetRefs/0/exemptNamespaces/matchLabels/open]
  - name: body of a class
    objects:
      - {kind: TrafficPolicy, name: platform/company, spec: {targetRefs: *onClass, requestBody: {max: 10}, enforce: [requestBody]}}
    beside: [*class, *defaults, *notExempt]
    probes: [{send: "POST http://shop.test/", bytes: 11, status: 413}]
    pinned: [change TrafficPolicy company/spec/targetRefs/0/exemptNamespaces/matchLabels/open]
  - name: TLS of a class
    objects: [{kind: PosternParameters, name: platform/defaults, spec: {tls: {minVersion: "1.3"}}}]
    beside: [*class, {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [*http, *https]}}]
    pinned: [change PosternParameters defaults/spec/tls/minVersion, remove PosternParameters defaults/spec/tls]
  - name: head
    objects: [{kind: PosternParameters, name: own, spec: {dataPlane: {maxHeadBytes: 8192}}}]
    beside: [*withParameters]
    probes: [{send: "GET http://shop.test/", padding: 8200, status: 431}]
    pinned: [remove PosternParameters own/spec/dataPlane/maxHeadBytes]
  - name: auth-url
    annotations: {auth-url: "http://checker.shop.svc.cluster.local/"}
    probes: [*401]
    pinned: [remove Ingress shop/metadata/annotations/auth-url]
  - name: allowlist
    annotations: {whitelist-source-range: 192.0.2.0/24}
    probes: [*403]
    pinned: [remove Ingress shop/metadata/annotations/whitelist-source-range]
  - name: password
    annotations: {auth-type: basic, auth-secret: values, auth-secret-type: auth-file, auth-realm: staff, satisfy: all, allowlist-source-range: 0.0.0.0/0}
    probes: [*401]
  - {name: snippet, annotations: {configuration-snippet: "deny all;"}, probes: [*403]}
  - {name: global login, configMap: {global-auth-url: "http://checker.shop.svc.cluster.local/"}, probes: [*401]}
  - {name: blocked network, configMap: {block-cidrs: 0.0.0.0/0}, probes: [*403]}
  - {name: blocked agent, configMap: {block-user-agents: bot}, probes: [{send: "GET http://shop.test/", header: "user-agent: bot", status: 403}]}
  - {name: only HTTPS, configMap: {force-ssl-redirect: "true"}, probes: [{send: "GET http://shop.test/", status: 308}]}

  - name: destination
    objects:
      - {kind: Service, name: app, metadata: {annotations: {postern.dev/serve-at: app.test}}, spec: {selector: {app: blue}, ports: [{port: 80, targetPort: 3000}]}}
    pinned:
      - remove Service app/spec/selector
      - change Service app/spec/selector/app
      - change Service app/spec/ports/0/targetPort
      - change Service app/metadata/annotations/postern.dev~1serve-at
  - name: failover
    objects:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [*app, {name: canary, port: 80, weight: 0}]}]}
    beside: [{kind: TrafficPolicy, name: own, spec: {targetRefs: *onRoute, balancing: {failover: true}}}]
    pinned: [remove HTTPRoute open/spec/rules/0/backendRefs/1]
  - name: default backend
    annotations: {default-backend: canary}
    pinned: [change Ingress shop/metadata/annotations/default-backend]
  - name: parameters
    objects:
      - kind: PosternParameters
        name: own
        spec:
          backends: {roundRobin: true}
          dataPlane:
            timeouts: {backendIdle: 5s}
            cache: 16Mi
            grpcWeb: false
            requestId: {header: x-id}
            ingressHeaders:
              {useForwardedHeaders: true, generateRequestId: false, enableUnderscores: true, ignoreInvalid: false, trustOnlyForIngresses: true, httpPort: 81}
          telemetry:
            accessLog:
              format: Template
              template: $status
              connectionTemplate: $status
              escape: None
              provider: {backendRef: {name: checker, namespace: shop, port: 80}}
              filter: {skipTargets: [/health], skipUnrouted: true}
              samplingRate: {numerator: 1, denominator: 10}
            metrics:
              ingressNginx:
                {enabled: true, controllerClass: nginx, perHost: false, statusClasses: true, timeBucketsMilliseconds: [5], lengthBuckets: [10],
                 exclude: [nginx_ingress_controller_requests]}
            tracing:
              provider: {backendRef: {group: "", kind: Service, name: checker, port: 80}, protocol: HTTP, headersSecretName: keys}
              routes: [{route: HTTPRoute/shop/open, samplingRate: {numerator: 1, denominator: 10}}]
    beside: [*withParameters]
    pinned: [change PosternParameters own/spec/dataPlane/timeouts/backendIdle]
  - name: keys for the Gateway
    configMap:
      {client-body-timeout: "20", client-header-buffer-size: 2k, large-client-header-buffers: 4 16k, keep-alive: "20", load-balance: ewma,
       enable-underscores-in-headers: "true", ignore-invalid-headers: "false", generate-request-id: "false", use-http2: "false",
       http2-max-concurrent-streams: "20", worker-shutdown-timeout: 20s, ssl-protocols: TLSv1.3, ssl-ecdh-curve: X25519,
       enable-real-ip: "true", forwarded-for-header: X-Client, proxy-real-ip-cidr: 192.0.2.0/24, forwarded-host-header: X-Forwarded-Host,
       allow-backend-server-header: "true", server-tokens: "false"}
    pinned: [remove ConfigMap controller/data/enable-underscores-in-headers]
  - name: keys for logs
    configMap:
      {access-log-path: /dev/stdout, http-access-log-path: /dev/stdout, stream-access-log-path: /dev/stdout, disable-access-log: "false",
       disable-http-access-log: "false", disable-stream-access-log: "false", enable-access-log-for-default-backend: "true",
       log-format-escape-json: "false", log-format-escape-none: "false", log-format-stream: $status, log-format-upstream: $status,
       skip-access-log-urls: /health}
  - name: keys for logins
    configMap:
      {global-auth-url: "http://checker.shop.svc.cluster.local/", global-auth-always-set-cookie: "true", global-auth-cache-duration: 200 7m,
       global-auth-cache-key: $http_authorization, global-auth-method: POST, global-auth-request-redirect: /home,
       global-auth-response-headers: X-User, global-auth-signin: "https://login.test/", global-auth-signin-redirect-param: next,
       global-auth-snippet: "proxy_set_header X-Team 1;", block-referers: other.test, whitelist-source-range: 192.0.2.0/24,
       denylist-source-range: 192.0.2.7}
  - name: keys for exemptions
    configMap: {global-auth-url: "http://checker.shop.svc.cluster.local/", no-auth-locations: /, no-tls-redirect-locations: /}
    beside: [*withTls]
  - name: keys for responses
    configMap:
      {add-headers: shop/headers, hide-headers: X-Debug, enable-brotli: "true", brotli-min-length: "300", brotli-types: text/css,
       hsts: "true", hsts-include-subdomains: "false", hsts-max-age: "600", hsts-preload: "true", http-redirect-code: "301",
       ssl-redirect: "true", preserve-trailing-slash: "true", proxy-cookie-domain: a.test b.test, proxy-cookie-path: /a /b,
       proxy-redirect-from: "http://a.test/", proxy-redirect-to: "http://b.test/", ssl-ciphers: ECDHE-ECDSA-AES256-GCM-SHA384}
    beside: [*withTls, &headers {kind: ConfigMap, name: headers, data: {X-Team: shop}}]
  - name: keys for backends
    configMap:
      {proxy-set-headers: shop/headers, proxy-add-original-uri-header: "true", compute-full-forwarded-for: "true", use-forwarded-headers: "true",
       proxy-body-size: 2m, proxy-connect-timeout: "2", proxy-http-version: "1.1", proxy-next-upstream: error http_503,
       proxy-next-upstream-tries: "2", proxy-read-timeout: "70", proxy-send-timeout: "70", proxy-request-buffering: "off",
       retry-non-idempotent: "true", service-upstream: "false", upstream-hash-by: $request_uri, use-gzip: "true", gzip-disable: msie6,
       gzip-min-length: "300", gzip-types: text/css, location-snippet: "add_header X-A 1;", server-snippet: "more_set_headers 'X-B: 1';"}
    beside: [*headers]
  - name: keys for annotations
    configMap:
      {allow-cross-namespace-resources: "true", allow-snippet-annotations: "true", annotations-risk-level: Critical,
       annotation-value-word-blocklist: app, global-allowed-response-headers: X-Team, limit-conn-status-code: "429",
       limit-req-status-code: "429", custom-http-errors: "404", disable-proxy-intercept-errors: "false", relative-redirects: "true",
       proxy-ssl-location-only: "true"}
    annotations:
      {custom-headers: edge/headers, limit-rps: "5", limit-connections: "5", default-backend: canary, app-root: /home,
       configuration-snippet: "add_header X-A 1;"}
    beside: [{kind: ConfigMap, name: edge/headers, data: {X-Team: shop}}]

  # The fields that no other test uses, mostly because they have the same type as one that it does use.
  - name: fields of HTTPRoutes
    objects:
      - kind: HTTPRoute
        name: open
        spec:
          parentRefs: &parents [{group: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, port: 80}]
          useDefaultGateways: None
          rules:
            - filters: &common
                - {type: RequestHeaderModifier, requestHeaderModifier: &modifier {add: [{name: a, value: a}], set: [{name: b, value: b}], remove: [c]}}
                - {type: ResponseHeaderModifier, responseHeaderModifier: *modifier}
                - {type: RequestMirror, requestMirror: {backendRef: &full {group: "", kind: Service, name: canary, namespace: shop, port: 80}, percent: 5}}
                - {type: RequestMirror, requestMirror: {backendRef: *canary, fraction: {numerator: 1, denominator: 3}}}
              backendRefs: [{name: app, port: 80, filters: *common}]
  - name: checks of backendRefs
    objects:
      - kind: HTTPRoute
        name: open
        spec:
          parentRefs: *web
          rules:
            - backendRefs:
                - name: app
                  port: 80
                  filters:
                    - &cors
                      type: CORS
                      cors: {allowOrigins: ["https://a.test"], allowCredentials: true, allowHeaders: [a], allowMethods: [PUT], exposeHeaders: [b], maxAge: 9}
                    - &byHttp
                      type: ExternalAuth
                      externalAuth:
                        {protocol: HTTP, backendRef: *full, forwardBody: {maxSize: 9}, http: {path: /a, allowedHeaders: [a], allowedResponseHeaders: [b]}}
                - {name: app, port: 80, filters: [&byGrpc {type: ExternalAuth, externalAuth: {protocol: GRPC, backendRef: *full, grpc: {allowedHeaders: [a]}}}]}
  - name: paths
    objects:
      - kind: HTTPRoute
        name: open
        spec:
          parentRefs: *web
          rules:
            - {filters: &prefixed [{type: URLRewrite, urlRewrite: {path: &prefix {type: ReplacePrefixMatch, replacePrefixMatch: /a}}}], backendRefs: [*app]}
            - filters: &moved [{type: RequestRedirect, requestRedirect: {path: &whole {type: ReplaceFullPath, replaceFullPath: /a}}}]
            - filters: &redirect [{type: RequestRedirect, requestRedirect: {scheme: https, hostname: a.test, port: 81, statusCode: 301, path: *prefix}}]
            - filters: &rewrite [{type: URLRewrite, urlRewrite: {hostname: a.test, path: *whole}}, *cors]
              backendRefs: [*app]
              retry: {backoff: 10ms}
              timeouts: {backendRequest: 2s}
            - backendRefs: [{name: app, port: 80, filters: *prefixed}]
            - backendRefs: [{name: app, port: 80, filters: *moved}]
            - backendRefs: [{name: app, port: 80, filters: *redirect}]
            - backendRefs: [{name: app, port: 80, filters: *rewrite}]
  - name: fields of GRPCRoutes
    objects:
      - kind: GRPCRoute
        name: calls
        spec:
          parentRefs: *parents
          hostnames: [grpc.test]
          useDefaultGateways: None
          rules:
            - filters: *common
              backendRefs: [{name: app, port: 80, filters: *common}, {name: app, port: 80, filters: [*own]}]
              sessionPersistence: &session {type: Cookie, absoluteTimeout: 1h, cookie: {name: id, path: /a, lifetimeType: Permanent}}
            - matches: [{headers: [{type: Exact, name: a, value: b.}]}]
              backendRefs: [{name: app, namespace: shop, port: 80, weight: 2}, *canary]
              sessionPersistence: {type: Header, header: {name: x-id}}
      - kind: HTTPFilter
        name: own
        spec:
          type: SetHeaders
          setHeaders: {request: &computed [{name: a, from: url.path, append: true, when: {attribute: url.scheme, pattern: http}}], response: *computed}
    beside: [{kind: HTTPRoute, name: fallback, spec: {}}]
  - name: fields of listeners
    objects:
      - kind: Gateway
        name: web
        spec:
          gatewayClassName: postern
          defaultScope: None
          listeners:
            - &filtered
              name: own
              port: 443
              protocol: HTTPS
              tls: {certificateRefs: [{group: "", kind: Secret, name: values}]}
              filters: {requests: [*byHttp, *byGrpc]}
              allowedRoutes:
                kinds: [{group: gateway.networking.k8s.io, kind: HTTPRoute}]
                namespaces: {from: Selector, selector: &selector {matchLabels: {team: shop}, matchExpressions: &team [{key: team, operator: In, values: [shop]}]}}
      - &namespace {kind: Namespace, metadata: {name: shop, labels: {team: shop}}}
  - name: fields of ListenerSets
    objects:
      - {kind: ListenerSet, name: own, spec: {parentRef: {group: gateway.networking.k8s.io, kind: Gateway, name: web}, listeners: [*filtered]}}
      - kind: Gateway
        name: web
        spec: {gatewayClassName: postern, listeners: [*http], allowedListeners: {namespaces: {from: Selector, selector: *selector}}}
    beside: [*namespace, {kind: HTTPRoute, name: open, spec: {parentRefs: [{kind: ListenerSet, name: own}], rules: [{backendRefs: [*app]}]}}]
  - name: fields of layer 4
    objects:
      - {kind: TCPRoute, name: own, spec: {parentRefs: *parents, rules: [{backendRefs: [*full]}]}}
      - {kind: UDPRoute, name: own, spec: {parentRefs: *parents, rules: [{backendRefs: [*full]}]}}
      - kind: TLSRoute
        name: own
        spec: {parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, port: 443}], hostnames: [a.test], rules: [{backendRefs: [*full]}]}
    beside:
      - {kind: Service, name: canary, spec: {ports: [{name: a, port: 80}, {name: b, port: 80, protocol: UDP}]}}
      - kind: Gateway
        name: web
        spec:
          gatewayClassName: postern
          listeners: [{name: a, port: 80, protocol: TCP}, {name: b, port: 80, protocol: UDP}, {name: c, port: 443, protocol: TLS, tls: {mode: Passthrough}}]
  - name: fields of backends
    objects:
      - {kind: XBackendTrafficPolicy, name: own, spec: {targetRefs: [{group: "", kind: Service, name: app}], sessionPersistence: *session}}
      - {kind: XBackend, name: own, spec: {type: EndpointSelector, endpointSelector: {matchLabels: {a: b}}, port: {number: 80}, sessionPersistence: *session}}
      - {kind: BackendPolicy, name: own, spec: {targetSelectors: [{group: "", kind: Service, matchLabels: {team: shop}, matchExpressions: *team}], fallback: *full}}
      - {kind: Service, name: app, metadata: {labels: {team: shop}}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
      - kind: XTelemetryPolicy
        name: own
        spec: {targetRefs: *onGateway, tracing: {mode: Enabled, provider: {backendRef: *full}, samplingRate: {numerator: 1, denominator: 3}}}
    beside:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: own}]}]}
  - name: fields of pods
    objects:
      - kind: PosternParameters
        name: own
        spec:
          existingService: {namespace: shop, name: app, gateway: web, selector: {app: shop}, initialReplicas: 2, ports: [{name: web, port: 80, protocol: TCP}]}
          pod:
            tolerations: [{key: a, value: b, effect: NoExecute, tolerationSeconds: 5}]
            topologySpreadConstraints: [{topologyKey: zone, maxSkew: 2, whenUnsatisfiable: DoNotSchedule}]
    beside:
      - kind: GatewayClass
        metadata: {name: postern}
        spec: {controllerName: postern.dev/gateway-controller, parametersRef: {group: postern.dev, kind: PosternParameters, name: own, namespace: shop}}
  - name: fields of policies
    objects:
      - kind: TrafficPolicy
        name: own
        spec:
          targetRefs: *onRoute
          retry: {codes: [502], backoff: 50ms}
          cache: {defaultTTL: 5s}
          responseHeaders: {computed: *computed}
          errorResponses: [{statuses: [502], backendRef: {name: canary, port: 80, path: /sorry}}]
      - kind: RateLimitPolicy
        name: own
        spec: {targetSelectors: [{kind: HTTPRoute, matchLabels: {team: shop}, matchExpressions: *team}], limits: [{name: a, concurrent: 8}]}
      - kind: BackendPolicy
        name: own
        spec:
          targetRefs: [{group: "", kind: Service, name: app}]
          loadBalancing: {algorithm: ConsistentHash, hashOn: [url.query.id], subsetSize: 3}
          tls: {verify: Pinned, fingerprints: [1bababababababababababababababababababababababababababababababab]}
      - {kind: HTTPFilter, name: own, spec: {type: Credential, credential: {secretRef: {name: keys, key: current}, header: x-key}}}
    beside: [{<<: *withOwn, metadata: {labels: {team: shop}}}]
  - name: health check
    objects: [{kind: Service, name: app, spec: {ports: [{port: 80, targetPort: 3000, appProtocol: kubernetes.io/h2c}]}}]
    beside:
      - {kind: BackendPolicy, name: own, spec: {targetRefs: [{group: "", kind: Service, name: app}], health: {active: {port: 3000, http: {path: /}}}}}
    pinned: [remove Service app/spec/ports/0/targetPort]
  - name: TLS of Ingresses
    annotations:
      {backend-protocol: HTTPS, proxy-ssl-secret: shop/values, proxy-ssl-verify: "on", proxy-ssl-name: app.test, proxy-ssl-server-name: "on",
       proxy-ssl-verify-depth: "2", proxy-ssl-protocols: TLSv1.3, auth-tls-secret: shop/values, auth-tls-verify-client: "on",
       auth-tls-verify-depth: "2", auth-tls-match-cn: CN=ada, auth-tls-error-page: "https://help.test/",
       auth-tls-pass-certificate-to-upstream: "true"}
  - name: class in an annotation
    objects: [{kind: Ingress, name: shop, metadata: {annotations: {kubernetes.io/ingress.class: nginx}}, spec: {rules: *rules}}]
  - name: own kinds
    file: ../translate/tests/support/src/own_kinds/valid.yaml
    beside:
      - {kind: HTTPRoute, name: app, spec: {parentRefs: *web, hostnames: [app.test], rules: [{backendRefs: [*app]}]}}
      - {kind: Service, name: pages, spec: {ports: [{port: 80}]}}
      - {kind: ConfigMap, name: pages, data: {sorry.html: Sorry}}
  - name: more annotations
    annotations:
      {auth-url: "http://checker.shop.svc.cluster.local/", auth-always-set-cookie: "true", auth-cache-duration: 200 7m,
       auth-cache-key: $http_authorization, auth-request-redirect: /home, auth-signin: "https://login.test/", auth-signin-redirect-param: next,
       limit-rps: "5", limit-whitelist: 192.0.2.0/24, proxy-next-upstream: error http_503, proxy-next-upstream-tries: "2",
       mirror-target: "http://canary.shop.svc.cluster.local$request_uri", mirror-request-body: "on"}
  - name: more of canaries
    annotations: {canary: "true", canary-by-header: x-a, canary-by-header-pattern: a.}
    beside:
      - kind: Ingress
        name: main
        spec: {rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: canary, port: {number: 80}}}}]}}]}
  - {name: more of hosts, objects: [*withTls]}
  - name: more of routes
    objects:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, rules: [{matches: [{queryParams: [{type: RegularExpression, name: a, value: b.}]}], backendRefs: [*canary]}]}
      - {kind: ListenerSet, name: own, spec: {parentRef: {name: web, namespace: shop}, listeners: [{name: a, port: 81, protocol: HTTP}]}}
  - name: more of pods
    objects: [{kind: XBackend, name: own, spec: {type: EndpointSelector, endpointSelector: {matchLabels: {a: b}}, port: {number: 80}}}]
    beside:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: own}]}]}
    pinned: [change XBackend own/spec/endpointSelector/matchLabels/a]
  - name: pool
    objects:
      - kind: InferencePool
        name: own
        spec:
          selector: {matchLabels: {a: b}}
          targetPorts: [{number: 8000}, {number: 8001}]
          appProtocol: http
          endpointPickerRef: {group: "", kind: Service, name: app, port: {number: 80}, failureMode: FailClose}
    beside:
      - kind: HTTPRoute
        name: open
        spec: {parentRefs: *web, hostnames: [shop.test], rules: [{backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: own}]}]}
    pinned: [change InferencePool own/spec/selector/matchLabels/a, remove InferencePool own/spec/endpointPickerRef]
  - name: models
    objects: [{kind: TrafficPolicy, name: own, spec: {targetRefs: *onGateway, modelRouting: {paths: [/v1, /v2]}}}]
    pinned: [remove TrafficPolicy own/spec/modelRouting]
  - name: more of tracing
    objects:
      - kind: PosternParameters
        name: own
        spec:
          telemetry:
            tracing:
              mode: Enabled
              provider: {backendRef: *full, protocol: HTTP}
              routes: [{route: HTTPRoute/shop/open, samplingRate: {numerator: 1, denominator: 10}}]
    beside: [*withParameters]
  - name: classes of Ingresses
    objects:
      - {kind: Ingress, name: own, spec: {ingressClassName: nginx, rules: *rules}}
      - kind: Ingress
        metadata: {name: older, namespace: shop, annotations: {kubernetes.io/ingress.class: nginx}}
        spec: {rules: [{host: older.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}
    beside:
      - kind: IngressClass
        metadata: {name: nginx}
        spec:
          controller: postern.dev/ingress-controller
          parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
      - kind: IngressClass
        metadata: {name: foreign, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
        spec: {controller: example.com/other}
    pinned:
      - remove Ingress own/spec/ingressClassName
      - remove Ingress older/metadata/annotations/kubernetes.io~1ingress.class
