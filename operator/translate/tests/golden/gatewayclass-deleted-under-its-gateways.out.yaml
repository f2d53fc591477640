configs:
  infra/running:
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
                  message: "Service `infra/app` does not exist: create it"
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
  infra/running:
    addresses: "192.0.2.1"
    conditions:
      Accepted: "Unknown/Pending: GatewayClass `postern` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
      Programmed: "Unknown/Pending: GatewayClass `postern` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Pending: GatewayClass `postern` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `infra/app` does not exist: create it"
    parent: Gateway infra/running
notes:
- "Gateway infra/new: GatewayClass `postern` does not exist, so no controller serves this Gateway"
