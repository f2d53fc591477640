configs:
  ai/web:
    backendSettings:
      "InferencePool/ai/llama:8000":
        fallback:
          backend: ai/plain:80
          protocol: http1
        loadBalancing:
          algorithm: roundRobin
        origins:
          fallback: ai/llama
          loadBalancing: ai/llama
      "InferencePool/lab/granted:8000":
        loadBalancing:
          algorithm: prefix
        origins: {}
      "ai/plain:80":
        limits:
          isPerEndpoint: true
          pending: 1024
          requests: 8
        loadBalancing:
          algorithm: prefix
          slowStart: 30000
        origins:
          limits: ai/plain
          loadBalancing: ai/plain
    backends:
      "InferencePool/ai/llama:8000":
        endpoints: []
      "InferencePool/lab/granted:8000":
        endpoints: []
      "ai/plain:80":
        endpoints: []
    layer4Routes:
      TCPRoute/ai/stream:
        attachments:
        - listener: tcp
        backends:
        - target:
            invalid:
              message: "The backend `llama` is an InferencePool, which only the backendRefs of HTTPRoutes and GRPCRoutes can name: use a Service"
              reason: InvalidKind
          weight: 1
        created: 0
    listeners:
      http:
        port: 80
        protocol:
          type: http
      tcp:
        port: 81
        protocol:
          type: tcp
    routes:
      GRPCRoute/ai/calls:
        attachments:
        - hostnames:
          - grpc.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: InferencePool/ai/llama:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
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
        - action:
            backends:
            - protocol: h2c
              target:
                backend: InferencePool/lab/granted:8000
              weight: 1
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /granted
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "InferencePool `lab/private` is in another namespace: create a ReferenceGrant in namespace `lab` that allows HTTPRoutes in namespace `ai` to reference it"
                  reason: RefNotPermitted
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /private
        - action:
            backends:
            - protocol: http1
              target:
                invalid:
                  message: "InferencePool `ai/missing` does not exist: create it"
                  reason: BackendNotFound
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
                backend: ai/plain:80
              weight: 1
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /mirror
gateways:
  ai/web:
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
      tcp:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
grpcRoutes:
  ai/calls:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway ai/web
httpRoutes:
  ai/models:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/RefNotPermitted: Rule 2: InferencePool `lab/private` is in another namespace: create a ReferenceGrant in namespace `lab` that allows HTTPRoutes in namespace `ai` to reference it; rule 3: InferencePool `ai/missing` does not exist: create it; rule 4: The backend `llama` is an InferencePool, which only the backendRefs of HTTPRoutes and GRPCRoutes can name: use a Service"
    parent: Gateway ai/web
policies:
  BackendPolicy ai/llama:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  BackendPolicy ai/plain:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "False/InvalidKind: `fallback` is ignored. The backend `llama` is an InferencePool, which only the backendRefs of HTTPRoutes and GRPCRoutes can name: use a Service"
  InferencePool ai/llama:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  InferencePool lab/granted:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
tcpRoutes:
  ai/stream:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/InvalidKind: Rule 0: The backend `llama` is an InferencePool, which only the backendRefs of HTTPRoutes and GRPCRoutes can name: use a Service"
    parent: Gateway ai/web
