configs:
  shop/web:
    accessPolicies:
      shop/browsers:
        audits: true
        csrf:
        - https://app.example.com
        - http://localhost:3000
        isReplaceable: true
      shop/clients:
        authentication:
        - header: x-user
          method:
            basic:
              realm: Restricted
              users:
                ada: "{SHA}9ETlNILqr8Z5Z8SIssIk+lAdjWg="
        - forwardsCredential: true
          header: x-client
          method:
            apiKey:
              from:
              - header:
                  name: x-api-key
              names:
                689febd264f8b977e29c0fdb75f839eb248ba07d1561b14f2b95f42756943245: acme
                6d161f01febcfd9628db1441828816150a97681afcb0c603a0ceef3ff6bc88e4: zenith
                a49e5e56e73a12c5479cb2a571a4fd6149d6ef4c9ae482a3addeb5d9288f7d42: acme
        - method:
            apiKey:
              from:
              - header:
                  name: authorization
                  prefix: "Bearer "
              - cookie: Key
              names:
                a49e5e56e73a12c5479cb2a571a4fd6149d6ef4c9ae482a3addeb5d9288f7d42: acme
        - header: x-user
          method: clientCertificate
        authorization:
          allow:
          - claims:
            - anyOf:
              - ada
              - acme
              name: sub
          - methods:
            - GET
            - PROPFIND
            paths:
            - type: PathPrefix
              value: /public
          deny:
          - paths:
            - type: RegularExpression
              value: .*\.bak
        exempt:
        - method: GET
          path:
            type: Exact
            value: /healthz
        - headers:
          - name: x-probe
            type: RegularExpression
            value: a+
          path:
            type: PathPrefix
            value: /
          query:
          - name: Probe
            type: Exact
            value: "1"
        writtenHeaders:
        - x-client
        - x-user
      shop/forward:
        external:
          forwardAuth:
            backend: auth/login:80
            path: /oauth2/auth?a=b
            protocol: http1
            responseHeaders:
            - authorization
            - x-email
            signIn:
              parameter: rd
              url: /oauth2/start
        writtenHeaders:
        - x-email
      shop/grpc:
        external:
          service:
            backend: shop/app:80
            protocol: h2c
            service:
              type: grpc
      shop/http:
        external:
          service:
            backend: shop/app:80
            maxBody: 1024
            protocol: http1
            service:
              pathPrefix: /check
              requestHeaders:
              - cookie
              responseHeaders:
              - x-team
              type: http
        writtenHeaders:
        - x-team
      shop/networks:
        addresses:
          allow:
          - 10.0.0.0/8
          - 192.0.2.1/32
          - 2001:db8::/32
          deny:
          - 10.9.0.0/16
      shop/nobody:
        addresses:
          allow: []
        authorization:
          allow: []
    backends:
      "auth/login:80":
        endpoints: []
      "shop/app:80":
        endpoints: []
    layer4Routes:
      TCPRoute/shop/db:
        attachments:
        - listener: db
        backends:
        - target:
            backend: shop/app:80
          weight: 1
        created: 0
        guards:
          levels:
          - - shop/networks
    listeners:
      db:
        port: 5432
        protocol:
          type: tcp
      http:
        guards:
          levels:
          - - shop/browsers
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/clients
              - shop/forward
              - shop/grpc
              - shop/http
              - shop/nobody
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
          name: main
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      db:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
          postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/browsers` applies"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicies `shop/clients`, `shop/forward`, `shop/grpc`, `shop/http`, `shop/nobody` apply"
    parent: Gateway shop/web
policies:
  AccessPolicy shop/browsers:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `shop/clients` replaces it at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/clients:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: `authentication.anyOf[0].basic.secretRef`: Secret `shop/staff`: line 2 is skipped: the password is not hashed with bcrypt, apr1, MD5-crypt, SHA-crypt or SHA-1; hash it with `htpasswd -B`; `authorization.allow[1].methods[1]` is `PROPFIND`, which is not a standard method: check its spelling"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/forward:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/grpc:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/http:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/networks:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/nobody:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  shop/db:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/networks` applies"
    parent: Gateway shop/web
