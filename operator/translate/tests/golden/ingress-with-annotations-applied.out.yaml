configs:
  infra/web:
    accessPolicies:
      "a/ingress:admin::access":
        fault:
          message: "`authentication.anyOf[0].basic.secretRef`: Secret `a/missing` does not exist: create it"
          reason: ReferenceUnresolved
      "a/ingress:shop::access":
        addresses:
          allow:
          - 192.0.2.0/24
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
    routePolicies:
      "HTTPRoute/a/ingress:admin:shop.example":
        route:
        - a/ingress:admin::body
        - a/ingress:admin::traffic
      "HTTPRoute/a/ingress:shop:shop.example":
        route:
        - a/ingress:shop::body
        - a/ingress:shop::traffic
    routes:
      "HTTPRoute/a/ingress:admin:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: a/web:80
              weight: 1
            filters:
            - request:
              - name: x-real-ip
                value: "%{client.address}"
              - name: x-forwarded-scheme
                value: "%{url.scheme}"
              - name: x-scheme
                value: "%{url.scheme}"
              - name: x-forwarded-for
                value: "%{client.address}"
              - name: x-forwarded-host
                value: "%{http.request.header.host}"
              - name: proxy
                value: ""
              - name: forwarded
                value: ""
              - name: x-original-forwarded-for
                value: ""
              - name: x-original-forwarded-host
                value: ""
              response:
              - name: x-accel-redirect
                value: ""
              type: setHeaders
            timeouts: {}
            type: forward
          guards:
            levels:
            - - a/ingress:admin::access
            required:
            - a/ingress:admin::access
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /admin
      "HTTPRoute/a/ingress:shop:shop.example":
        attachments:
        - hostnames:
          - shop.example
          listener: http:shop.example
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: a/web:80
              weight: 1
            filters:
            - request:
              - name: x-real-ip
                value: "%{client.address}"
              - name: x-forwarded-scheme
                value: "%{url.scheme}"
              - name: x-scheme
                value: "%{url.scheme}"
              - name: x-forwarded-for
                value: "%{client.address}"
              - name: x-forwarded-host
                value: "%{http.request.header.host}"
              - name: proxy
                value: ""
              - name: forwarded
                value: ""
              - name: x-original-forwarded-for
                value: ""
              - name: x-original-forwarded-host
                value: ""
              response:
              - name: x-accel-redirect
                value: ""
              type: setHeaders
            timeouts: {}
            type: forward
          guards:
            levels:
            - - a/ingress:shop::access
            required:
            - a/ingress:shop::access
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
    trafficPolicies:
      "a/ingress:admin::body":
        requestBody: 1048576
      "a/ingress:admin::traffic":
        buffersOnlyWithoutLength: true
        computedHeaders:
        - name: strict-transport-security
          value: max-age=31536000; includeSubDomains
          when:
            attribute: url.scheme
            pattern: https
        requestBuffer: 1048576
        responseHeaders: {}
        retry:
          "on":
            attempts: 2
            conditions:
              reset: true
              timeout: true
      "a/ingress:shop::body":
        requestBody: 8388608
      "a/ingress:shop::traffic":
        buffersOnlyWithoutLength: true
        computedHeaders:
        - name: strict-transport-security
          value: max-age=31536000; includeSubDomains
          when:
            attribute: url.scheme
            pattern: https
        requestBuffer: 8388608
        responseHeaders: {}
        retry:
          "on":
            attempts: 2
            conditions:
              reset: true
              timeout: true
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
  a/admin:
    addresses: "127.0.0.1"
    warnings:
    - "Invalid: In the AccessPolicy for the annotations: `authentication.anyOf[0].basic.secretRef`: Secret `a/missing` does not exist: create it. The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused"
    - "ReferenceUnresolved: In the AccessPolicy for the annotations: `authentication.anyOf[0].basic.secretRef`: Secret `a/missing` does not exist: create it"
  a/shop:
    addresses: "127.0.0.1"
    warnings: []
