configs:
  infra/cluster:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/unsupported:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  infra/cluster:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[0]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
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
  infra/unsupported:
    addresses: ""
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "False/NotAssigned: `addresses[0]`: the routability `example.com/corp-wan` is not supported: use `Cluster`, or remove it"
      Programmed: "False/AddressNotAssigned: The routability `example.com/corp-wan` is not supported: use `Cluster`, or remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Pending: The routability `example.com/corp-wan` is not supported: use `Cluster`, or remove it"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
