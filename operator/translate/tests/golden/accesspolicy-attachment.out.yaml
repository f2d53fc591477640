configs:
  shop/web:
    accessPolicies:
      shop/admins:
        external:
          service:
            backend: shop/auth:9000
            protocol: h2c
            service:
              type: grpc
      shop/cache:
        fault:
          message: "`csrf` cannot protect a TCPRoute, which carries no HTTP requests: target it with a policy that has only `addresses`"
          reason: Invalid
      shop/db:
        addresses:
          allow:
          - 192.0.2.8/29
      shop/db-default:
        addresses:
          allow: []
        isReplaceable: true
      shop/default:
        addresses:
          allow: []
        isReplaceable: true
      shop/office:
        addresses:
          allow:
          - 192.0.2.0/24
        csrf: []
      shop/partners:
        addresses:
          deny:
          - 192.0.2.1/32
      shop/renamed:
        addresses:
          deny:
          - 192.0.2.2/32
    backends:
      "shop/app:80":
        endpoints: []
      "shop/auth:9000":
        endpoints: []
    layer4Routes:
      TCPRoute/shop/cache:
        attachments:
        - listener: cache
        backends:
        - target:
            backend: shop/app:80
          weight: 1
        created: 0
        guards:
          levels:
          - - shop/cache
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
          - - shop/db-default
          - - shop/db
    listeners:
      cache:
        guards:
          levels:
          - - shop/office
        port: 6379
        protocol:
          type: tcp
      db:
        guards:
          levels:
          - - shop/office
        port: 5432
        protocol:
          type: tcp
      http:
        guards:
          levels:
          - - shop/office
        port: 80
        protocol:
          type: http
      "http:blog.example.com":
        guards:
          levels:
          - - shop/office
        hostname: blog.example.com
        port: 80
        protocol:
          type: http
      shop/extra/filtered:
        filters:
        - message: "`filters.requests[0]`: AccessPolicy `office` cannot be a filter of a listener: remove the filter, and name the listener in the policy's `targetRefs`"
          reason: InvalidListenerFilterRef
          type: fail
        guards:
          levels:
          - - shop/office
          - - shop/default
        port: 83
        protocol:
          type: http
      shop/extra/more:
        guards:
          levels:
          - - shop/office
          - - shop/default
          - - shop/partners
        port: 82
        protocol:
          type: http
    routes:
      HTTPRoute/shop/app:
        attachments:
        - hostnames:
          - app.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/renamed
            - - shop/admins
            required:
            - shop/admins
            widened:
            - shop/renamed
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /admin
          name: admin
        - action:
            message: "AccessPolicy `shop/gone` does not exist: create it"
            reason: BackendNotFound
            type: fail
          guards:
            levels:
            - - shop/renamed
            required:
            - shop/gone
            widened:
            - shop/renamed
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /missing
        - action:
            timeouts: {}
            type: forward
          guards:
            levels:
            - - shop/renamed
            required:
            - shop/admins
            widened:
            - shop/renamed
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /elsewhere
        - action:
            message: "AccessPolicy `admins` cannot be a filter of a backendRef: move the filter to the rule"
            reason: InvalidKind
            type: fail
          guards:
            levels:
            - - shop/renamed
            widened:
            - shop/renamed
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /misplaced
      "HTTPRoute/shop/ingress:blog:blog.example.com":
        attachments:
        - hostnames:
          - blog.example.com
          listener: http:blog.example.com
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/app:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  shop/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/office` applies"
    listeners:
      cache:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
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
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  shop/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 1: AccessPolicy `shop/gone` does not exist: create it; rule 3: AccessPolicy `admins` cannot be a filter of a backendRef: move the filter to the rule; rule 2: AccessPolicy `shop/admins` is not enforced on listener `http`, so requests get 500: make sure that it targets the rule, its route or its listener, has the mode Enforce, and is not replaced"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicies `shop/admins`, `shop/renamed` apply"
    parent: Gateway shop/web http
ingresses:
  shop/blog:
    addresses: "127.0.0.1"
    warnings:
    - "WeakProtection: A path reaches Service `shop/app` on listener `http:blog.example.com` without AccessPolicy `shop/admins`, which protects it in rule 0 of HTTPRoute `shop/app`: protect the Ingress too, or remove that path"
listenerSets:
  shop/extra:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `filtered` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/default` applies"
    listeners:
      filtered:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: A filter of the listener is invalid, so requests get status 500: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidListenerFilterRef: `filters.requests[0]`: AccessPolicy `office` cannot be a filter of a listener: remove the filter, and name the listener in the policy's `targetRefs`"
        supportedKinds: GRPCRoute, HTTPRoute
      more:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
          postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/partners` applies"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  AccessPolicy shop/admins:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/cache:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `csrf` cannot protect a TCPRoute, which carries no HTTP requests: target it with a policy that has only `addresses`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/db:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/db-default:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "False/Overridden: No check of the policy applies: policy `shop/db` replaces it at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/default:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `shop/partners` replaces it at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/office:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid. Warning: the policy covers TCP, TLS or UDP listeners of Gateway `shop/web`, whose traffic is not subject to `csrf`: only `addresses`, and rules that have only addresses, apply there"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/partners:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/renamed:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/TargetNotFound: HTTPRoute `shop/app` has no rule named `old`: it has `admin`. The policy covers all of the HTTPRoute"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  shop/cache:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/cache` applies"
    parent: Gateway shop/web cache
  shop/db:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "True/PolicyAffected: AccessPolicy `shop/db` applies"
    parent: Gateway shop/web db
