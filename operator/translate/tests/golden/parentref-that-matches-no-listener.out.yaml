configs:
  infra/web:
    listeners:
      alt:
        port: 8080
        protocol:
          type: http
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
      alt:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  guests/by-a-stranger:
  - conditions:
      Accepted: "False/NoMatchingParent: Gateway `infra/web` has no listener named `https`: it has none that allows HTTPRoutes from namespace `guests`"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `guests/v1` does not exist: create it"
    parent: Gateway infra/web https
  - conditions:
      Accepted: "False/NotAllowedByListeners: Gateway `infra/web` has no listener that allows HTTPRoutes from namespace `guests`: see its allowedRoutes"
      ResolvedRefs: "False/BackendNotFound: Rule 0: Service `guests/v1` does not exist: create it"
    parent: Gateway infra/web
  infra/by-both:
  - conditions:
      Accepted: "False/NoMatchingParent: Gateway `infra/web` has no listener named `http` on port 8080: it has `http` on port 80, `alt` on port 8080"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web http :8080
  infra/by-port:
  - conditions:
      Accepted: "False/NoMatchingParent: Gateway `infra/web` has no listener on port 81: it has `http` on port 80, `alt` on port 8080"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web :81
  infra/by-section:
  - conditions:
      Accepted: "False/NoMatchingParent: Gateway `infra/web` has no listener named `https`: it has `http` on port 80, `alt` on port 8080"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web https
