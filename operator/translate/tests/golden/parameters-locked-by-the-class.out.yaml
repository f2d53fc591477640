configs:
  shop/many:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/open:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gatewayClasses:
  misspelt:
    Accepted: "False/InvalidParameters: PosternParameters `infra/misspelt` is malformed: `spec.locked` names `service.types`, which is not a field of the spec"
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/many:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: `spec.autoscaling` of PosternParameters is locked by the parameters of the GatewayClass: remove it to use the value from the class"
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
  shop/open:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: `spec.service.loadBalancerSourceRanges` of PosternParameters is locked by the parameters of the GatewayClass: remove it to use the value from the class"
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
