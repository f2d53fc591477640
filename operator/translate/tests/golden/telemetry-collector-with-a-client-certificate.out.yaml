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
  other/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "False/RefNotPermitted: The access log is not exported: Secret `infra/client` is in another namespace: create a ReferenceGrant in namespace `infra` that allows Gateways in namespace `other` to reference it"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
policies:
  XBackend infra/collector:
  - ancestor: Gateway granted/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
