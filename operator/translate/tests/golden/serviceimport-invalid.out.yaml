configs:
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/missing:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "ServiceImport `infra/missing` does not exist: export the Service with a ServiceExport"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/no-port:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "The reference to ServiceImport `infra/store` does not specify a port: it has 80"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/not-granted:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "ServiceImport `apps/store` is in another namespace: create a ReferenceGrant in namespace `apps` that allows HTTPRoutes in namespace `infra` to reference it"
                  reason: RefNotPermitted
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/other-port:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "ServiceImport `infra/store` has no TCP port 81: it has 80"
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
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 4
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/missing:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: ServiceImport `infra/missing` does not exist: export the Service with a ServiceExport"
    parent: Gateway infra/web
  infra/no-port:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: The reference to ServiceImport `infra/store` does not specify a port: it has 80"
    parent: Gateway infra/web
  infra/not-granted:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/RefNotPermitted: Rule 0: ServiceImport `apps/store` is in another namespace: create a ReferenceGrant in namespace `apps` that allows HTTPRoutes in namespace `infra` to reference it"
    parent: Gateway infra/web
  infra/other-port:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: ServiceImport `infra/store` has no TCP port 81: it has 80"
    parent: Gateway infra/web
