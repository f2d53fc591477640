configs:
  infra/web:
    backends:
      "infra/defaults:8080":
        endpoints: []
        retryBudget:
          interval: 10000
          minInterval: 1000
          minRetries: 10
          percent: 20
      "infra/invalid:8080":
        endpoints: []
        retryBudget:
          interval: 1000
          minInterval: 1000
          minRetries: 0
          percent: 0
      "infra/limited:8080":
        endpoints: []
        retryBudget:
          interval: 60000
          minInterval: 500
          minRetries: 1
          percent: 5
      "infra/limited:8081":
        endpoints: []
        retryBudget:
          interval: 60000
          minInterval: 500
          minRetries: 1
          percent: 5
      "infra/sessions:8080":
        endpoints: []
        sessionPersistence:
          token:
            name: x-session
            type: header
      "infra/unlimited:8080":
        endpoints: []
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
                backend: infra/defaults:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/limited:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/limited:8081
              weight: 1
            retry:
              attempts: 1
              codes:
              - 503
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/invalid:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/sessions:8080
              weight: 1
            - protocol: http1
              target:
                backend: infra/unlimited:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /others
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
policies:
  XBackendTrafficPolicy infra/defaults:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/invalid:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Invalid: The field `window` of `retryConstraint` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/new:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Conflicted: Policy `infra/old` also targets Service `infra/limited`, and takes precedence because it is older or comes first by name: remove one of the two policies"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/old:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackendTrafficPolicy infra/sessions:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
