configs:
  infra/web:
    backends:
      "infra/v1:8080":
        endpoints: []
      "infra/v2:8080":
        endpoints:
        - 10.0.0.2:3000
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      GRPCRoute/infra/rpc:
        attachments:
        - hostnames:
          - rpc.example.com
          listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: h2c
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: infra/v2:8080
              denominator: 100
              numerator: 100
              protocol: h2c
              type: requestMirror
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: infra/v2:8080
              denominator: 100
              numerator: 100
              protocol: http1
              type: requestMirror
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /all
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            filters:
            - backend: infra/v2:8080
              denominator: 100
              numerator: 5
              protocol: http1
              type: requestMirror
            - backend: infra/v2:8080
              denominator: 1000
              numerator: 1
              protocol: http1
              type: requestMirror
            timeouts: {}
            type: forward
          index: 1
          matches:
          - path:
              type: PathPrefix
              value: /some
        - action:
            backends:
            - filters:
              - backend: infra/v2:8080
                denominator: 100
                numerator: 100
                protocol: http1
                type: requestMirror
              protocol: http1
              target:
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 2
          matches:
          - path:
              type: PathPrefix
              value: /of-a-backend
        - action:
            backends:
            - protocol: http1
              target:
                backend: infra/v1:8080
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
                backend: infra/v1:8080
              weight: 1
            timeouts: {}
            type: forward
          index: 4
          matches:
          - path:
              type: PathPrefix
              value: /not-granted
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
grpcRoutes:
  infra/rpc:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "False/BackendNotFound: Rule 3: Service `infra/v3` does not exist: create it; rule 4: Service `other/v2` is in another namespace: create a ReferenceGrant in namespace `other` that allows HTTPRoutes in namespace `infra` to reference it"
    parent: Gateway infra/web
