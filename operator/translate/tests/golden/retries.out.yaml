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
            retry:
              attempts: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /0
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            retry:
              attempts: 3
              backoff: 100
              codes:
              - 500
              - 503
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /1
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /2
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            retry:
              attempts: 4294967295
            timeouts: {}
            type: forward
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /3
        - action:
            message: "Responses with status 200 cannot be retried: use 400 to 599"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /4
        - action:
            message: "`retry.backoff` is `soon`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s"
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /5
        - action:
            message: "The field `hedge` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /6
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 4, 5, 6, and requests that match them get status 500: rule 4: Responses with status 200 cannot be retried: use 400 to 599; rule 5: `retry.backoff` is `soon`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s; rule 6: The field `hedge` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
