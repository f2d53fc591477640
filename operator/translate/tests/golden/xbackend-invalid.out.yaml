configs:
  infra/web:
    backends:
      "XBackend/infra/address:80":
        endpoints: []
        fault:
          message: "`169.254.169.254` is not an external hostname: use a DNS name such as api.example.com, or use a Service for a backend inside the cluster"
          reason: UnsupportedValue
      "XBackend/infra/authority:443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
          reason: NoValidCACertificate
      "XBackend/infra/certificate:443":
        endpoints: []
        fault:
          message: "Secret `elsewhere/client` is in another namespace: create a ReferenceGrant in namespace `elsewhere` that allows XBackends in namespace `infra` to reference it"
          reason: RefNotPermitted
      "XBackend/infra/localhost:15021":
        endpoints: []
        fault:
          message: "`localhost` is not an external hostname: use a DNS name such as api.example.com, or use a Service for a backend inside the cluster"
          reason: UnsupportedValue
      "XBackend/infra/pods:8080":
        endpoints: []
        fault:
          message: "The type EndpointSlices is not supported: use ExternalHostname or EndpointSelector"
          reason: UnsupportedValue
      "XBackend/infra/tcp:5432":
        endpoints: []
        fault:
          message: "The protocol TCP is not supported: use HTTP, HTTP2, H2C, GRPC or WSS"
          reason: UnsupportedProtocol
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/destinations:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: XBackend/infra/address:80
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/authority:443
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/certificate:443
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/localhost:15021
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/pods:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/tcp:5432
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/references:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "XBackend `infra/missing` does not exist: create it"
                  reason: BackendNotFound
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "XBackend `elsewhere/api` is in another namespace, and no ReferenceGrant allows the reference: create one in namespace `infra`"
                  reason: RefNotPermitted
              weight: 1
            timeouts: {}
            type: forward
          index: 1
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
        attachedRoutes: 2
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/destinations:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
  infra/references:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 0: XBackend `infra/missing` does not exist: create it; rule 1: XBackend `elsewhere/api` is in another namespace, and no ReferenceGrant allows the reference: create one in namespace `infra`"
    parent: Gateway infra/web
policies:
  XBackend infra/address:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: `169.254.169.254` is not an external hostname: use a DNS name such as api.example.com, or use a Service for a backend inside the cluster"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/authority:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
      ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `infra/missing` does not exist: create it"
  XBackend infra/certificate:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/RefNotPermitted: Secret `elsewhere/client` is in another namespace: create a ReferenceGrant in namespace `elsewhere` that allows XBackends in namespace `infra` to reference it"
      ResolvedRefs: "False/RefNotPermitted: Secret `elsewhere/client` is in another namespace: create a ReferenceGrant in namespace `elsewhere` that allows XBackends in namespace `infra` to reference it"
  XBackend infra/localhost:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: `localhost` is not an external hostname: use a DNS name such as api.example.com, or use a Service for a backend inside the cluster"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/pods:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedValue: The type EndpointSlices is not supported: use ExternalHostname or EndpointSelector"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/tcp:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/UnsupportedProtocol: The protocol TCP is not supported: use HTTP, HTTP2, H2C, GRPC or WSS"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
