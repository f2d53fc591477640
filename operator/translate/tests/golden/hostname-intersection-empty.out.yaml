configs:
  infra/web:
    listeners:
      wildcard:
        hostname: "*.example.com"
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
      wildcard:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/bare:
  - conditions:
      Accepted: "False/NoMatchingListenerHostname: The hostnames `example.com` of the route and `*.example.com` of Gateway `infra/web` do not overlap: change one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/other:
  - conditions:
      Accepted: "False/NoMatchingListenerHostname: The hostnames `specific.but.wrong.com`, `*.org` of the route and `*.example.com` of Gateway `infra/web` do not overlap: change one of them"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
