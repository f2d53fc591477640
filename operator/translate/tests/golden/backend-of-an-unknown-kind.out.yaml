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
                  message: "The backend `b` has the kind `Bucket` and the group `example.com`: only core Services, ServiceImports, XBackends and InferencePools are supported"
                  reason: InvalidKind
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
                  message: "Service `infra/ext` is of type ExternalName, and `example.com` is not a Service of the cluster: use an XBackend, or a name of the form NAME.NAMESPACE.svc.cluster.local"
                  reason: InvalidKind
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /external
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
      ResolvedRefs: "False/InvalidKind: Rule 0: The backend `b` has the kind `Bucket` and the group `example.com`: only core Services, ServiceImports, XBackends and InferencePools are supported; rule 1: Service `infra/ext` is of type ExternalName, and `example.com` is not a Service of the cluster: use an XBackend, or a name of the form NAME.NAMESPACE.svc.cluster.local"
    parent: Gateway infra/web
