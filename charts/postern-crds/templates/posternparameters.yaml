# Made of operator/api/src/types/parameters: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: posternparameters.postern.dev
spec:
  group: postern.dev
  names:
    categories:
    - gateway-api
    - postern
    kind: PosternParameters
    plural: posternparameters
    shortNames:
    - pparams
    singular: posternparameters
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.replicas
      name: Replicas
      type: integer
    - jsonPath: .spec.service.type
      name: Service
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: "Settings for the data planes of Gateways: for all Gateways of a GatewayClass that refers to it in `parametersRef`, or for one Gateway that refers to it in `infrastructure.parametersRef`. If both do, the fields of the Gateway's win."
        properties:
          spec:
            description: "Settings for the data planes of Gateways. Every field is optional: an unset field takes its value from the GatewayClass's parameters, or else its default. Lists, references and fractions are replaced as a whole, everything else is merged field by field."
            properties:
              autoscaling:
                description: >-
                  Scales the pods by their load, with a HorizontalPodAutoscaler for each Gateway.
                  Replaces `replicas` of the GatewayClass's parameters, as `replicas` replaces
                  this.
                properties:
                  cpu:
                    anyOf:
                    - type: integer
                    - type: string
                    description: >-
                      The CPU that a pod uses on average when their number is right; 500m by default.
                      There are more pods when they use more.
                    minimum: 0
                    pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    x-kubernetes-int-or-string: true
                  maxReplicas:
                    description: The greatest number of pods; 10 by default.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReplicas:
                    description: The smallest number of pods; 1 by default.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: minReplicas cannot be greater than maxReplicas
                  rule: "!has(self.minReplicas) || !has(self.maxReplicas) || self.minReplicas <= self.maxReplicas"
              backends:
                description: How data planes reach Services and ServiceImports. A change restarts no pod.
                properties:
                  sendTo:
                    description: "`Endpoints` (the default) balances over the pods of a Service. `ClusterIP` sends to its cluster IP and leaves the balancing to the cluster, which service meshes need. Headless Services are always reached at their endpoints."
                    enum:
                    - Endpoints
                    - ClusterIP
                    type: string
                  zones:
                    description: "`Ignore` (the default) balances over all endpoints. `FollowHints` prefers those that EndpointSlices hint for the zone of the data plane, and uses all where there are no such hints or those endpoints fail."
                    enum:
                    - Ignore
                    - FollowHints
                    type: string
                type: object
              daemonSet:
                description: >-
                  Runs each Gateway as a DaemonSet with host ports instead of a Deployment, if it
                  is present. `replicas`, `autoscaling` and `disruption` then have no effect. Only
                  the parameters of a GatewayClass may set it.
                properties:
                  namespaces:
                    description: The namespaces whose Gateways may use the class; all by default.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 256
                    type: array
                  ports:
                    description: >-
                      The ports that listeners may have; 80 and 443 by default. A listener on another
                      port is not accepted, since it could take over the traffic of a service of the
                      nodes, such as SSH.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 256
                    minItems: 1
                    type: array
                type: object
              dataPlane:
                description: The data plane in the pods. A change replaces them one by one.
                properties:
                  accessLog:
                    description: The access log on standard output; `JSON` by default.
                    enum:
                    - JSON
                    - None
                    type: string
                  adminPort:
                    description: >-
                      The port for probes and metrics, which no listener can have; 15021 by default.
                      Istio's sidecar needs the ports from 15000 to 15090 for itself.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  bufferedBodies:
                    description: >-
                      How much memory request bodies may take that are kept for authorization,
                      retries and mirrors.
                    properties:
                      perConnection:
                        anyOf:
                        - type: integer
                        - type: string
                        description: For one client connection; 32Mi by default.
                        minimum: 0
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      total:
                        anyOf:
                        - type: integer
                        - type: string
                        description: >-
                          For all connections of a pod; by default 256Mi, or a quarter of its memory
                          limit if that is less.
                        minimum: 0
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                    type: object
                  clientAddress:
                    description: >-
                      Where the client's address in logs, traces and authorization requests comes
                      from; the connection by default. It is replaced as a whole.
                    properties:
                      from:
                        description: The source of the address.
                        enum:
                        - Connection
                        - TrustedProxies
                        - Hops
                        type: string
                      hops:
                        description: "With `from: Hops`, the number of proxies in front of the Gateway that add to `X-Forwarded-For`."
                        format: int32
                        maximum: 255
                        minimum: 1
                        type: integer
                    required:
                    - from
                    type: object
                    x-kubernetes-validations:
                    - message: hops must be set if from is Hops, and only then
                      rule: has(self.hops) == (has(self.from) && self.from == 'Hops')
                  connections:
                    description: >-
                      The maximum number of client connections per pod; as many as its file
                      descriptors allow by default.
                    format: int32
                    minimum: 1
                    type: integer
                  connectionsPerClient:
                    description: The maximum number of connections per client and pod; unlimited by default.
                    format: int32
                    minimum: 1
                    type: integer
                  drainSeconds:
                    description: >-
                      How long open requests may take when a pod stops or a listener's port is
                      removed, in seconds; 10 by default. For a pod, this time begins after
                      `shutdownDelaySeconds`.
                    format: int32
                    maximum: 3600
                    minimum: 1
                    type: integer
                  forwardClientCertificate:
                    description: "What backends get of a verified client certificate, in the headers of RFC 9440: nothing (`None`, the default), `Client-Cert` (`Leaf`), or also `Client-Cert-Chain` (`Chain`)."
                    enum:
                    - None
                    - Leaf
                    - Chain
                    type: string
                  grpcWeb:
                    description: Whether gRPC-Web calls on GRPCRoutes are translated to gRPC; false by default.
                    type: boolean
                  logLevel:
                    description: "Deprecated: use `telemetry.logLevel`, which wins if one object sets both."
                    enum:
                    - Error
                    - Warn
                    - Info
                    - Debug
                    type: string
                  maxHeadBytes:
                    description: >-
                      The maximum size of a request head in bytes, with its URL and all headers;
                      65536 by default. Larger requests get 431.
                    format: int32
                    maximum: 1048576
                    minimum: 1024
                    type: integer
                  preserveHeaderCase:
                    description: >-
                      Whether header names keep their case between HTTP/1 clients and HTTP/1
                      backends; false by default.
                    type: boolean
                  proxyProtocol:
                    description: >-
                      Requires the PROXY protocol (version 1 or 2), by which load balancers tell the
                      address of the client. Connections from others than `trustedProxies`, and those
                      without a valid header, are refused.
                    properties:
                      optional:
                        description: >-
                          Whether those ports also accept connections without a header, from anybody;
                          false by default. Only `trustedProxies` may send one.
                        type: boolean
                      ports:
                        description: >-
                          The listener ports that require it; all by default, and none if the list is
                          empty.
                        items:
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        maxItems: 64
                        type: array
                    type: object
                  requestId:
                    description: >-
                      Gives each request an ID, which backends, clients and the access log get.
                      Requests have none by default.
                    properties:
                      header:
                        description: The header that carries it; x-request-id by default.
                        maxLength: 256
                        minLength: 1
                        pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                        type: string
                    type: object
                  shutdownDelaySeconds:
                    description: >-
                      How long a pod keeps accepting connections after it is told to stop, in
                      seconds. It has to cover the time that the load balancer needs to drop a pod. The
                      default is 45 for a Service of type LoadBalancer, and 3 for others.
                    format: int32
                    maximum: 600
                    minimum: 0
                    type: integer
                  streamsPerConnection:
                    description: >-
                      The maximum number of concurrent streams of an HTTP/2 client connection; 100 by
                      default.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  timeouts:
                    description: Time limits for clients, backends and other services.
                    properties:
                      backendIdle:
                        description: >-
                          How long a backend may take to read more of a request, or to send more of a
                          response; 60s by default, and 0s for no limit. The `timeouts` of a rule replace it.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                      callout:
                        description: >-
                          How long an authorization service may take to decide on a request; 10s by
                          default.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      clientIdle:
                        description: >-
                          How long a client may take to send more of a request body, or to take more of a
                          response; 60s by default.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      connect:
                        description: >-
                          How long connecting to an endpoint may take, and then the TLS handshake; 5s by
                          default.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      keepAlive:
                        description: >-
                          How long a client connection may stay without a request; 60s by default. For
                          connections of `trustedProxies` the default is 620s, unless `connections` or
                          `connectionsPerClient` is set.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      tunnelIdle:
                        description: >-
                          How long WebSockets, other upgraded connections, gRPC calls and connections of
                          TCPRoutes and TLSRoutes may be silent; 1h by default, and 0s for no limit. The
                          `timeouts` of a rule can extend it.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                      udpSession:
                        description: How long a UDP session may stay without a datagram; 60s by default.
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                    type: object
                  trustedProxies:
                    description: >-
                      Networks of trusted proxies in front of the Gateway, such as 10.0.0.0/8. Their
                      `X-Forwarded-*` and `Forwarded` headers are kept; those of other clients are
                      replaced. They alone may use the PROXY protocol.
                    items:
                      maxLength: 64
                      pattern: ^[0-9A-Fa-f:.]+/[0-9]{1,3}$
                      type: string
                    maxItems: 64
                    type: array
                  workers:
                    description: >-
                      The number of worker threads. By default it is the CPU request of
                      `pod.resources` rounded up and at least 2, or else the CPU limit rounded up, or else 8; and
                      never more than the cores of the node or the limit allow.
                    format: int32
                    maximum: 256
                    minimum: 1
                    type: integer
                type: object
              disruption:
                description: >-
                  Limits how many pods may be evicted at a time, with a PodDisruptionBudget for
                  each Gateway. Without this field the limit is one pod, unless another
                  PodDisruptionBudget selects the pods.
                properties:
                  maxUnavailable:
                    description: How many pods may be missing meanwhile; 1 by default.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
              listenerSets:
                description: >-
                  Limits for the listeners of ListenerSets. Only the parameters of a GatewayClass
                  may have this.
                properties:
                  ports:
                    description: The ports that listeners of ListenerSets may have; all by default.
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 256
                    type: array
                  protocols:
                    description: The protocols that listeners of ListenerSets may have; all by default.
                    items:
                      description: The protocol of a listener.
                      enum:
                      - HTTP
                      - HTTPS
                      - TLS
                      - TCP
                      - UDP
                      type: string
                    maxItems: 5
                    type: array
                type: object
              locked:
                description: >-
                  Fields that the parameters of single Gateways may not set, such as `replicas`
                  or `service.type`. The entry `infrastructure` forbids the labels and annotations
                  in that field of Gateways. This counts in the parameters of a GatewayClass only.
                items:
                  maxLength: 64
                  pattern: ^[A-Za-z]+(\.[A-Za-z]+)*$
                  type: string
                maxItems: 32
                type: array
              patches:
                description: >-
                  Patches for the generated objects, for what no other field sets. Only the
                  parameters of a GatewayClass may set them.
                properties:
                  deployment:
                    description: >-
                      The patch for the Deployment, or for the DaemonSet that runs in its place. It
                      cannot add containers or volumes, or change the image, the command, the
                      ServiceAccount, names, selectors or owners.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  service:
                    description: >-
                      The patch for the Gateway's own Service. It cannot change the name, the type,
                      the selector or the owner.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              pod:
                description: The pods and their scheduling. A change replaces them one by one.
                properties:
                  affinity:
                    description: "Scheduling by the labels of nodes and of other pods: the `affinity` of a pod."
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: string
                    description: Annotations of the pods. Those of the Gateway's `infrastructure` win.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                        domain and '/' in front
                      rule: >-
                        self.all(key,
                        key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                    - message: "AppArmor cannot be set here: pods run under the Pod Security Standard restricted"
                      rule: >-
                        self.all(key,
                        !key.startsWith('container.apparmor.security.beta.kubernetes.io/'))
                  labels:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: >-
                      Labels of the pods. Those of the Gateway's `infrastructure` win, and Postern's
                      own win over all.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                        domain and '/' in front
                      rule: >-
                        self.all(key,
                        key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                  nodeSelector:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: Labels that a node must have to run the pods.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                        domain and '/' in front
                      rule: >-
                        self.all(key,
                        key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                  priorityClassName:
                    description: The PriorityClass of the pods.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                  resources:
                    description: >-
                      CPU and memory of the data plane's container. By default it requests cpu 20m
                      and memory 32Mi, without limits.
                    properties:
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          minimum: 0
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        description: >-
                          What a pod may use. A pod that uses more memory is killed, with all of its
                          connections.
                        maxProperties: 8
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          minimum: 0
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        description: >-
                          What a node must have free for a pod. Resources with a limit but no request are
                          requested up to the limit.
                        maxProperties: 8
                        type: object
                    type: object
                  tolerations:
                    description: Taints that the pods tolerate.
                    items:
                      description: A taint that pods tolerate.
                      properties:
                        effect:
                          description: The effect of the taint; all effects by default.
                          enum:
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                          type: string
                        key:
                          description: The key of the taint; all keys by default.
                          maxLength: 317
                          minLength: 1
                          type: string
                        operator:
                          description: "`Equal` (the default) compares the value, `Exists` only the key."
                          enum:
                          - Exists
                          - Equal
                          type: string
                        tolerationSeconds:
                          description: How long a pod stays on a node that gets the taint; forever by default.
                          format: int32
                          minimum: 0
                          type: integer
                        value:
                          description: The value of the taint.
                          maxLength: 63
                          type: string
                      type: object
                      x-kubernetes-validations:
                      - message: a toleration without a key must have the operator Exists
                        rule: has(self.key) || (has(self.operator) && self.operator == 'Exists')
                      - message: a toleration with the operator Exists must have no value
                        rule: "!has(self.value) || !has(self.operator) || self.operator != 'Exists'"
                      - message: tolerationSeconds needs the effect NoExecute
                        rule: "!has(self.tolerationSeconds) || (has(self.effect) && self.effect == 'NoExecute')"
                    maxItems: 32
                    type: array
                  topologySpreadConstraints:
                    description: >-
                      How the pods of a Gateway are spread. By default they are spread over nodes as
                      far as possible; an empty list leaves it to the scheduler.
                    items:
                      description: A spread constraint for the pods of one Gateway, which needs no label selector.
                      properties:
                        maxSkew:
                          description: By how many pods two domains may differ; 1 by default.
                          format: int32
                          minimum: 1
                          type: integer
                        topologyKey:
                          description: >-
                            The node label whose values are the domains to spread over, such as
                            topology.kubernetes.io/zone.
                          maxLength: 317
                          minLength: 1
                          type: string
                        whenUnsatisfiable:
                          description: >-
                            What happens to a pod that cannot satisfy the constraint; `ScheduleAnyway` by
                            default.
                          enum:
                          - DoNotSchedule
                          - ScheduleAnyway
                          type: string
                      required:
                      - topologyKey
                      type: object
                    maxItems: 8
                    type: array
                type: object
              replicas:
                description: "The number of pods per Gateway. Leave it out if something else scales them: then a new Gateway starts with two, and the number is never written again."
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              rollout:
                description: How pods are replaced. A change restarts no pod.
                properties:
                  maxSurge:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "How many additional pods may run during a RollingUpdate: a number, or a percentage that is rounded up; 25% by default."
                    minimum: 0
                    pattern: ^(100|[1-9]?[0-9])%$
                    x-kubernetes-int-or-string: true
                  maxUnavailable:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "How many pods may be missing during a RollingUpdate: a number, or a percentage that is rounded down. The default is 0, and 1 if `maxSurge` is 0."
                    minimum: 0
                    pattern: ^(100|[1-9]?[0-9])%$
                    x-kubernetes-int-or-string: true
                  minReadySeconds:
                    description: >-
                      How long a new pod has to be ready before an old one is stopped, in seconds. It
                      has to cover the time that the load balancer needs to add a pod. The default is
                      40 for a Service of type LoadBalancer, and 0 for others.
                    format: int32
                    maximum: 600
                    minimum: 0
                    type: integer
                  strategy:
                    description: "`RollingUpdate`, the default, replaces a few pods at a time. `Recreate` stops all pods before it starts new ones, so the Gateway is down in between."
                    enum:
                    - RollingUpdate
                    - Recreate
                    type: string
                type: object
              service:
                description: >-
                  The Service through which a Gateway is reached. A change restarts no pod,
                  unless a new type changes the default of `dataPlane.shutdownDelaySeconds`.
                properties:
                  allocateLoadBalancerNodePorts:
                    description: >-
                      Whether a Service of the type LoadBalancer gets ports of the nodes; true by
                      default. Load balancers that send to pods do not need them.
                    type: boolean
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: string
                    description: >-
                      Annotations of the Service, such as those that a load balancer reads. Those of
                      the Gateway's `infrastructure` win.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: >-
                        a key must be at most 63 letters, digits, '-', '_' and '.', with an optional
                        domain and '/' in front
                      rule: >-
                        self.all(key,
                        key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                  externalIPs:
                    description: >-
                      Addresses that the network routes to the nodes, at which the Gateway is
                      reached. Since they can capture the traffic of others, only Gateways in the namespace of
                      their GatewayClass's parameters get them.
                    items:
                      maxLength: 45
                      pattern: ^[0-9A-Fa-f:.]+$
                      type: string
                    maxItems: 16
                    type: array
                  externalTrafficPolicy:
                    description: >-
                      Whether nodes forward connections to pods on other nodes (`Cluster`) or only to
                      their own (`Local`), which preserves client IPs. For the types LoadBalancer and
                      NodePort.
                    enum:
                    - Cluster
                    - Local
                    type: string
                  ipFamilies:
                    description: >-
                      The IP families of the Service, in the order of preference; those of the
                      cluster by default. The first one cannot be changed.
                    items:
                      description: An IP family.
                      enum:
                      - IPv4
                      - IPv6
                      type: string
                    maxItems: 2
                    type: array
                  ipFamilyPolicy:
                    description: "`PreferDualStack` has both IP families where the cluster has them, `RequireDualStack` fails where it does not."
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  loadBalancerClass:
                    description: >-
                      The load balancer implementation; the cluster's default one by default. It
                      cannot be changed while the type is LoadBalancer.
                    maxLength: 317
                    minLength: 1
                    pattern: >-
                      ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                    type: string
                  loadBalancerSourceRanges:
                    description: >-
                      Client networks that the load balancer admits, such as 203.0.113.0/24; all by
                      default.
                    items:
                      maxLength: 64
                      pattern: ^[0-9A-Fa-f:.]+/[0-9]{1,3}$
                      type: string
                    maxItems: 64
                    type: array
                  nodePorts:
                    description: >-
                      Fixed ports of the nodes for the ports of listeners. Kubernetes chooses those
                      of all other ports. An entry for a port without a listener has no effect.
                    items:
                      description: The port of the nodes that leads to a port of listeners.
                      properties:
                        nodePort:
                          description: >-
                            The port of the nodes. It has to be free, and in the cluster's range, which is
                            30000 to 32767 by default.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        port:
                          description: The port of the listeners.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        protocol:
                          description: The transport protocol of a port; `TCP` by default.
                          enum:
                          - TCP
                          - UDP
                          type: string
                      required:
                      - nodePort
                      - port
                      type: object
                    maxItems: 256
                    type: array
                  omitLoadBalancerIP:
                    description: >-
                      Whether the address in `spec.addresses` of the Gateway is left out of
                      `loadBalancerIP`; false by default. Set it for load balancers that are asked for addresses
                      by annotations.
                    type: boolean
                  type:
                    description: "How the Gateway is reached: at addresses of a load balancer, at a cluster IP, at that and at ports of the nodes, or at the IPs of the pods. The default is set when the operator is installed: LoadBalancer unless changed."
                    enum:
                    - LoadBalancer
                    - ClusterIP
                    - NodePort
                    - Headless
                    type: string
                type: object
                x-kubernetes-validations:
                - message: externalTrafficPolicy needs the type LoadBalancer or NodePort
                  rule: "!has(self.externalTrafficPolicy) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort']"
                - message: loadBalancerClass needs the type LoadBalancer
                  rule: "!has(self.loadBalancerClass) || !has(self.type) || self.type == 'LoadBalancer'"
                - message: loadBalancerSourceRanges needs the type LoadBalancer
                  rule: "!has(self.loadBalancerSourceRanges) || !has(self.type) || self.type == 'LoadBalancer'"
                - message: nodePorts needs the type LoadBalancer or NodePort
                  rule: "!has(self.nodePorts) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort']"
                - message: externalIPs cannot be set for the type Headless
                  rule: "!has(self.externalIPs) || !has(self.type) || self.type != 'Headless'"
                - message: allocateLoadBalancerNodePorts needs the type LoadBalancer
                  rule: "!has(self.allocateLoadBalancerNodePorts) || !has(self.type) || self.type == 'LoadBalancer'"
              telemetry:
                description: What data planes tell about requests and themselves. A change restarts no pod.
                properties:
                  accessLog:
                    description: Which lines the access log has, and in what form.
                    properties:
                      fields:
                        description: The keys of a line, in order; all by default.
                        items:
                          enum:
                          - time
                          - network.transport
                          - http.request.method
                          - url.scheme
                          - server.address
                          - server.port
                          - url.path
                          - network.protocol.version
                          - http.response.status_code
                          - rpc.response.status_code
                          - reason
                          - client.address
                          - client.port
                          - network.peer.address
                          - network.peer.port
                          - tls.protocol.version
                          - tls.server_name
                          - tls.client.subject
                          - tls.client.alternative_name
                          - tls.client.issuer
                          - tls.client.hash.sha256
                          - listener
                          - route
                          - rule
                          - backend
                          - endpoint
                          - tries
                          - http.request.body.size
                          - http.response.body.size
                          - bytes.received
                          - bytes.sent
                          - http.request.header
                          - request_id
                          - trace_id
                          - duration.connect
                          - duration.first_byte
                          - duration
                          type: string
                        type: array
                        x-kubernetes-list-type: set
                      filter:
                        description: What is logged at all.
                        properties:
                          minMilliseconds:
                            description: It has taken at least so many milliseconds.
                            format: int32
                            minimum: 0
                            type: integer
                          routes:
                            description: One of these routes has taken it, each as `KIND/NAMESPACE/NAME`.
                            items:
                              maxLength: 600
                              pattern: ^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$
                              type: string
                            maxItems: 64
                            type: array
                          statuses:
                            description: "The response has one of these statuses: `404`, `5xx`, or `0` for none."
                            items:
                              pattern: ^([1-5](xx|[0-9]{2})|0)$
                              type: string
                            maxItems: 32
                            type: array
                        type: object
                      format:
                        description: "`JSON`, the default, or `Text` for `key=value` pairs."
                        enum:
                        - JSON
                        - Text
                        type: string
                      provider:
                        description: A collector that gets the lines, too.
                        properties:
                          backendRef:
                            description: "The collector: a port of a Service, or an XBackend. As with routes, it is spoken to over TLS if a BackendTLSPolicy asks for it, and a Service in another namespace needs a ReferenceGrant there."
                            properties:
                              group:
                                default: ""
                                maxLength: 253
                                pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                type: string
                              kind:
                                default: Service
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                type: string
                              name:
                                maxLength: 253
                                minLength: 1
                                type: string
                              namespace:
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                type: string
                              port:
                                format: int32
                                maximum: 65535
                                minimum: 1
                                type: integer
                            required:
                            - name
                            type: object
                            x-kubernetes-map-type: atomic
                            x-kubernetes-validations:
                            - message: Must have port for Service reference
                              rule: "(size(self.group) == 0 && self.kind == 'Service') ? has(self.port) : true"
                          headersSecretName:
                            description: "A Secret in the namespace of these parameters, whose entry `otlp-headers` has a line `NAME: VALUE` for each header that the collector gets. Gateways of other namespaces need a ReferenceGrant for it, since their data planes get the headers."
                            maxLength: 253
                            minLength: 1
                            type: string
                          protocol:
                            description: "`GRPC`, the default, or `HTTP` for Protobuf at `/v1/traces` and `/v1/logs`."
                            enum:
                            - GRPC
                            - HTTP
                            type: string
                        required:
                        - backendRef
                        type: object
                      requestHeaders:
                        description: >-
                          Headers of requests that are logged, in lower case; none by default. Cookies
                          and authorization never are.
                        items:
                          maxLength: 256
                          pattern: ^[-_.a-z0-9]+$
                          type: string
                        maxItems: 16
                        type: array
                      samplingRate:
                        description: >-
                          The share of successes that is logged; all by default. It never leaves out a
                          failure.
                        properties:
                          denominator:
                            default: 100
                            format: int32
                            minimum: 1
                            type: integer
                          numerator:
                            format: int32
                            minimum: 0
                            type: integer
                        required:
                        - numerator
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: numerator must be less than or equal to denominator
                          rule: self.numerator <= self.denominator
                    type: object
                  logLevel:
                    description: The most detailed messages to log on standard error; `Info` by default.
                    enum:
                    - Error
                    - Warn
                    - Info
                    - Debug
                    type: string
                  metrics:
                    description: What metrics have beyond the default.
                    properties:
                      exemplars:
                        description: Whether buckets name a sampled trace that fell into them; false by default.
                        type: boolean
                      maxSeries:
                        description: >-
                          The most combinations of labels that a metric has before new ones count as
                          `overflow`; 10,000 by default.
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      nativeHistograms:
                        description: >-
                          Whether histograms have exponential buckets, too, for scrapers that take
                          Protobuf; false by default.
                        type: boolean
                    type: object
                  tracing:
                    description: Traces of requests, in the form of OpenTelemetry.
                    properties:
                      mode:
                        description: "`Disabled` turns off what the parameters of the GatewayClass ask for; `Enabled` by default."
                        enum:
                        - Enabled
                        - Disabled
                        type: string
                      parentBasedSampling:
                        description: What holds for requests that belong to a trace already.
                        properties:
                          mode:
                            description: "`Enabled`, the default, samples a request if the trace is sampled that it belongs to, so that clients decide. `Disabled` samples it by the `samplingRate`."
                            enum:
                            - Enabled
                            - Disabled
                            type: string
                        type: object
                      propagation:
                        description: >-
                          The headers that tell which trace a request belongs to; `W3C` by default. They
                          are read from the first format that a request has, and backends get all of them.
                        items:
                          description: "Headers that tell which trace a request belongs to: `W3C` (`traceparent` and `tracestate`), `B3` (`b3`), `B3Multi` (`x-b3-traceid` and others) or `Jaeger` (`uber-trace-id`)."
                          enum:
                          - W3C
                          - B3
                          - B3Multi
                          - Jaeger
                          type: string
                        maxItems: 4
                        minItems: 1
                        type: array
                      provider:
                        description: Who gets the spans.
                        properties:
                          backendRef:
                            description: "The collector: a port of a Service, or an XBackend. As with routes, it is spoken to over TLS if a BackendTLSPolicy asks for it, and a Service in another namespace needs a ReferenceGrant there."
                            properties:
                              group:
                                default: ""
                                maxLength: 253
                                pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                type: string
                              kind:
                                default: Service
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                type: string
                              name:
                                maxLength: 253
                                minLength: 1
                                type: string
                              namespace:
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                type: string
                              port:
                                format: int32
                                maximum: 65535
                                minimum: 1
                                type: integer
                            required:
                            - name
                            type: object
                            x-kubernetes-map-type: atomic
                            x-kubernetes-validations:
                            - message: Must have port for Service reference
                              rule: "(size(self.group) == 0 && self.kind == 'Service') ? has(self.port) : true"
                          headersSecretName:
                            description: "A Secret in the namespace of these parameters, whose entry `otlp-headers` has a line `NAME: VALUE` for each header that the collector gets. Gateways of other namespaces need a ReferenceGrant for it, since their data planes get the headers."
                            maxLength: 253
                            minLength: 1
                            type: string
                          protocol:
                            description: "`GRPC`, the default, or `HTTP` for Protobuf at `/v1/traces` and `/v1/logs`."
                            enum:
                            - GRPC
                            - HTTP
                            type: string
                        required:
                        - backendRef
                        type: object
                      routes:
                        description: Routes that have another `samplingRate`.
                        items:
                          description: The sampling rate of one route.
                          properties:
                            route:
                              description: The route, as `KIND/NAMESPACE/NAME`.
                              maxLength: 600
                              pattern: ^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$
                              type: string
                            samplingRate:
                              description: The share of its new traces that are sampled.
                              properties:
                                denominator:
                                  default: 100
                                  format: int32
                                  minimum: 1
                                  type: integer
                                numerator:
                                  format: int32
                                  minimum: 0
                                  type: integer
                              required:
                              - numerator
                              type: object
                              x-kubernetes-map-type: atomic
                              x-kubernetes-validations:
                              - message: numerator must be less than or equal to denominator
                                rule: self.numerator <= self.denominator
                          required:
                          - route
                          - samplingRate
                          type: object
                        maxItems: 64
                        type: array
                      samplingRate:
                        description: The share of new traces that are sampled; all by default.
                        properties:
                          denominator:
                            default: 100
                            format: int32
                            minimum: 1
                            type: integer
                          numerator:
                            format: int32
                            minimum: 0
                            type: integer
                        required:
                        - numerator
                        type: object
                        x-kubernetes-map-type: atomic
                        x-kubernetes-validations:
                        - message: numerator must be less than or equal to denominator
                          rule: self.numerator <= self.denominator
                    type: object
                type: object
            type: object
            x-kubernetes-validations:
            - message: replicas cannot be set together with autoscaling
              rule: "!has(self.replicas) || !has(self.autoscaling)"
        required:
        - spec
        title: PosternParameters
        type: object
    served: true
    storage: true
