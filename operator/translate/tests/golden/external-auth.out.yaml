configs:
  infra/web:
    backends:
      "infra/auth:80":
        endpoints:
        - 10.0.0.2:4180
      "infra/v1:8080":
        endpoints: []
      "other/auth:9000":
        endpoints: []
    identityHeaders:
      HTTPRoute/infra/app:
      - listener: http
        names:
        - expect
        - host
        rule: 0
      - listener: http
        names:
        - expect
        - host
        - x-user
        rule: 1
      HTTPRoute/infra/warned:
      - listener: http
        names:
        - expect
        - host
        - x-user
        rule: 0
      - listener: http
        names:
        - expect
        - host
        - x-user
        rule: 1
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
            - backend: infra/auth:80
              maxBody: 1024
              protocol: http1
              service:
                pathPrefix: /check
                requestHeaders:
                - cookie
                - x-forwarded-host
                responseHeaders:
                - x-user
                type: http
              type: externalAuth
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /http
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: other/auth:9000
              protocol: h2c
              service:
                type: grpc
              type: externalAuth
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /grpc
        - action:
            message: "Service `infra/nobody` does not exist: create it"
            reason: BackendNotFound
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /missing
        - action:
            message: "Service `other/private` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPRoutes in namespace `infra` to reference it"
            reason: RefNotPermitted
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /not-granted
      HTTPRoute/infra/refused:
        attachments:
        - hostnames:
          - refused.example.com
          listener: http
        created: 0
        rules:
        - action:
            message: "A request body of 4194305 bytes is too large to forward to an authorization service: set `forwardBody.maxSize` to 4194304 or less"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /0
        - action:
            message: "The header `host` cannot be copied from the authorization response to the request: remove it from `allowedResponseHeaders`"
            reason: UnsupportedValue
            type: fail
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /1
        - action:
            message: "`x y` is not a valid header name: use letters, digits and `-`"
            reason: UnsupportedValue
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /2
        - action:
            message: "An ExternalAuth filter with protocol HTTP has settings for the other protocol: remove them"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /3
        - action:
            message: "The protocol `Telepathy` of an ExternalAuth is not supported: use HTTP or GRPC"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /4
        - action:
            message: "The header `expect` cannot be copied from the authorization response to the request: remove it from `allowedResponseHeaders`"
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /5
      HTTPRoute/infra/warned:
        attachments:
        - hostnames:
          - warned.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: infra/auth:80
              protocol: http1
              service:
                type: http
              type: externalAuth
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /rule
        - action:
            backends:
            - filters:
              - backend: infra/auth:80
                maxBody: 10
                protocol: http1
                service:
                  type: http
                type: externalAuth
              protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /backend
        - action:
            message: "Service `infra/nobody` does not exist: create it"
            reason: BackendNotFound
            type: fail
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /missing
gateways:
  infra/web:
    addresses: "127.0.0.1"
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
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 2: Service `infra/nobody` does not exist: create it; rule 3: Service `other/private` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPRoutes in namespace `infra` to reference it"
    parent: Gateway infra/web
  infra/refused:
  - conditions:
      Accepted: "False/UnsupportedValue: No rule can be served: rule 0: A request body of 4194305 bytes is too large to forward to an authorization service: set `forwardBody.maxSize` to 4194304 or less; rule 1: The header `host` cannot be copied from the authorization response to the request: remove it from `allowedResponseHeaders`; rule 2: `x y` is not a valid header name: use letters, digits and `-`; rule 3: An ExternalAuth filter with protocol HTTP has settings for the other protocol: remove them; rule 4: The protocol `Telepathy` of an ExternalAuth is not supported: use HTTP or GRPC; rule 5: The header `expect` cannot be copied from the authorization response to the request: remove it from `allowedResponseHeaders`"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/warned:
  - conditions:
      Accepted: "True/Accepted: The route is attached. Warning: an ExternalAuth filter in rules 0, 1 has no `allowedResponseHeaders`, so no headers are copied from the authorization response to the request (as of Gateway API v1.7.1): list the headers that the backends need"
      ResolvedRefs: "False/BackendNotFound: Rule 2: Service `infra/nobody` does not exist: create it"
    parent: Gateway infra/web
