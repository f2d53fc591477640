configs:
  infra/web:
    authorities:
      ConfigMap/infra/ca: "[1 certificate]"
    certificates:
      infra/a:
        chain: "[1 certificate]"
        key: "[redacted]"
    listeners:
      https:
        port: 443
        protocol:
          certificates:
          - infra/a
          clientValidation:
            authorities:
            - ConfigMap/infra/ca
          type: https
      per-port:
        port: 8443
        protocol:
          certificates:
          - infra/a
          clientValidation:
            authorities:
            - ConfigMap/infra/ca
            insecureFallback: true
          type: https
expiries:
  infra/a: 2082758400
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      InsecureFrontendValidationMode: "True/ConfigurationChanged: Clients without a valid certificate are accepted, so the backends must check clients themselves: use the mode AllowValidOnly unless this is a test"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      https:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      per-port:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `infra/a` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
