configs:
  ai/web:
    backends:
      "ai/llama:80":
        endpoints: []
    listenerPolicies:
      http:
      - - ai/models
      other:
      - - ai/models
      - - ai/other
    listeners:
      http:
        port: 80
        protocol:
          type: http
      other:
        port: 81
        protocol:
          type: http
    routes:
      HTTPRoute/ai/models:
        attachments:
        - listener: http
        - listener: other
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: ai/llama:80
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - headers:
            - name: x-gateway-model-name
              type: Exact
              value: llama
            path:
              type: PathPrefix
              value: /
    trafficPolicies:
      ai/models:
        modelRouting:
          paths:
          - /v1
          - /v2
      ai/other:
        modelRouting:
          paths:
          - /openai
gateways:
  ai/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
      postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `ai/models` applies"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      other:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
          postern.dev/TrafficPolicyAffected: "True/PolicyAffected: TrafficPolicy `ai/other` applies"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  ai/models:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway ai/web
policies:
  TrafficPolicy ai/models:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/PartiallyProgrammed: The policy applies in part: policy `ai/other` sets `modelRouting` at a lower level"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  TrafficPolicy ai/other:
  - ancestor: Gateway ai/web
    conditions:
      Accepted: "True/Accepted: The policy is valid"
      Programmed: "True/Programmed: The data plane applies the policy"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
