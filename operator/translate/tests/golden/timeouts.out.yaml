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
            timeouts:
              request: 500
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
            timeouts:
              backendRequest: 1000
              request: 90000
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
            timeouts:
              backendRequest: 5000
              request: 9007199254740991
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /2
        - action:
            message: "`timeouts.request` is `1.5s`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s"
            reason: UnsupportedValue
            type: fail
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /3
        - action:
            message: "`timeouts.backendRequest` cannot be longer than `timeouts.request`: shorten it"
            reason: UnsupportedValue
            type: fail
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /4
        - action:
            message: "The field `idle` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /5
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts:
              backendRequest: 9007199254740991
              request: 10000
            type: forward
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
      PartiallyInvalid: "True/UnsupportedValue: Dropped Rules 3, 4, 5, and requests that match them get status 500: rule 3: `timeouts.request` is `1.5s`, which is not a valid duration: use a value such as 500ms, 10s or 1m30s; rule 4: `timeouts.backendRequest` cannot be longer than `timeouts.request`: shorten it; rule 5: The field `idle` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
