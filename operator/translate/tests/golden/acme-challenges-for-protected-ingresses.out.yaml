configs:
  infra/web:
    backends:
      "a/cm-acme-http-solver:8089":
        endpoints: []
      "a/web:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      "http:allowlist.example":
        hostname: allowlist.example
        port: 80
        protocol:
          type: http
      "http:clients.example":
        hostname: clients.example
        port: 80
        protocol:
          type: http
      "http:denylist.example":
        hostname: denylist.example
        port: 80
        protocol:
          type: http
      "http:ipv4.example":
        hostname: ipv4.example
        port: 80
        protocol:
          type: http
      "http:login.example":
        hostname: login.example
        port: 80
        protocol:
          type: http
      "http:whitelist.example":
        hostname: whitelist.example
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/a/ingress:allowlist:allowlist.example":
        attachments:
        - hostnames:
          - allowlist.example
          listener: http:allowlist.example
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
      "HTTPRoute/a/ingress:clients:clients.example":
        attachments:
        - hostnames:
          - clients.example
          listener: http:clients.example
        created: 1640995200
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/a/ingress:cm-acme-http-solver-beside:login.example:acme":
        attachments:
        - hostnames:
          - login.example
          listener: http:login.example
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
              value: /.well-known/acme-challenge/beside
      "HTTPRoute/a/ingress:cm-acme-http-solver-clients:clients.example:acme":
        attachments:
        - hostnames:
          - clients.example
          listener: http:clients.example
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
              value: /.well-known/acme-challenge/clients
      "HTTPRoute/a/ingress:denylist:denylist.example":
        attachments:
        - hostnames:
          - denylist.example
          listener: http:denylist.example
        created: 1640995200
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/a/ingress:ipv4:ipv4.example":
        attachments:
        - hostnames:
          - ipv4.example
          listener: http:ipv4.example
        created: 1640995200
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/a/ingress:login:login.example":
        attachments:
        - hostnames:
          - login.example
          listener: http:login.example
        created: 1640995200
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/a/ingress:login:login.example:acme":
        attachments:
        - hostnames:
          - login.example
          listener: http:login.example
        created: 1640995200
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
              value: /.well-known/acme-challenge/in-place
      "HTTPRoute/a/ingress:refused:clients.example:acme":
        attachments:
        - hostnames:
          - clients.example
          listener: http:clients.example
        created: 1640995200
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
              value: /.well-known/acme-challenge/in-refused
      "HTTPRoute/a/ingress:whitelist:whitelist.example":
        attachments:
        - hostnames:
          - whitelist.example
          listener: http:whitelist.example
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
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
ingresses:
  a/allowlist:
    addresses: "127.0.0.1"
    warnings: []
  a/clients:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: All paths return 500, because the annotation `nginx.ingress.kubernetes.io/auth-tls-secret` is not supported and ignoring it could expose the backend: turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`"
  a/cm-acme-http-solver-beside:
    addresses: "127.0.0.1"
    warnings: []
  a/cm-acme-http-solver-clients:
    addresses: "127.0.0.1"
    warnings: []
  a/denylist:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: All paths return 500, because the annotation `nginx.ingress.kubernetes.io/denylist-source-range` is not supported and ignoring it could expose the backend: turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`"
  a/ipv4:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: All paths return 500, because the annotation `nginx.ingress.kubernetes.io/whitelist-source-range` is not supported and ignoring it could expose the backend: turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`"
  a/login:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: All paths return 500, because the annotation `nginx.ingress.kubernetes.io/auth-url` is not supported and ignoring it could expose the backend: turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`"
  a/refused:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: `clients.example` is not served, because Ingress `a/clients` protects the whole host with an annotation that is not supported: remove the annotation from that Ingress"
  a/whitelist:
    addresses: "127.0.0.1"
    warnings: []
