configs:
  shop/on-nodes:
    listeners:
      http-80:
        port: 80
        protocol:
          type: http
  shop/patched:
    listeners:
      http-80:
        port: 80
        protocol:
          type: http
  shop/with-sidecar:
    listeners:
      http-80:
        port: 80
        protocol:
          type: http
gatewayClasses:
  sidecar:
    Accepted: "False/InvalidParameters: PosternParameters `infra/sidecar` has an invalid patch: `spec.patches.deployment.spec.template.spec.containers` must contain only the container `postern`: a patch cannot add containers"
gateways:
  shop/on-nodes:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/on-nodes` sets `spec.daemonSet`, which only the parameters of a GatewayClass may set: remove it, or use a class that has it"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http-80:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/patched:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `shop/patched` sets `spec.patches`, which only the parameters of a GatewayClass may set: remove it, or use a class that has it"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http-80:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/with-sidecar:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: GatewayClass `sidecar` is not accepted: PosternParameters `infra/sidecar` has an invalid patch: `spec.patches.deployment.spec.template.spec.containers` must contain only the container `postern`: a patch cannot add containers"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http-80:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
