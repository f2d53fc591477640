configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints:
        - 10.0.0.1:3000
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - add:
              - name: x-add
                value: b
              remove:
              - x-remove
              set:
              - name: x-set
                value: a
              type: requestHeaderModifier
            - set:
              - name: server
                value: s
              type: responseHeaderModifier
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /headers
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - hostname: one.example.org
              path:
                type: replacePrefixMatch
                value: /
              type: urlRewrite
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /rewrite
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - path:
                type: replaceFullPath
                value: /one
              type: urlRewrite
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /full
        - action:
            filters:
            - hostname: example.org
              path:
                type: replaceFullPath
                value: /two
              port: 8443
              scheme: https
              statusCode: 308
              type: requestRedirect
            timeouts: {}
            type: forward
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /redirect
        - action:
            filters:
            - path:
                type: replacePrefixMatch
                value: /new
              statusCode: 302
              type: requestRedirect
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /moved
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - allowCredentials: true
              allowMethods:
              - PUT
              allowOrigins:
              - https://*.example.org
              maxAge: 5
              type: cors
            timeouts: {}
            type: forward
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /cors
        - action:
            backends:
            - filters:
              - set:
                - name: backend
                  value: v1
                type: requestHeaderModifier
              - path:
                  type: replacePrefixMatch
                  value: /b
                type: urlRewrite
              protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /backend
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
