configs:
  infra/newer:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
      kinds:
        port: 83
        protocol:
          type: http
      namespaces:
        port: 82
        protocol:
          type: http
      routes:
        port: 81
        protocol:
          type: http
    routes:
      GRPCRoute/infra/grants:
        attachments:
        - hostnames:
          - grants.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "Service `from/v1` is in another namespace: create a ReferenceGrant in namespace `from` that allows GRPCRoutes in namespace `infra` to reference it"
                  reason: RefNotPermitted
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
                  message: "Service `to/v1` is in another namespace: create a ReferenceGrant in namespace `to` that allows GRPCRoutes in namespace `infra` to reference it"
                  reason: RefNotPermitted
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "Service `spec/v1` is in another namespace: create a ReferenceGrant in namespace `spec` that allows GRPCRoutes in namespace `infra` to reference it"
                  reason: RefNotPermitted
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/spec:
        attachments:
        - hostnames:
          - spec.example.com
          listener: http
        created: 0
        rules:
        - action:
            message: "The field `surprise` is not known: remove it"
            reason: UnsupportedValue
            type: fail
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/newer:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/ListenersNotValid: Listener `http` is not valid: see its conditions"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `surprise` of the Gateway is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listeners `routes`, `namespaces`, `kinds` are not valid: see their conditions"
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
      kinds:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.kinds.surprise` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: HTTPRoute
      namespaces:
        attachedRoutes: 1
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.namespaces.surprise` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      routes:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.surprise` is not supported, so this listener is not served: remove it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
grpcRoutes:
  infra/grants:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/RefNotPermitted: Rule 0: Service `from/v1` is in another namespace: create a ReferenceGrant in namespace `from` that allows GRPCRoutes in namespace `infra` to reference it; rule 1: Service `to/v1` is in another namespace: create a ReferenceGrant in namespace `to` that allows GRPCRoutes in namespace `infra` to reference it; rule 2: Service `spec/v1` is in another namespace: create a ReferenceGrant in namespace `spec` that allows GRPCRoutes in namespace `infra` to reference it"
    parent: Gateway infra/web http
httpRoutes:
  infra/parents:
  - conditions:
      Accepted: "False/UnsupportedValue: The field `surprise` of the parentRef is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web http
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web namespaces
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/newer
  infra/spec:
  - conditions:
      Accepted: "False/UnsupportedValue: No rule can be served: rule 0: The field `surprise` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web http
notes:
- "ReferenceGrant from/grant: the field `from.surprise` is not known, so the part of the ReferenceGrant that contains it grants nothing: remove it"
- "ReferenceGrant spec/grant: the field `surprise` is not known, so the part of the ReferenceGrant that contains it grants nothing: remove it"
- "ReferenceGrant to/grant: the field `to.surprise` is not known, so the part of the ReferenceGrant that contains it grants nothing: remove it"
