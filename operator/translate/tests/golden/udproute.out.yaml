configs:
  infra/dns:
    backends:
      "infra/coredns:53":
        endpoints:
        - 10.0.0.1:5354
        tls:
          hostname: dns.example
      "infra/coredns:53/udp":
        endpoints:
        - 10.0.0.1:5353
    layer4Routes:
      TCPRoute/infra/zones:
        attachments:
        - listener: tcp
        backends:
        - target:
            backend: infra/coredns:53
          weight: 1
        created: 0
      UDPRoute/infra/new:
        attachments:
        - listener: udp
        backends:
        - target:
            invalid:
              message: "The backend `outside` is an XBackend, and XBackends do not support UDP: use a Service"
              reason: InvalidKind
          weight: 1
        created: 1769904000
      UDPRoute/infra/old:
        attachments:
        - listener: udp
        backends:
        - target:
            backend: infra/coredns:53/udp
          weight: 9
        - target:
            invalid:
              message: "Service `infra/tcp-only` has no UDP port 53: it has no UDP ports"
              reason: BackendNotFound
          weight: 1
        created: 1767225600
    listeners:
      tcp:
        port: 53
        protocol:
          type: tcp
      udp:
        port: 53/udp
        protocol:
          type: udp
gateways:
  infra/dns:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/ListenersNotResolved: Listener `tcp-only` has unresolved references: see its conditions"
    listeners:
      tcp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      tcp-only:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: None of the route kinds in `allowedRoutes.kinds` is supported by this listener: see the condition ResolvedRefs"
          ResolvedRefs: "False/InvalidRouteKinds: A listener with protocol UDP does not support routes of kind TCPRoute: use UDPRoute"
        supportedKinds: ""
      udp:
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
policies:
  BackendTLSPolicy infra/coredns:
  - ancestor: Gateway infra/dns
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  infra/zones:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/dns :53
udpRoutes:
  infra/new:
  - conditions:
      Accepted: "False/NotAllowedByListeners: Gateway `infra/dns` has no listener named `tcp` that allows UDPRoutes from namespace `infra`: see its allowedRoutes"
      ResolvedRefs: "False/InvalidKind: Rule 0: The backend `outside` is an XBackend, and XBackends do not support UDP: use a Service"
    parent: Gateway infra/dns tcp
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/InvalidKind: Rule 0: The backend `outside` is an XBackend, and XBackends do not support UDP: use a Service"
    parent: Gateway infra/dns udp
  infra/old:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `infra/tcp-only` has no UDP port 53: it has no UDP ports"
    parent: Gateway infra/dns
