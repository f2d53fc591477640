configs:
  infra/web:
    backends:
      "a/web:80":
        endpoints: []
      "b/web:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
      "http:a.team.example":
        hostname: a.team.example
        port: 80
        protocol:
          type: http
      "http:c.team.example":
        hostname: c.team.example
        port: 80
        protocol:
          type: http
      "http:shop.example":
        hostname: shop.example
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/a/ingress:below:a.team.example":
        attachments:
        - hostnames:
          - a.team.example
          listener: http:a.team.example
        created: 1704067200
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
      "HTTPRoute/a/ingress:first:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1577836800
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
      "HTTPRoute/a/ingress:second:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1672531200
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
              value: /more
      "HTTPRoute/a/ingress:wildcard:*.team.example":
        attachments:
        - hostnames:
          - "*.team.example"
          listener: http
        created: 1577836800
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
      "HTTPRoute/b/ingress:older:c.team.example":
        attachments:
        - hostnames:
          - c.team.example
          listener: http:c.team.example
        created: 1546300800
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
gateways:
  infra/web:
    addresses: "127.0.0.1"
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
  a/below:
    addresses: "127.0.0.1"
    warnings: []
  a/first:
    addresses: "127.0.0.1"
    warnings: []
  a/second:
    addresses: "127.0.0.1"
    warnings: []
  a/wildcard:
    addresses: "127.0.0.1"
    warnings: []
  b/below:
    addresses: ""
    warnings:
    - "PathConflict: `b.team.example` is covered by `*.team.example`, which belongs to the older Ingress `a/wildcard` in another namespace: use another host"
  b/first:
    addresses: ""
    warnings:
    - "PathConflict: `shop.example` belongs to Ingress `a/first`, which is older: remove it from one of the two"
  b/older:
    addresses: "127.0.0.1"
    warnings: []
