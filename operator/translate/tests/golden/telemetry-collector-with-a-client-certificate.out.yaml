configs:
  granted/web:
    accessLog:
      requests:
        export:
          collector: XBackend/infra/collector:4317
          gateway: granted/web
          otlp:
            headers: {}
            isHttp: false
        fields: []
        isText: false
        minMilliseconds: 0
        routes: []
        statuses: []
        successes: null
    backends:
      "XBackend/infra/collector:4317":
        endpoints: []
        externalHostname:
          hostname: otlp.example.com
          port: 4317
        tls:
          clientCertificate: infra/client
          hostname: otlp.example.com
    certificates:
      infra/client:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      http:
        port: 80
        protocol:
          type: http
  other/web:
    accessLog:
      requests:
        export: null
        fields: []
        isText: false
        minMilliseconds: 0
        routes: []
        statuses: []
        successes: null
    listeners:
      http:
        port: 80
        protocol:
          type: http
expiries:
  infra/client: 2082758400
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  granted/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: Data planes serve this generation of the Gateway"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: Data planes serve the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  other/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: Data planes serve this generation of the Gateway"
      ResolvedRefs: "False/RefNotPermitted: No collector gets the access log: Secret `infra/client` is in another namespace: let a ReferenceGrant in namespace `infra` allow Gateways of namespace `other` to refer to it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: Data planes serve the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  XBackend infra/collector:
  - ancestor: Gateway granted/web
    conditions:
      Accepted: "True/Accepted: Requests are sent to it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
