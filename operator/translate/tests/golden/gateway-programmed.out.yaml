configs:
  infra/behind:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/done:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/failed:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/new:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/no-address:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/obstacle:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/other-address:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  infra/behind:
    addresses: "192.0.2.2"
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned @2: The Gateway has all of its addresses"
      Programmed: "False/Pending @2: Waiting for the data plane pods to load the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/Pending @2: Waiting for the data plane pods to load the current Gateway spec"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/done:
    addresses: "192.0.2.1"
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned @2: The Gateway has all of its addresses"
      Programmed: "True/Programmed @2: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "True/Programmed @2: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/failed:
    addresses: "192.0.2.4"
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned @2: The Gateway has all of its addresses"
      Programmed: "False/Invalid @2: No listener is programmed: see the conditions of the listeners"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/PortUnavailable @2: Cannot bind 0.0.0.0:80: address in use"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/new:
    addresses: ""
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      Programmed: "False/AddressNotAssigned @2: No address has been assigned to the Gateway yet"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/Pending @2: No address has been assigned to the Gateway yet"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/no-address:
    addresses: ""
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      Programmed: "False/AddressNotAssigned @2: No address has been assigned to the Gateway yet"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/Pending @2: No address has been assigned to the Gateway yet"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/obstacle:
    addresses: "192.0.2.5"
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      AddressesAssigned: "True/AddressesAssigned @2: The Gateway has all of its addresses"
      Programmed: "False/Invalid @2: Service `infra/obstacle-postern` exists and does not belong to this Gateway: delete or rename it"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/Pending @2: Service `infra/obstacle-postern` exists and does not belong to this Gateway: delete or rename it"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/other-address:
    addresses: "192.0.2.3"
    conditions:
      Accepted: "True/Accepted @2: The Gateway and all of its listeners are valid"
      AddressesAssigned: "False/PartiallyAssigned @2: `addresses[0]`: the address `192.0.2.9` was not assigned: request an address that is available to the cluster's Services or load balancer"
      Programmed: "False/AddressNotUsable @2: The address `192.0.2.9` was not assigned: request an address that is available to the cluster's Services or load balancer"
      ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted @2: The listener is valid"
          Conflicted: "False/NoConflicts @2: No conflict with other listeners"
          Programmed: "False/Pending @2: The address `192.0.2.9` was not assigned: request an address that is available to the cluster's Services or load balancer"
          ResolvedRefs: "True/ResolvedRefs @2: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
