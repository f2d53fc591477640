configs:
  infra/both:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/cluster:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/empty:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/hostname:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/hostname-for-an-address:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/outside-of-the-cluster:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/outside-of-the-cluster-and-empty:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/pending-and-cluster:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/sentinel:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/static:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/two-of-one-load-balancer:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/unset:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/unset-in-the-cluster:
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
  infra/unsupported-and-empty:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  infra/both:
    addresses: 10.96.0.6 Cluster, 192.0.2.6
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[0]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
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
  infra/cluster:
    addresses: 10.96.0.4 Cluster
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
  infra/empty:
    addresses: "192.0.2.3"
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
  infra/hostname:
    addresses: lb.example.com, 10.96.0.14 Cluster
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[1]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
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
  infra/hostname-for-an-address:
    addresses: lb.example.com
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "False/NotAssigned: `addresses[0]`: the Gateway's Service has a hostname but no IP address: use the type Hostname"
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
  infra/outside-of-the-cluster:
    addresses: ""
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "False/NotAssigned: `addresses[0]`: the API server rejects Service `infra/x`: the provided IP is not in the valid range"
      Programmed: "False/AddressNotAssigned: The API server rejects Service `infra/x`: the provided IP is not in the valid range"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Pending: The API server rejects Service `infra/x`: the provided IP is not in the valid range"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/outside-of-the-cluster-and-empty:
    addresses: "192.0.2.11"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[0]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
      AddressesAssigned: "False/PartiallyAssigned: `addresses[0]`: the API server rejects Service `infra/x`: the provided IP is not in the valid range"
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
  infra/pending-and-cluster:
    addresses: 10.96.0.12 Cluster
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[1]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
      AddressesAssigned: "False/PartiallyAssigned: `addresses[0]`: no address has been assigned yet"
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
  infra/sentinel:
    addresses: 10.96.0.5 testing.x-k8s.io/sentinel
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
  infra/static:
    addresses: 192.0.2.7, 10.96.0.7 Cluster, 10.96.0.77 Cluster
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[1]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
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
  infra/two-of-one-load-balancer:
    addresses: "192.0.2.13"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      AddressesAssigned: "False/PartiallyAssigned: `addresses[1]`: the Gateway's Service has no additional IP address: remove the entry, or ask for the routability `Cluster`"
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
  infra/unset:
    addresses: "192.0.2.1"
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
  infra/unset-in-the-cluster:
    addresses: 10.96.0.2 Cluster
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
  infra/unsupported-and-empty:
    addresses: "192.0.2.9"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[1]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
      AddressesAssigned: "False/PartiallyAssigned: `addresses[0]`: the routability `testing.x-k8s.io/other` is not supported: use `Cluster`, or remove it; `addresses[1]`: `routability` is not supported for the type Hostname: remove it, or use the type IPAddress"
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
