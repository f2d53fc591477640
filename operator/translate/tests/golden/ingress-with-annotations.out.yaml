configs:
  infra/web:
    backends:
      "a/web:80":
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
      "http:tuned.example":
        hostname: tuned.example
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/a/ingress:protected:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 1577836800
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      "HTTPRoute/a/ingress:tuned:tuned.example":
        attachments:
        - hostnames:
          - tuned.example
          listener: http:tuned.example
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
httpRoutes:
  a/younger:
  - conditions:
      Accepted: "False/HostnameConflict: `shop.example` belongs to Ingress `a/protected`, which is older: remove it from one of the two"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
ingresses:
  a/canary:
    addresses: ""
    warnings:
    - "UnsupportedValue: An ingress-nginx canary Ingress gets no requests: convert it to a weighted HTTPRoute with `postern from-ingress`"
  a/protected:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: All paths return 500, because the annotation `nginx.ingress.kubernetes.io/auth-url` is not supported and ignoring it could expose the backend: turn on the chart value `ingress.annotations.enabled`, or convert the Ingress with `postern from-ingress`"
  a/tuned:
    addresses: "127.0.0.1"
    warnings:
    - "UnsupportedValue: These annotations are ignored (`postern from-ingress` shows how to convert them): `nginx.ingress.kubernetes.io/rewrite-target`"
