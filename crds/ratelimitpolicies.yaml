# Made of operator/api/src/types/own: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  labels:
    gateway.networking.k8s.io/policy: Inherited
  name: ratelimitpolicies.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: RateLimitPolicy
    plural: ratelimitpolicies
    singular: ratelimitpolicy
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
        description: >-
          How many requests clients may send to Gateways, listeners, ListenerSets, routes
          and rules, per period and at the same time.
        properties:
          spec:
            description: "Limits on requests. Policies add up: every limit from the GatewayClass down to the rule must admit a request."
            properties:
              headers:
                description: "`Standard` adds `RateLimit` and `RateLimit-Policy` to responses, and `Retry-After` to refusals. `None` adds none of them. Default: `Standard`."
                enum:
                - Standard
                - None
                type: string
              limits:
                description: >-
                  The limits. A request that one of them refuses uses up none of the others. What
                  a `service` has counted stays counted, though. It is asked about the limits with
                  a key first, and about those without one only if these admit the request.
                items:
                  description: One limit. It has either `requests` and `per`, or `concurrent`.
                  properties:
                    addressPrefix:
                      description: "How much of `client.address` is part of the key. Default: that of each field."
                      properties:
                        ipv4:
                          description: "The length for IPv4, in bits. Default: `32`."
                          format: int32
                          maximum: 32
                          minimum: 0
                          type: integer
                        ipv6:
                          description: "The length for IPv6, in bits. Default: `64`."
                          format: int32
                          maximum: 128
                          minimum: 0
                          type: integer
                      type: object
                    burst:
                      description: "The number of requests that a key may send at once after a pause. A `service` ignores it. Default: `requests`."
                      format: int32
                      maximum: 1000000000
                      minimum: 1
                      type: integer
                    concurrent:
                      description: "The number of requests that each key may have in progress. Default: none."
                      format: int32
                      maximum: 1000000000
                      minimum: 1
                      type: integer
                    exemptAddresses:
                      description: "Networks such as `10.0.0.0/8`, or single addresses, whose requests it does not count. Default: none."
                      items:
                        maxLength: 49
                        minLength: 2
                        type: string
                      maxItems: 1024
                      type: array
                    key:
                      description: "What requests are counted by: request attributes such as `client.address` or `http.request.header.NAME`, `client.id` for the name that an AccessPolicy has verified, or `claim.NAME`. Requests that lack a value share one counter. So do those that repeat a header, cookie or query parameter with different values. Default: one counter for all requests."
                      items:
                        maxLength: 512
                        minLength: 1
                        type: string
                      maxItems: 8
                      type: array
                    match:
                      description: "The requests that it counts, which match one of these entries. Default: all requests."
                      items:
                        description: Conditions on a request, as in the `matches` of an HTTPRoute. All must hold.
                        properties:
                          headers:
                            description: "Headers that the request must have. Any client can send any header. Default: none."
                            items:
                              description: A condition on a header or a query parameter.
                              properties:
                                name:
                                  description: The name.
                                  maxLength: 256
                                  pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                  type: string
                                type:
                                  description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                                  enum:
                                  - Exact
                                  - RegularExpression
                                  type: string
                                value:
                                  description: The value or regular expression.
                                  maxLength: 4096
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                            maxItems: 16
                            type: array
                          method:
                            description: "The method, such as `GET`. Default: any method."
                            maxLength: 32
                            minLength: 1
                            type: string
                          path:
                            description: "The path. Default: any path."
                            properties:
                              type:
                                description: "`Exact`, `PathPrefix` or `RegularExpression`, as in an HTTPRoute. Default: `PathPrefix`."
                                enum:
                                - Exact
                                - PathPrefix
                                - RegularExpression
                                type: string
                              value:
                                description: The path, prefix or regular expression.
                                maxLength: 1024
                                minLength: 1
                                type: string
                            required:
                            - value
                            type: object
                          queryParams:
                            description: "Query parameters that the request must have. Default: none."
                            items:
                              description: A condition on a header or a query parameter.
                              properties:
                                name:
                                  description: The name.
                                  maxLength: 256
                                  pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                                  type: string
                                type:
                                  description: "`Exact` or `RegularExpression`, as in an HTTPRoute. Default: `Exact`."
                                  enum:
                                  - Exact
                                  - RegularExpression
                                  type: string
                                value:
                                  description: The value or regular expression.
                                  maxLength: 4096
                                  minLength: 1
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                            maxItems: 16
                            type: array
                        type: object
                        x-kubernetes-validations:
                        - message: at least one of path, method, headers and queryParams must be set
                          rule: >-
                            has(self.path) || has(self.method) || (has(self.headers) && size(self.headers)
                            > 0) || (has(self.queryParams) && size(self.queryParams) > 0)
                      maxItems: 16
                      type: array
                    maxKeys:
                      description: "The number of keys that each data plane remembers, at 16 bytes each. Beyond it, the keys that are furthest from the limit are forgotten. The limits of one namespace may have 4194304 keys in total at each Gateway. Each limit counts as at least 32768. Default: `65536`."
                      format: int32
                      maximum: 4194304
                      minimum: 64
                      type: integer
                    name:
                      description: Its name in headers, logs and metrics. It must be unique in the policy.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    per:
                      description: "The period of `requests`, such as `1s` or `24h`. Default: none."
                      maxLength: 28
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      type: string
                      x-kubernetes-validations:
                      - message: this duration must be longer than 0s
                        rule: self.matches('[1-9]')
                    requests:
                      description: "The number of requests that each key may send in the period `per`. Default: none."
                      format: int32
                      maximum: 1000000000
                      minimum: 1
                      type: integer
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: exactly one of requests and concurrent must be set
                    rule: has(self.requests) != has(self.concurrent)
                  - message: per must be set if requests is set, and only then
                    rule: has(self.requests) == has(self.per)
                  - message: burst can only be set together with requests
                    rule: "!has(self.burst) || has(self.requests)"
                maxItems: 16
                minItems: 1
                type: array
                x-kubernetes-validations:
                - message: the names of the limits must be unique
                  rule: self.all(a, self.exists_one(b, a.name == b.name))
              mode:
                description: "`Enforce` refuses requests that fail a check. `Audit` counts and logs them, and lets them pass. Default: `Enforce`."
                enum:
                - Enforce
                - Audit
                type: string
              scope:
                description: "`Gateway` applies a limit to all replicas of a Gateway together, and `Replica` to each of them. Default: `Gateway`."
                enum:
                - Gateway
                - Replica
                type: string
              service:
                description: "A service with Envoy's rate limit protocol, which counts the limits with `requests` instead of the data planes. It is told the numbers only of limits without a key and with a period of 1s, 1m, 1h or 24h. The others need a descriptor in its configuration, or the data planes count them. Default: none."
                properties:
                  backendRef:
                    description: The service, which speaks gRPC.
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
                  domain:
                    description: The domain in the service's configuration.
                    maxLength: 253
                    minLength: 1
                    type: string
                  onFailure:
                    description: "`Local` lets the data planes count the request, `Allow` admits it, and `Deny` responds with 503. Default: `Local`."
                    enum:
                    - Local
                    - Allow
                    - Deny
                    type: string
                  timeout:
                    description: "The time that a request waits for the service. Default: `100ms`."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                    x-kubernetes-validations:
                    - message: this duration must be longer than 0s
                      rule: self.matches('[1-9]')
                required:
                - backendRef
                - domain
                type: object
              sharedCounters:
                description: "Whether all targets of the policy at one Gateway count together, instead of each having its own counters. Default: `false`."
                type: boolean
              statusCode:
                description: "The status of the response to a request that is over a limit. Default: `429`."
                format: int32
                maximum: 599
                minimum: 400
                type: integer
              targetRefs:
                description: "The GatewayClasses, Gateways, ListenerSets and routes that the policy limits. Each target has its own counters at each Gateway, which all of its rules share. `sectionName` names a listener or a rule. If the target has no section of that name, the policy covers the whole target. Default: none."
                items:
                  properties:
                    exemptNamespaces:
                      description: "The namespaces whose Gateways a policy for a GatewayClass does not cover. Default: none."
                      properties:
                        matchLabels:
                          additionalProperties:
                            maxLength: 63
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            type: string
                          description: The labels, all of which a namespace must have.
                          maxProperties: 16
                          type: object
                      required:
                      - matchLabels
                      type: object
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
                      description: "The name of the target: a GatewayClass, or an object in the policy's own namespace."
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
                  x-kubernetes-validations:
                  - message: exemptNamespaces needs the kind GatewayClass and at least one label
                    rule: "!has(self.exemptNamespaces) || (self.kind == 'GatewayClass' && size(self.exemptNamespaces.matchLabels) > 0)"
                maxItems: 64
                type: array
                x-kubernetes-validations:
                - message: >-
                    a target must be a GatewayClass, Gateway, ListenerSet, HTTPRoute or GRPCRoute
                    of the group gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute',
                    'GRPCRoute'] && t.group == 'gateway.networking.k8s.io')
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
                    a target must be a Gateway, ListenerSet, HTTPRoute or GRPCRoute of the group
                    gateway.networking.k8s.io
                  rule: >-
                    self.all(t, t.kind in ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute'] &&
                    (!has(t.group) || t.group == 'gateway.networking.k8s.io'))
            required:
            - limits
            type: object
            x-kubernetes-validations:
            - message: a policy must have at least one entry in targetRefs or targetSelectors
              rule: >-
                (has(self.targetRefs) && size(self.targetRefs) > 0) ||
                (has(self.targetSelectors) && size(self.targetSelectors) > 0)
            - message: >-
                a policy for a GatewayClass can target only GatewayClasses, at most 16, and
                without sectionName
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || (size(self.targetRefs) <= 16 && (!has(self.targetSelectors) || size(self.targetSelectors) == 0) && self.targetRefs.all(t, t.kind == 'GatewayClass' && !has(t.sectionName)))"
            - message: >-
                service.onFailure cannot be Allow in a policy for a GatewayClass, since each
                team can cut its pods off from the service
              rule: "!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || !has(self.service) || !has(self.service.onFailure) || self.service.onFailure != 'Allow'"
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
        title: RateLimitPolicyResource
        type: object
    served: true
    storage: true
    subresources:
      status: {}
