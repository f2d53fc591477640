configs:
  infra/orphan:
    listeners:
      infra/orphan/http:
        hostname: extra.example
        port: 80
        protocol:
          type: http
      own:
        hostname: gateway.example
        port: 80
        protocol:
          type: http
  infra/web: {}
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  infra/orphan:
    addresses: "10.0.0.9"
    attachedListenerSets: 0
    conditions:
      Accepted: "Unknown/Pending: GatewayClass `gone` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
      Programmed: "Unknown/Pending: GatewayClass `gone` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
    listeners:
      own:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Pending: GatewayClass `gone` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/web:
    addresses: ""
    attachedListenerSets: 0
    conditions:
      Accepted: "False/UnsupportedAddress: A specific hostname cannot be requested in `addresses`: remove its `value`, or use the type IPAddress"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      own:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
listenerSets:
  infra/extra:
    conditions:
      Accepted: "False/ParentNotAccepted: The Gateway is not accepted: see its condition Accepted"
      Programmed: "False/ParentNotProgrammed: The Gateway is not accepted: see its condition Accepted"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  infra/orphan:
    conditions:
      Accepted: "Unknown/Pending: The Gateway is not accepted: see its condition Accepted"
      Programmed: "Unknown/Pending: The Gateway is not accepted: see its condition Accepted"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Pending: GatewayClass `gone` does not exist: create it, or change `gatewayClassName`. Until then the data planes of this Gateway keep serving its listeners and routes, and their Deployment and Service stay as they are"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
