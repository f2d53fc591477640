configs:
  infra/web:
    backends:
      "a/cm-acme-http-solver:8089":
        endpoints: []
      "a/web:80":
        endpoints: []
      "b/cm-acme-http-solver:8089":
        endpoints: []
      "b/web:80":
        endpoints: []
      "certs/cm-acme-http-solver:8089":
        endpoints: []
      "infra/cm-acme-http-solver:8089":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/a/ingress:moved:shop.example:acme":
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1704067200
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: a/cm-acme-http-solver:8089
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /.well-known/acme-challenge/moved
      HTTPRoute/a/shop:
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1640995200
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: a/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/b/ingress:cm-acme-http-solver-sharer:shop.example:acme":
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1735689600
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: b/cm-acme-http-solver:8089
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /.well-known/acme-challenge/sharer
      HTTPRoute/b/shop:
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1672531200
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: b/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/certs/cm-acme-http-solver-any-route:
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1735689600
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: certs/cm-acme-http-solver:8089
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /.well-known/acme-challenge/any-route
      HTTPRoute/infra/cm-acme-http-solver-listener:
        attachments:
        - hostnames:
          - shop.example
          listener: http
        created: 1735689600
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/cm-acme-http-solver:8089
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: Exact
              value: /.well-known/acme-challenge/listener
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 0
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 4
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  a/shop:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  b/shop:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  certs/cm-acme-http-solver-any-route:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/cm-acme-http-solver-listener:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
ingresses:
  a/moved:
    addresses: "127.0.0.1"
    warnings:
    - "PathConflict: `shop.example` belongs to HTTPRoute `a/shop`, which is older: remove it from one of the two"
  b/cm-acme-http-solver-sharer:
    addresses: "127.0.0.1"
    warnings: []
  certs/cm-acme-http-solver-other:
    addresses: ""
    warnings:
    - "PathConflict: `shop.example` belongs to HTTPRoute `a/shop`, and only routes in that namespace or in the listener's namespace may answer ACME challenges for it: request the certificate in one of them"
