configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints: []
    listeners:
      broken:
        port: 443
        protocol:
          certificates: []
          type: https
      http:
        port: 80
        protocol:
          type: http
      other:
        hostname: other.example.com
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/infra/every-listener:
        attachments:
        - listener: broken
        - listener: http
        - listener: other
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/not-accepted:
        attachments:
        - listener: broken
        - listener: http
        - listener: other
        created: 0
        rules:
        - action:
            message: "The filter Sparkle is not supported: remove it"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/one-hostname:
        attachments:
        - hostnames:
          - web.example.com
          listener: broken
        - hostnames:
          - web.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "Service `infra/missing` does not exist: create it"
                  reason: BackendNotFound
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
      ResolvedRefs: "False/ListenersNotResolved: Listener `broken` has unresolved references: see its conditions"
    listeners:
      broken:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidCertificateRef: Secret `infra/missing` does not exist: create it"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      other:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/every-listener:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web http
  infra/not-accepted:
  - conditions:
      Accepted: "False/UnsupportedValue: No rule can be served: rule 0: The filter Sparkle is not supported: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/one-hostname:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `infra/missing` does not exist: create it"
    parent: Gateway infra/web
