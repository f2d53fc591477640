# Made of operator/api/src/types/own: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    gateway.networking.k8s.io/policy: Direct
  name: backendpolicies.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: BackendPolicy
    plural: backendpolicies
    singular: backendpolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.targetRefs[*].name
      name: Target
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.type=="Accepted")].status
      name: Accepted
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.type=="Programmed")].status
      name: Programmed
      type: string
    - jsonPath: .status.ancestors[*].conditions[?(@.status=="False")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: "Settings for Services, their ports, ServiceImports, XBackends and InferencePools: load balancing, health checks, limits, connections, a standby, the version of HTTP, and TLS without a CA."
        properties:
          spec:
            description: >-
              Settings for a backend. Each setting is inherited as a whole, and a policy for
              a port takes precedence over one for the Service.
            properties:
              connection:
                description: "The timeouts and the lifetime of connections to the backend. Default: inherited, or else the data plane's."
                properties:
                  connectTimeout:
                    description: "The time to establish a connection, including TLS. Default: `dataPlane.timeouts.connect` of the PosternParameters."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                    x-kubernetes-validations:
                    - message: this duration must be longer than 0s
                      rule: self.matches('[1-9]')
                  idleTimeout:
                    description: "How long an unused connection is kept. `0s` keeps none. Default: `60s`."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  maxAge:
                    description: "The age after which a connection is no longer reused. Default: no limit."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                    x-kubernetes-validations:
                    - message: this duration must be longer than 0s
                      rule: self.matches('[1-9]')
                  maxRequests:
                    description: "The requests after which a connection is no longer reused. Default: no limit."
                    format: int32
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                type: object
              enforce:
                description: "The settings of this policy that policies for single ports cannot change. Default: none."
                items:
                  description: A setting of a BackendPolicy.
                  enum:
                  - loadBalancing
                  - health
                  - limits
                  - connection
                  - tls
                  - protocol
                  - fallback
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              fallback:
                description: "A standby Service, ServiceImport or XBackend, which gets the traffic of routes while the target has no ready, healthy endpoint. It keeps its own TLS and other settings, but its own `fallback` is not followed. A target with TLS needs a standby with TLS, which must be verified or pinned if that of the target is. Default: inherited, or else none."
                properties:
                  group:
                    description: "The API group. Default: the empty group of Services."
                    maxLength: 253
                    pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                  kind:
                    description: "The kind. Default: `Service`."
                    maxLength: 63
                    pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                    type: string
                  name:
                    description: The name.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: "The namespace. Another namespace needs a ReferenceGrant. Default: the policy's namespace."
                    maxLength: 63
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  port:
                    description: "The port, which a Service needs. Default: none."
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                required:
                - name
                type: object
              health:
                description: "When an endpoint is taken out of service. Default: inherited, or else failing endpoints are ejected."
                properties:
                  active:
                    description: "Checks each endpoint periodically. Default: off."
                    properties:
                      failures:
                        description: "The consecutive failed checks that take an endpoint out of service. Default: `3`."
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      grpc:
                        description: "Calls `grpc.health.v1.Health/Check` over HTTP/2, and passes for the status `SERVING`. `{}` turns it on. It cannot be set together with `http`. Default: off."
                        properties:
                          service:
                            description: "The name of the service to ask about, such as `shop.Orders`. Default: the server as a whole."
                            maxLength: 1024
                            type: string
                        type: object
                      http:
                        description: "Sends a GET request, over HTTP/2 if the port's `appProtocol` is `kubernetes.io/h2c`. Default: the check only opens a TCP connection."
                        properties:
                          host:
                            description: "The `Host` header. Default: the DNS name of the backend."
                            maxLength: 259
                            pattern: ^[-._:\[\]A-Za-z0-9]+$
                            type: string
                          path:
                            description: "The path. Default: `/`."
                            maxLength: 1024
                            pattern: ^/[!-~]*$
                            type: string
                          statuses:
                            description: "The status codes that pass. Default: `200-399`."
                            items:
                              anyOf:
                              - type: integer
                              - type: string
                              maximum: 599
                              minimum: 100
                              pattern: ^[1-5][0-9]{2}(-[1-5][0-9]{2})?$
                              x-kubernetes-int-or-string: true
                            maxItems: 32
                            type: array
                        type: object
                      interval:
                        description: "The time between checks, at least `1s`. Default: `5s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: interval must be at least 1s
                          rule: duration(self) >= duration('1s')
                      port:
                        description: "The port of the endpoint that is checked. Default: the port that gets the traffic."
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      successes:
                        description: "The consecutive passed checks that bring it back. Default: `2`."
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      timeout:
                        description: "The time for one check. Default: `1s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this duration must be longer than 0s
                          rule: self.matches('[1-9]')
                    type: object
                    x-kubernetes-validations:
                    - message: grpc cannot be set together with http
                      rule: "!(has(self.http) && has(self.grpc))"
                  minHealthy:
                    description: "If a smaller share of the endpoints is healthy, such as `30%`, all endpoints get traffic. Default: only if none is healthy."
                    maxLength: 4
                    pattern: ^(100|[0-9]{1,2})%$
                    type: string
                  passive:
                    description: "Tunes the ejection of endpoints whose requests fail. Default: on."
                    properties:
                      count:
                        description: "What counts as a failure. `GatewayError` is a response with 502, 503 or 504, and `ServerError` one with any 5xx status. `Reset` is a broken connection or stream, or an invalid response. Default: failed and broken connections, timeouts, gRPC server errors, and 5xx responses other than 501 and 505."
                        items:
                          description: A kind of failure of a request.
                          enum:
                          - ConnectFailure
                          - Reset
                          - Timeout
                          - GatewayError
                          - ServerError
                          type: string
                        maxItems: 5
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                      eject:
                        description: "How long an endpoint stays ejected before it gets a trial request. Default: from `2s`, growing to `30s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this duration must be longer than 0s
                          rule: self.matches('[1-9]')
                      enabled:
                        description: "`false` never ejects an endpoint for its failed requests. Default: `true`."
                        type: boolean
                      failures:
                        description: "The recent failures that eject an endpoint while the others have none. Default: `8`."
                        format: int32
                        maximum: 1000
                        minimum: 1
                        type: integer
                      maxEjected:
                        description: "The largest share of the endpoints that is ejected, rounded down: `30%` of three endpoints is none. Default: `50%`."
                        maxLength: 4
                        pattern: ^(100|[0-9]{1,2})%$
                        type: string
                    type: object
                type: object
              limits:
                description: "Limits what each data plane sends to the backend at the same time. A request beyond the limits waits if `pending` has room, and otherwise gets 503. Default: inherited, or else no limits."
                properties:
                  connections:
                    description: "The most open connections. Default: no limit."
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  pending:
                    description: "The most requests that wait for one of these limits. Default: `1024`."
                    format: int32
                    maximum: 1000000
                    minimum: 0
                    type: integer
                  pendingTimeout:
                    description: "How long a request may wait for one of these limits. After that, it gets 503. Default: as long as its timeouts allow, and the connect timeout for a connection of a TCPRoute or TLSRoute."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                    x-kubernetes-validations:
                    - message: this duration must be longer than 0s
                      rule: self.matches('[1-9]')
                  per:
                    description: "What `connections` and `requests` are counted for: `Backend` counts all endpoints of one port together, and `Endpoint` each by itself. Default: `Backend`."
                    enum:
                    - Backend
                    - Endpoint
                    type: string
                  requests:
                    description: "The most requests in flight. With the algorithm `Prefix` and `per: Endpoint`, the requests of all replicas of the Gateway count together, and wait in one queue. Default: no limit."
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                type: object
              loadBalancing:
                description: "How an endpoint is chosen. Default: inherited, or else `Prefix` for an InferencePool and `LeastRequest` for others."
                properties:
                  algorithm:
                    description: "`LeastRequest` prefers endpoints with fewer requests in flight. `RoundRobin` takes them in turn. `ConsistentHash` sends requests with the same `hashOn` attributes to the same endpoint. `Prefix` prefers the model server that was sent the beginning of the prompt before, unless it is much busier than the others, and balances TCP and UDP by load. Default: `LeastRequest`."
                    enum:
                    - LeastRequest
                    - RoundRobin
                    - ConsistentHash
                    - Prefix
                    type: string
                  hashOn:
                    description: "The request attributes that `ConsistentHash` hashes together, such as `client.address` or `http.request.header.x-user`. They are the same as in `setHeaders` of an HTTPFilter. A request that has none of them is balanced by `LeastRequest`. Default: none."
                    items:
                      maxLength: 512
                      pattern: >-
                        ^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$
                      type: string
                    maxItems: 16
                    type: array
                  slowStart:
                    description: "The time in which a new or recovered endpoint reaches its full share. It cannot be set with `ConsistentHash`. Default: off."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  subsetSize:
                    description: "With `ConsistentHash`, the number of endpoints that share the requests of one key. Default: `1`."
                    format: int32
                    maximum: 16
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: hashOn must be set if algorithm is ConsistentHash, and only then
                  rule: >-
                    (has(self.algorithm) && self.algorithm == 'ConsistentHash') ==
                    (has(self.hashOn) && size(self.hashOn) > 0)
                - message: slowStart cannot be set if algorithm is ConsistentHash
                  rule: "!(has(self.slowStart) && has(self.algorithm) && self.algorithm == 'ConsistentHash')"
              protocol:
                description: "The version of HTTP that the backend speaks. `HTTP2` is h2c, or h2 if the backend has TLS. GRPCRoutes always use HTTP/2. Default: inherited, or else the `appProtocol` of the port or the `protocol` of the XBackend decides."
                enum:
                - HTTP1
                - HTTP2
                type: string
              targetRefs:
                description: "The Services, ServiceImports, XBackends and InferencePools that the policy applies to. `sectionName` is the name of a port, or its number if no port has that name. Default: none."
                items:
                  properties:
                    group:
                      description: The API group of the target. It is empty for a Service.
                      maxLength: 253
                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                    kind:
                      description: The kind of the target.
                      maxLength: 63
                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                      type: string
                    name:
                      description: The name of the target, in the policy's own namespace.
                      maxLength: 253
                      minLength: 1
                      type: string
                    sectionName:
                      description: "The name of a listener, rule or port of the target. Default: the whole target."
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                  required:
                  - group
                  - kind
                  - name
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-validations:
                - message: >-
                    a target must be a Service of the empty group, a ServiceImport of
                    multicluster.x-k8s.io, an XBackend of gateway.networking.x-k8s.io or an InferencePool of
                    inference.networking.k8s.io
                  rule: >-
                    self.all(t, (t.kind == 'Service' && (!has(t.group) || t.group == '')) ||
                    (t.kind == 'ServiceImport' && (!has(t.group) || t.group == 'multicluster.x-k8s.io')) ||
                    (t.kind == 'XBackend' && (!has(t.group) || t.group ==
                    'gateway.networking.x-k8s.io')) || (t.kind == 'InferencePool' && (!has(t.group) || t.group ==
                    'inference.networking.k8s.io')))
              targetSelectors:
                description: "Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none."
                items:
                  description: >-
                    Selects targets of one kind by their labels, in the policy's own namespace.
                    Without `matchLabels` and `matchExpressions`, it selects all objects of that kind.
                  properties:
                    group:
                      description: "The API group of the targets. Default: the group that has `kind`."
                      maxLength: 253
                      pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                    kind:
                      description: The kind of the targets.
                      maxLength: 63
                      pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                      type: string
                    matchExpressions:
                      description: "Conditions on the labels of a target, all of which must hold. Default: none."
                      items:
                        description: A condition on a label.
                        properties:
                          key:
                            description: The name of the label.
                            maxLength: 317
                            pattern: >-
                              ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            type: string
                          operator:
                            description: How the label is compared with `values`.
                            enum:
                            - In
                            - NotIn
                            - Exists
                            - DoesNotExist
                            type: string
                          values:
                            description: "The values for `In` and `NotIn`. Default: none."
                            items:
                              maxLength: 63
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              type: string
                            maxItems: 64
                            type: array
                        required:
                        - key
                        - operator
                        type: object
                        x-kubernetes-validations:
                        - message: values must be set if operator is In or NotIn, and only then
                          rule: >-
                            (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) >
                            0)
                      maxItems: 16
                      type: array
                    matchLabels:
                      additionalProperties:
                        maxLength: 63
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        type: string
                      description: "Labels that a target must have. Default: any labels."
                      maxProperties: 64
                      type: object
                      x-kubernetes-validations:
                      - message: >-
                          a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                          domain and '/' in front
                        rule: >-
                          self.all(key,
                          key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                  required:
                  - kind
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-validations:
                - message: >-
                    a target must be a Service of the empty group, a ServiceImport of
                    multicluster.x-k8s.io, an XBackend of gateway.networking.x-k8s.io or an InferencePool of
                    inference.networking.k8s.io
                  rule: >-
                    self.all(t, (t.kind == 'Service' && (!has(t.group) || t.group == '')) ||
                    (t.kind == 'ServiceImport' && (!has(t.group) || t.group == 'multicluster.x-k8s.io')) ||
                    (t.kind == 'XBackend' && (!has(t.group) || t.group ==
                    'gateway.networking.x-k8s.io')) || (t.kind == 'InferencePool' && (!has(t.group) || t.group ==
                    'inference.networking.k8s.io')))
              tls:
                description: "TLS to a backend whose certificate no CA vouches for. A BackendTLSPolicy for the same port takes precedence. Default: inherited, or else none."
                nullable: true
                properties:
                  fingerprints:
                    description: "For `Pinned`: the SHA-256 fingerprints of the accepted certificates in hexadecimal, with or without colons. Default: none."
                    items:
                      maxLength: 95
                      pattern: ^([0-9A-Fa-f]{64}|[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){31})$
                      type: string
                    maxItems: 256
                    type: array
                  groups:
                    description: "The groups that the backend is offered for the key exchange, in order of preference. `X25519MLKEM768` is post-quantum. Default: `[X25519, P-256, P-384]`."
                    items:
                      description: A group for the key exchange of TLS.
                      enum:
                      - X25519MLKEM768
                      - X25519
                      - P-256
                      - P-384
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                  hostname:
                    description: "The server name (SNI). Default: the DNS name of the backend."
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                  verify:
                    description: >-
                      How the certificate is checked. `Pinned` accepts only the certificates in
                      `fingerprints`. `None` accepts any certificate, which does not protect against an
                      attacker on the network.
                    enum:
                    - Pinned
                    - None
                    type: string
                required:
                - verify
                type: object
                x-kubernetes-validations:
                - message: fingerprints must be set if verify is Pinned, and only then
                  rule: >-
                    (self.verify == 'Pinned') == (has(self.fingerprints) && size(self.fingerprints)
                    > 0)
            type: object
            x-kubernetes-validations:
            - message: a policy must have at least one entry in targetRefs or targetSelectors
              rule: >-
                (has(self.targetRefs) && size(self.targetRefs) > 0) ||
                (has(self.targetSelectors) && size(self.targetSelectors) > 0)
            - message: enforce can only name settings that this policy sets
              rule: "!has(self.enforce) || self.enforce.all(f, (f == 'loadBalancing' && has(self.loadBalancing)) || (f == 'health' && has(self.health)) || (f == 'limits' && has(self.limits)) || (f == 'connection' && has(self.connection)) || (f == 'tls' && has(self.tls)) || (f == 'protocol' && has(self.protocol)) || (f == 'fallback' && has(self.fallback)))"
          status:
            description: The state of the object, as controllers report it.
            properties:
              ancestors:
                description: One entry for each Gateway that the object affects, and for each controller.
                items:
                  properties:
                    ancestorRef:
                      description: The object that this entry is about, usually a Gateway.
                      properties:
                        group:
                          description: Its API group.
                          maxLength: 253
                          type: string
                        kind:
                          description: Its kind.
                          maxLength: 63
                          type: string
                        name:
                          description: Its name.
                          maxLength: 253
                          type: string
                        namespace:
                          description: Its namespace.
                          maxLength: 63
                          type: string
                        port:
                          description: One of its ports.
                          format: int32
                          type: integer
                        sectionName:
                          description: The name of one of its listeners.
                          maxLength: 253
                          type: string
                      required:
                      - name
                      type: object
                    conditions:
                      description: The conditions Accepted, ResolvedRefs and Programmed.
                      items:
                        properties:
                          lastTransitionTime:
                            description: When its status last changed.
                            format: date-time
                            type: string
                          message:
                            description: The reason as a sentence, for people.
                            maxLength: 32768
                            type: string
                          observedGeneration:
                            description: The generation of the object that the condition is about.
                            format: int64
                            minimum: 0
                            type: integer
                          reason:
                            description: The reason as one word, for programs.
                            maxLength: 1024
                            type: string
                          status:
                            description: Whether it holds.
                            enum:
                            - "True"
                            - "False"
                            - Unknown
                            type: string
                          type:
                            description: The name of the condition.
                            maxLength: 316
                            type: string
                        required:
                        - lastTransitionTime
                        - message
                        - reason
                        - status
                        - type
                        type: object
                      maxItems: 8
                      type: array
                      x-kubernetes-list-map-keys:
                      - type
                      x-kubernetes-list-type: map
                    controllerName:
                      description: The controller that wrote this entry.
                      maxLength: 253
                      type: string
                  required:
                  - ancestorRef
                  - conditions
                  - controllerName
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
            required:
            - ancestors
            type: object
        required:
        - spec
        title: BackendPolicyResource
        type: object
    served: true
    storage: true
    subresources:
      status: {}
