configs:
  ai/web:
    backendSettings:
      "InferencePool/ai/llama:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
    backends:
      "InferencePool/ai/llama:8000":
        endpoints: []
        picker:
          backend: ai/epp@picker:9002
      "ai/epp@picker:9002":
        endpoints: []
        fault:
          message: "The picker's certificate is not verified, which `backends.unverifiedTLS` in the parameters of the Gateway or its class forbids: give the picker's Service a BackendTLSPolicy"
          reason: NotAllowed
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/ai/models:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/llama:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /llama
gateways:
  ai/web:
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
  ai/models:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway ai/web
policies:
  InferencePool ai/llama:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so requests get 503. The picker's certificate is not verified, which `backends.unverifiedTLS` in the parameters of the Gateway or its class forbids: give the picker's Service a BackendTLSPolicy"
