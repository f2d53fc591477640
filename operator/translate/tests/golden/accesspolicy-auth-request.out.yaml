configs:
  shop/web:
    accessPolicies:
      shop/bad-host:
        fault:
          message: "`external.forwardAuth.authRequest.host` is `a/b`: use a host with an optional port"
          reason: Invalid
      shop/bad-page:
        fault:
          message: "`external.forwardAuth.signIn.url` is `ftp://a/`: use a percent-encoded http or https URL, or a path that begins with `/`"
          reason: Invalid
      shop/bad-path:
        fault:
          message: "`external.forwardAuth.path` is not a valid template: `uri` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME"
          reason: Invalid
      shop/control-header:
        fault:
          message: "`external.forwardAuth.authRequest.headers[0].name` is `Host`, which the gateway sets itself: use `authRequest.host`"
          reason: Invalid
      shop/everything:
        external:
          authRequest:
            alwaysSetsCookies: true
            backend: shop/login:80
            headers:
              cookie: ""
              x-forwarded-proto: "%{url.scheme}"
            host: "%{server.address}:8443"
            method: POST
            path: /auth?host=%{server.address}
            protocol: http1
            responseHeaders:
            - authorization
            - x-user
            signIn: "%{url.scheme}://login.example/#/start?rd=%{url.target|escape}"
        writtenHeaders:
        - x-user
      shop/no-template:
        fault:
          message: "`external.forwardAuth.signIn.url` is `%{url.scheme}://a/`: use a percent-encoded http or https URL, or a path that begins with one `/`, without a fragment"
          reason: Invalid
      shop/plain:
        external:
          authRequest:
            backend: shop/login:80
            path: /auth
            protocol: http1
      shop/repeated-header:
        fault:
          message: "`external.forwardAuth.authRequest.headers[1].name` repeats `x-a`: remove one of the entries"
          reason: Invalid
    backends:
      "shop/login:80":
        endpoints: []
    listeners:
      http:
        guards:
          levels:
          - - shop/bad-host
            - shop/bad-page
            - shop/bad-path
            - shop/control-header
            - shop/everything
            - shop/no-template
            - shop/plain
            - shop/repeated-header
        port: 80
        protocol:
          type: http
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/AccessPolicyAffected: "False/InvalidPolicy: AccessPolicy `shop/repeated-header` is invalid, so the traffic that it covers is refused, and requests get 500: see its conditions"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  AccessPolicy shop/bad-host:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.authRequest.host` is `a/b`: use a host with an optional port. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/bad-page:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.signIn.url` is `ftp://a/`: use a percent-encoded http or https URL, or a path that begins with `/`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/bad-path:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.path` is not a valid template: `uri` is not a request attribute: use client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, http.request.method, http.request.header.NAME or http.request.cookie.NAME. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/control-header:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.authRequest.headers[0].name` is `Host`, which the gateway sets itself: use `authRequest.host`. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/everything:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/no-template:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.signIn.url` is `%{url.scheme}://a/`: use a percent-encoded http or https URL, or a path that begins with one `/`, without a fragment. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/plain:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  AccessPolicy shop/repeated-header:
  - ancestor: Gateway shop/web
    conditions:
      Accepted: "False/Invalid: `external.forwardAuth.authRequest.headers[1].name` repeats `x-a`: remove one of the entries. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
