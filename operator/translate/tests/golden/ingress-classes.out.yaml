configs:
  infra/web:
    backends:
      "shop/web:80":
        endpoints: []
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      "HTTPRoute/shop/ingress:default:*":
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: shop/web:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  infra/web:
    addresses: "127.0.0.1"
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
ingresses:
  shop/default:
    addresses: "127.0.0.1"
    warnings: []
  shop/nginx:
    addresses: ""
    warnings: []
  shop/without-a-gateway:
    addresses: ""
    warnings:
    - "InvalidParameters: IngressClass `without-a-gateway` names no Gateway: set `apiGroup`, `kind`, `name`, `namespace` and `scope: Namespace` in its `parameters`"
