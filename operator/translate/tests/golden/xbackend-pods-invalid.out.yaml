configs:
  infra/web:
    backends:
      "XBackend/infra/everything:8080":
        endpoints: []
        fault:
          message: "`endpointSelector.matchLabels` selects no pods: add a label"
          reason: UnsupportedValue
      "XBackend/infra/expressions:8080":
        endpoints: []
        fault:
          message: "The field `matchExpressions` is not known: remove it"
          reason: UnsupportedValue
      "XBackend/infra/host:443":
        endpoints: []
        fault:
          message: "`sessionPersistence` cannot be set for type ExternalHostname: remove it"
          reason: UnsupportedValue
      "XBackend/infra/session:8080":
        endpoints: []
        fault:
          message: "The header `host` cannot be used for session persistence: use a custom header such as x-session"
          reason: UnsupportedValue
      "XBackend/infra/taken:8080":
        endpoints: []
        fault:
          message: "This XBackend needs to create Service `infra/xbackend-taken-544a4366` to select its pods, but a Service of that name already exists and does not belong to this XBackend: delete it"
          reason: Invalid
      "XBackend/infra/tls:8443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
          reason: NoValidCACertificate
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: XBackend/infra/everything:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/expressions:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/host:443
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/session:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/taken:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/tls:8443
              weight: 1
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
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
policies:
  XBackend infra/everything:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: `endpointSelector.matchLabels` selects no pods: add a label"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/expressions:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: The field `matchExpressions` is not known: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/host:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: `sessionPersistence` cannot be set for type ExternalHostname: remove it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/session:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: The header `host` cannot be used for session persistence: use a custom header such as x-session"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/taken:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Invalid: This XBackend needs to create Service `infra/xbackend-taken-544a4366` to select its pods, but a Service of that name already exists and does not belong to this XBackend: delete it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/tls:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
      ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `infra/missing` does not exist: create it"
