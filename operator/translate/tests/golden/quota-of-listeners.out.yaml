configs:
  infra/web:
    listeners:
      calm/elsewhere/http:
        port: 83
        protocol:
          type: http
      http:
        port: 80
        protocol:
          type: http
      infra/b-second/first:
        port: 82
        protocol:
          type: http
      other:
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/infra/on-second:
        attachments:
        - listener: infra/b-second/first
        created: 0
        rules:
        - action:
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/web:
    addresses: "127.0.0.1"
    attachedListenerSets: 2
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
      other:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/on-second:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: ListenerSet infra/b-second
listenerSets:
  calm/elsewhere:
    conditions:
      Accepted: "True/Accepted: The ListenerSet and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/a-third:
    conditions:
      Accepted: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
      Programmed: "False/ListenersNotValid: None of the listeners is valid: see the conditions of the listeners"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "False/QuotaExceeded: Namespace `infra` has more than 3 listeners, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.listeners`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/b-second:
    conditions:
      Accepted: "True/ListenersNotValid: Listener `second` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the listeners"
    listeners:
      first:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      second:
        attachedRoutes: 1
        conditions:
          Accepted: "False/QuotaExceeded: Namespace `infra` has more than 3 listeners, and only the oldest are served: remove some, or ask the Postern administrator to raise the chart value `quotas.listeners`"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
