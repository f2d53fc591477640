configs:
  infra/web:
    backends:
      "a/cm-acme-http-solver:8089":
        endpoints: []
      "a/web:80":
        endpoints: []
      "infra/cm-acme-http-solver:8089":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      "http:shop.example":
        hostname: shop.example
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/a/cm-acme-http-solver-route:
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1735689600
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
              value: /.well-known/acme-challenge/route
      "HTTPRoute/a/ingress:cm-acme-http-solver-below:one.team.example:acme":
        attachments:
        - hostnames:
          - one.team.example
          listener: http
        created: 1735689600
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
              value: /.well-known/acme-challenge/below
      "HTTPRoute/a/ingress:cm-acme-http-solver-ingress:shop.example:acme":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1735689600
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
              value: /.well-known/acme-challenge/ingress
      "HTTPRoute/a/ingress:cm-acme-http-solver-specific:shop.example:acme":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1735689600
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
              value: /.well-known/acme-challenge/specific
      "HTTPRoute/a/ingress:shop:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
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
      "HTTPRoute/a/ingress:wildcard:*.team.example":
        attachments:
        - hostnames:
          - "*.team.example"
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
      HTTPRoute/infra/cm-acme-http-solver-listener:
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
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
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  a/cm-acme-http-solver-route:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  b/cm-acme-http-solver-other-route:
  - conditions:
      Accepted: "False/HostnameConflict: `shop.example` belongs to Ingress `a/shop`, and only routes in that namespace or in the listener's namespace may answer ACME challenges for it: request the certificate in one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/cm-acme-http-solver-listener:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
ingresses:
  a/cm-acme-http-solver-below:
    addresses: "127.0.0.1"
    warnings: []
  a/cm-acme-http-solver-ingress:
    addresses: "127.0.0.1"
    warnings: []
  a/cm-acme-http-solver-specific:
    addresses: "127.0.0.1"
    warnings: []
  a/shop:
    addresses: "127.0.0.1"
    warnings:
    - "InvalidCertificateRef: Secret `a/not-issued-yet` does not exist: create it"
    - "NoMatchingParent: Gateway `infra/web` has no listener on port 443: it has `http` on port 80"
  a/wildcard:
    addresses: "127.0.0.1"
    warnings: []
  b/cm-acme-http-solver-other-below:
    addresses: ""
    warnings:
    - "PathConflict: `two.team.example` belongs to Ingress `a/wildcard`, and only routes in that namespace or in the listener's namespace may answer ACME challenges for it: request the certificate in one of them"
  b/cm-acme-http-solver-other-ingress:
    addresses: ""
    warnings:
    - "PathConflict: `shop.example` belongs to Ingress `a/shop`, and only routes in that namespace or in the listener's namespace may answer ACME challenges for it: request the certificate in one of them"
