configs:
  infra/web:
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
                invalid:
                  message: "Service `infra/v1` has no TCP port 8081: it has 8080, 9090"
                  reason: BackendNotFound
              weight: 1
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
                invalid:
                  message: "Service `infra/dns` has no TCP port 53: it has no TCP ports"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /dns
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "The reference to Service `infra/v1` does not specify a port: it has 8080, 9090"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /none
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
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `infra/v1` has no TCP port 8081: it has 8080, 9090; rule 1: Service `infra/dns` has no TCP port 53: it has no TCP ports; rule 2: The reference to Service `infra/v1` does not specify a port: it has 8080, 9090"
    parent: Gateway infra/web
