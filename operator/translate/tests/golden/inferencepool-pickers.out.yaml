configs:
  ai/web:
    backendSettings:
      "InferencePool/ai/alias:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/cleartext:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/kind:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/missing:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/open:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/port:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/unverified:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "InferencePool/ai/verified:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
    backends:
      "InferencePool/ai/alias:8000":
        endpoints: []
        fault:
          message: "`endpointPickerRef` cannot be used, so requests get 503. Service `ai/alias` is of type ExternalName: name a Service with endpoints"
          reason: InvalidExtensionRef
      "InferencePool/ai/cleartext:8000":
        endpoints: []
        picker:
          backend: ai/h2c@picker:9002
      "InferencePool/ai/kind:8000":
        endpoints: []
        fault:
          message: "`endpointPickerRef` cannot be used, so requests get 503. It has the kind `Picker` and the group `example.com`: name a core Service"
          reason: InvalidExtensionRef
      "InferencePool/ai/missing:8000":
        endpoints: []
        fault:
          message: "`endpointPickerRef` cannot be used, so requests get 503. Service `ai/nowhere` does not exist: create it"
          reason: InvalidExtensionRef
      "InferencePool/ai/open:8000":
        endpoints: []
      "InferencePool/ai/port:8000":
        endpoints: []
        fault:
          message: "`endpointPickerRef` cannot be used, so requests get 503. Service `ai/epp` has no TCP port 1: it has 9002"
          reason: InvalidExtensionRef
      "InferencePool/ai/unverified:8000":
        endpoints: []
        picker:
          backend: ai/epp@picker:9002
      "InferencePool/ai/verified:8000":
        endpoints: []
        picker:
          backend: ai/signed@picker:9002
          failsOpen: true
      "ai/epp:9002":
        endpoints: []
      "ai/epp@picker:9002":
        endpoints: []
        tls:
          hostname: epp.ai.svc
          verify: none
      "ai/h2c@picker:9002":
        endpoints: []
      "ai/signed@picker:9002":
        endpoints: []
        tls:
          hostname: signed.example.com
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
                backend: InferencePool/ai/unverified:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /unverified
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/verified:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /verified
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/cleartext:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /cleartext
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/missing:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 3
          matches:
          - path:
              type: PathPrefix
              value: /missing
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/open:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /open
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/port:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 5
          matches:
          - path:
              type: PathPrefix
              value: /port
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/alias:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 6
          matches:
          - path:
              type: PathPrefix
              value: /alias
        - action:
            backends:
            - protocol: http1
              target:
                backend: InferencePool/ai/kind:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 7
          matches:
          - path:
              type: PathPrefix
              value: /kind
        - action:
            backends:
            - protocol: http1
              target:
                backend: ai/epp:9002
              weight: 1
            timeouts: {}
            type: forward
          index: 8
          matches:
          - path:
              type: PathPrefix
              value: /direct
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
  BackendTLSPolicy ai/signed:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The policy is in effect"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  InferencePool ai/alias:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so requests get 503. Service `ai/alias` is of type ExternalName: name a Service with endpoints"
  InferencePool ai/cleartext:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  InferencePool ai/kind:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so requests get 503. It has the kind `Picker` and the group `example.com`: name a core Service"
  InferencePool ai/missing:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so requests get 503. Service `ai/nowhere` does not exist: create it"
  InferencePool ai/open:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so the Gateway picks the endpoints. Service `ai/nowhere` does not exist: create it"
  InferencePool ai/port:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "False/InvalidExtensionRef: `endpointPickerRef` cannot be used, so requests get 503. Service `ai/epp` has no TCP port 1: it has 9002"
  InferencePool ai/unverified:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid, but the certificate of its picker is unverified: give the picker's Service a BackendTLSPolicy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  InferencePool ai/verified:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
