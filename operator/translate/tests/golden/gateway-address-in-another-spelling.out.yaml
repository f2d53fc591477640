configs:
  infra/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  infra/web:
    addresses: 2001:db8::1
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned: The Gateway has all of its addresses"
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
