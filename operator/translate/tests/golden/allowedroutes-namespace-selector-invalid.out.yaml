configs:
  infra/web:
    listeners:
      absent:
        port: 81
        protocol:
          type: http
      from:
        port: 82
        protocol:
          type: http
      operator:
        port: 80
        protocol:
          type: http
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/ListenersNotValid: Listeners `operator`, `absent`, `from` are not valid: see their conditions"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      absent:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.namespaces.from` is Selector, but `selector` is missing: add it"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      from:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.namespaces.from` is `Neighbours`, which is not supported: use All, Same, Selector or None"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      operator:
        attachedRoutes: 0
        conditions:
          Accepted: "False/UnsupportedValue: `allowedRoutes.namespaces.selector` has the expression `Like shop` for label `team`: use In or NotIn with values, or Exists or DoesNotExist without values"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "False/NotAllowedByListeners: Gateway `infra/web` has no listener that allows HTTPRoutes from namespace `infra`: see its allowedRoutes"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
