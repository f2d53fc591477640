configs:
  shop/new-past-old:
    logLevel:
      data-plane: warn
  shop/old-past-new:
    logLevel:
      data-plane: warn
gatewayClasses:
  new:
    Accepted: "True/Accepted: The class is served by this controller"
  old:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/new-past-old:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: `spec.telemetry.logLevel` of PosternParameters is locked by the parameters of the GatewayClass: remove it to use the value from the class"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/old-past-new:
    addresses: ""
    conditions:
      Accepted: "False/InvalidParameters: `spec.telemetry.logLevel` of PosternParameters is locked by the parameters of the GatewayClass: remove it to use the value from the class"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
