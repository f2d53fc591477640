configs:
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "HTTPRoute infra/app: Gateway `infra/wbe` in a parentRef does not exist, so no controller will write a status for it; did you mean `web`?"
- "HTTPRoute infra/far: Gateway `infra/something-else` in a parentRef does not exist, so no controller will write a status for it"
