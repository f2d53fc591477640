configs:
  infra/web:
    listeners:
      https:
        hostname: a.example
        port: 443
        protocol:
          certificates: []
          type: https
      missing:
        hostname: a.example
        port: 444
        protocol:
          certificates: []
          type: https
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "False/Invalid: No listener is programmed: see the conditions of the listeners"
      ResolvedRefs: "False/ListenersNotResolved: Listeners `https`, `missing` have unresolved references: see their conditions"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/RefNotPermitted: Secret `certs/a` is in another namespace: create a ReferenceGrant in namespace `certs` that allows Gateways in namespace `infra` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
      missing:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener has no certificate, so it refuses every connection: see the condition ResolvedRefs"
          ResolvedRefs: "False/RefNotPermitted: Secret `certs/missing` is in another namespace: create a ReferenceGrant in namespace `certs` that allows Gateways in namespace `infra` to reference it"
        supportedKinds: GRPCRoute, HTTPRoute
