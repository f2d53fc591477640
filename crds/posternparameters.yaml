# Made of operator/api/src/types/parameters: change it there, and run `UPDATE=1 cargo t --test translation crds`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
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
        description: >-
          Settings for the data planes of Gateways. A GatewayClass refers to them in
          `parametersRef` for all of its Gateways, and a Gateway in
          `infrastructure.parametersRef` for itself. If both set a field, the Gateway's value takes precedence.
        properties:
          spec:
            description: >-
              Settings for the data planes of Gateways. Every field is optional. A field that
              is not set takes its value from the parameters of the GatewayClass, or else has
              its default. Lists, `backendRef`, `samplingRate` and `clientAddress` are replaced
              as a whole. Everything else is merged field by field. `postern serve` applies
              `dataPlane`, `backends`, `telemetry`, `listenerSets`, `tls` and `locked`, and of
              the other fields only those that restrict its addresses, its clients and its CPU.
            properties:
              autoscaling:
                description: "Creates a HorizontalPodAutoscaler for each Gateway, which scales the pods by CPU usage. `{}` turns it on with the defaults. The cluster needs a metrics server. In a Gateway's parameters, it replaces `replicas` of the GatewayClass, and the other way round. Default: off."
                properties:
                  cpu:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "The target for the average CPU usage of a pod. The autoscaler adds pods when the usage is higher. Default: `500m`."
                    minimum: 0
                    pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    x-kubernetes-int-or-string: true
                  maxReplicas:
                    description: "The maximum number of pods. Default: `10`, or `minReplicas` if that is more."
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  minReplicas:
                    description: "The minimum number of pods. Default: `1`."
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: minReplicas cannot be greater than maxReplicas
                  rule: "!has(self.minReplicas) || !has(self.maxReplicas) || self.minReplicas <= self.maxReplicas"
              backends:
                description: >-
                  Selects the addresses of Services and ServiceImports that receive traffic. A
                  change restarts no pod.
                properties:
                  roundRobin:
                    description: "Whether backends without `loadBalancing` of a BackendPolicy use `RoundRobin` instead of `LeastRequest`. Default: `false`."
                    type: boolean
                  sendTo:
                    description: "`Endpoints` balances requests over the pods of a Service. `ClusterIP` sends them to the Service's cluster IP, so that kube-proxy or a service mesh chooses the pod. Session persistence, ejection of failing endpoints and `zones` then have no effect. Headless Services are always reached at their endpoints. In `postern serve`, the Service needs a `clusterIP` in its file. Default: `Endpoints`."
                    enum:
                    - Endpoints
                    - ClusterIP
                    type: string
                  unverifiedTLS:
                    description: "With `Forbid`, backends whose BackendPolicy has `tls.verify: None` get no requests. Pinned certificates stay allowed. If the parameters of a GatewayClass say `Forbid`, those of a Gateway cannot change that. Default: `Allow`."
                    enum:
                    - Allow
                    - Forbid
                    type: string
                  zones:
                    description: "`Ignore` balances over the endpoints of all zones. `FollowHints` prefers the endpoints that EndpointSlices hint for the data plane's zone, and uses all endpoints if there are no such hints or the preferred endpoints fail. `postern serve` needs `--zone` for it. Default: `Ignore`."
                    enum:
                    - Ignore
                    - FollowHints
                    type: string
                type: object
              daemonSet:
                description: "Runs each Gateway as a DaemonSet with host ports instead of a Deployment. `{}` turns it on. `replicas`, `autoscaling`, `disruption`, `rollout.maxSurge` and `pod.topologySpreadConstraints` then have no effect. Adding or removing it replaces the pods. Only the parameters of a GatewayClass may set it. Default: off."
                properties:
                  namespaces:
                    description: "The namespaces whose Gateways may use the GatewayClass. Set it if several teams can create Gateways, because the first Gateway that requests a host port gets it. Default: all."
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 256
                    type: array
                  ports:
                    description: "The TCP and UDP ports that listeners may use. A listener on another port is not accepted, because it could take over the traffic of a service on the nodes, such as SSH. The chart's admission policy must allow these ports too. The Gateway of `existingService` may have listeners on any port, and opens only these on the nodes. Default: `80` and `443`, and none for that Gateway."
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
                description: >-
                  Settings of the proxy that runs in the pods. A change replaces the pods in a
                  rollout, except for `logLevel` and, in a Deployment, `http3`. `postern serve`
                  ignores `adminPort`, `metricsPort`, `logLevel` and `shutdownDelaySeconds`. It needs
                  `--production` or `--all-parameters` for `workers`, `accessLog`, `drainSeconds`,
                  `connections`, `connectionsPerClient`, `trustedProxies`, `proxyProtocol`, and a
                  `clientAddress` that relies on `trustedProxies`. It always applies the other fields.
                properties:
                  accessLog:
                    description: "`JSON` writes the access log to standard output, in the format that `telemetry.accessLog` sets. `None` turns this output off. `postern serve` also needs `--access-log` to write it. Default: `JSON`."
                    enum:
                    - JSON
                    - None
                    type: string
                  adminPort:
                    description: "The port for health probes and metrics. A listener on this port is not accepted. To run with Istio's sidecar, choose a port outside of the range from 15000 to 15090. Default: `15021`."
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  backendConnections:
                    description: "The maximum number of connections of a pod to all backends together. The last quarter is reserved for backends that have few. Requests that need another connection get 503. Default: half of the limit on open files."
                    format: int32
                    maximum: 1048576
                    minimum: 1
                    type: integer
                  bufferedBodies:
                    description: >-
                      Limits the memory for request bodies that are buffered. Half of each amount is
                      for authorization filters and model servers, a quarter for retries, and a quarter
                      for mirrors. Each amount is from `1Ki` to `1Ti`.
                    properties:
                      perConnection:
                        anyOf:
                        - type: integer
                        - type: string
                        description: "The memory for the bodies of one client connection. Default: `32Mi`."
                        minimum: 0
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                      total:
                        anyOf:
                        - type: integer
                        - type: string
                        description: "The memory for the bodies of all connections of a pod. Default: `256Mi`, or a quarter of the pod's memory limit if that is less."
                        minimum: 0
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                        x-kubernetes-int-or-string: true
                    type: object
                  cache:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "The memory of a pod for the responses that TrafficPolicies cache, from `1Ki` to `1Ti`. Default: `64Mi`, or an eighth of the pod's memory limit if that is less."
                    minimum: 0
                    pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    x-kubernetes-int-or-string: true
                  clientAddress:
                    description: "Selects the source of the client address in policies, logs, traces and authorization requests. A Gateway's value replaces that of the GatewayClass as a whole. Default: `TrustedProxies` if `trustedProxies` has some but not all addresses and `proxyProtocol` is off, otherwise `Connection`."
                    properties:
                      from:
                        description: "`Connection` uses the peer's address, or the address in its PROXY protocol header. `TrustedProxies` uses the last address in `X-Forwarded-For` that is not in `trustedProxies`, and needs that field. `Hops` uses the address at position `hops` from the right of that header. Without `trustedProxies`, `Hops` trusts the header of every peer. `Header` uses the address in `header`, and needs `trustedProxies`."
                        enum:
                        - Connection
                        - TrustedProxies
                        - Hops
                        - Header
                        type: string
                      header:
                        description: "The header in which `trustedProxies` report the address, such as `CF-Connecting-IP`. It counts only if it has exactly one address. It is required with `from: Header`, and not allowed otherwise. Default: none."
                        maxLength: 256
                        minLength: 1
                        pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                        type: string
                      hops:
                        description: "The number of proxies in front of the Gateway that append to `X-Forwarded-For`. It is required with `from: Hops`, and not allowed otherwise. Default: none."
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
                    - message: header must be set if from is Header, and only then
                      rule: has(self.header) == (has(self.from) && self.from == 'Header')
                  compressionMemory:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "The memory of a pod for compressing responses, from `1Ki` to `1Ti`. Default: `128Mi`, or an eighth of the pod's memory limit if that is less."
                    minimum: 0
                    pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                    x-kubernetes-int-or-string: true
                  concurrentHealthChecks:
                    description: "The number of active health checks that a pod runs at the same time. Further checks wait. Default: `512`."
                    format: int32
                    maximum: 65536
                    minimum: 1
                    type: integer
                  concurrentLookups:
                    description: "The number of external hostnames that a pod resolves at the same time. Further DNS lookups wait. Default: `32`."
                    format: int32
                    maximum: 4096
                    minimum: 1
                    type: integer
                  connectionAge:
                    description: "The age at which an HTTP client has to open a new connection, so that new pods get a share of the load. It varies by 10%. Open requests, streams and WebSockets are not interrupted. `0s` means no limit. Default: no limit."
                    maxLength: 28
                    pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                    type: string
                  connections:
                    description: "The maximum number of client connections per pod. Further connections are closed at once. Default: about half of the pod's limit on open files."
                    format: int32
                    minimum: 1
                    type: integer
                  connectionsPerClient:
                    description: "The maximum number of connections per pod from one client address, or from one /64 network for IPv6. Further connections are closed at once. Default: no separate limit."
                    format: int32
                    minimum: 1
                    type: integer
                  drainSeconds:
                    description: "How long open requests may take to finish when a pod stops or a listener's port is removed, in seconds. After that they are aborted, whatever their timeouts are. For a stopping pod, this time begins after `shutdownDelaySeconds`. Default: `60`, and `240` for a Gateway that replaces ingress-nginx. With host ports or the strategy `Recreate` it is `10`, because the next pod has to wait."
                    format: int32
                    maximum: 3600
                    minimum: 1
                    type: integer
                  forwardClientCertificate:
                    description: "Sends a verified client certificate to backends, in the headers of RFC 9440. `Leaf` sets `Client-Cert`, `Chain` also sets `Client-Cert-Chain`, and `None` sets neither. Default: `None`."
                    enum:
                    - None
                    - Leaf
                    - Chain
                    type: string
                  grpcWeb:
                    description: "Translates gRPC-Web calls on GRPCRoutes to gRPC. Default: `false`."
                    type: boolean
                  http3:
                    description: "Serves HTTP/3 on the UDP ports that have the numbers of the HTTPS listeners, and adds these ports to the Service. `{}` turns it on. The load balancer must support TCP and UDP on one port. Default: off."
                    properties:
                      advertisedPort:
                        description: "The UDP port that the `Alt-Svc` header sends clients to. Set it if they reach the listener on another port, such as a node port. Default: the port of the listener."
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                    type: object
                  ingressHeaders:
                    description: "Gives the hosts of served Ingresses the request headers and the error pages of ingress-nginx. Their backends then get headers such as `CF-Connecting-IP` from any client, and no `Via`. `--ingress-drop-in` sets it from the ConfigMap. Default: the same headers as for routes."
                    properties:
                      enableUnderscores:
                        description: "Counts names with underscores as valid. Default: `false`."
                        type: boolean
                      generateRequestId:
                        description: "Gives a request without `X-Request-ID` one of 32 hexadecimal digits. Default: `true`."
                        type: boolean
                      httpPort:
                        description: "The number that `X-Forwarded-Port` has for port 80, like `--http-port` of ingress-nginx. Default: that of the listener."
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      ignoreInvalid:
                        description: "Removes headers whose names have other characters than letters, digits and `-`. Default: `true`."
                        type: boolean
                      trustOnlyForIngresses:
                        description: "Believes the headers of `trustedProxies` only on hosts that no route can serve. Default: `false`."
                        type: boolean
                      useForwardedHeaders:
                        description: "Lets trusted proxies name the scheme, the host and the port in `X-Forwarded-*`. Default: `false`."
                        type: boolean
                    type: object
                  logLevel:
                    description: "Deprecated: use `telemetry.logLevel`, which takes precedence if one object sets both. A lock on either field covers both. Default: `Info`."
                    enum:
                    - Error
                    - Warn
                    - Info
                    - Debug
                    type: string
                  maxHeadBytes:
                    description: "The maximum size of a request's URL and headers together, in bytes. Larger requests get 431. Default: `65536`."
                    format: int32
                    maximum: 1048576
                    minimum: 1024
                    type: integer
                  metricsPort:
                    description: "A second port for metrics, which is named `metrics` in the pods. A listener on this port is not accepted. The number of `adminPort` turns it off. Default: none, or that of ingress-nginx where Postern replaces it."
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  mirrorsPerWorker:
                    description: "The number of mirrored requests that each worker has in progress. The last quarter is reserved for backends that have few. Further requests are not mirrored. Default: `170`."
                    format: int32
                    maximum: 65536
                    minimum: 1
                    type: integer
                  preserveHeaderCase:
                    description: "Keeps the case of header names between HTTP/1 clients and HTTP/1 backends. Otherwise, names are sent in lower case. Default: `false`."
                    type: boolean
                  proxyProtocol:
                    description: "Requires a PROXY protocol header (version 1 or 2), in which a load balancer sends the client's address. `{}` turns it on for all ports. It needs `trustedProxies`. Connections from other peers, and connections without a valid header, are closed. Default: off."
                    properties:
                      optional:
                        description: "Also accepts connections without a header on these ports, from any peer. Only `trustedProxies` may send a header. Default: `false`."
                        type: boolean
                      ports:
                        description: "The listener ports that require the header. An empty list turns the PROXY protocol off. Default: all."
                        items:
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        maxItems: 64
                        type: array
                    type: object
                  requestId:
                    description: "Gives each request an ID, which is sent to the backend and to the client, and written to the access log. `{}` turns it on. Default: off."
                    properties:
                      header:
                        description: "The header that carries the ID. A header with another meaning, such as `Host`, is rejected. Default: `x-request-id`."
                        maxLength: 256
                        minLength: 1
                        pattern: ^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$
                        type: string
                    type: object
                  shutdownDelaySeconds:
                    description: "How long a pod keeps accepting connections after SIGTERM, in seconds. Set it above the time that your load balancer needs to remove a pod. Default: `45` for a Service of type LoadBalancer or with `existingService`, and otherwise `3`."
                    format: int32
                    maximum: 600
                    minimum: 0
                    type: integer
                  streamsPerConnection:
                    description: "The maximum number of concurrent streams on an HTTP/2 or HTTP/3 client connection. Each stream can hold one flow-control window of an upload in memory. Default: `100`."
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                  timeouts:
                    description: >-
                      Timeouts for clients, backends and authorization services. Each is a duration
                      such as `500ms`, `30s` or `1h30m`. Only `backendIdle` and `tunnelIdle` accept
                      `0s`, which means no limit.
                    properties:
                      backendIdle:
                        description: "How long a backend may pause while it reads a request or sends a response. After that, the client gets 504 or the response is aborted. If a rule has `timeouts`, they apply instead. `0s` means no limit. Default: `60s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                      callout:
                        description: "How long an authorization service may take to decide on a request. After that, the client gets 503. Default: `10s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      clientIdle:
                        description: "How long a client may pause while it sends a request body or reads a response. After that, it gets 408 or the response is aborted. Default: `60s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      connect:
                        description: "How long connecting to an endpoint may take. The TLS handshake then gets the same time again. Linux itself gives up after about two minutes. Default: `5s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      keepAlive:
                        description: "How long a client connection may stay open without a request. Set it above the idle timeout of a load balancer in front of the Gateway. With `1ms`, each connection is closed after its responses: a new connection always gets time for its first request. Default: `60s`, and `620s` for `trustedProxies` unless `connections` or `connectionsPerClient` is set."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                      tunnelIdle:
                        description: "How long WebSockets, other upgraded connections, gRPC calls, and connections of TCPRoutes and TLSRoutes may stay idle before they are closed. The `timeouts` of a rule can extend it. `0s` means no limit. Default: `1h`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                      udpSession:
                        description: "How long a UDP session may stay without a datagram before it ends. Default: `60s`."
                        maxLength: 28
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        type: string
                        x-kubernetes-validations:
                        - message: this timeout must be longer than 0s
                          rule: self.matches('[1-9]')
                    type: object
                  trustedProxies:
                    description: "The networks of trusted proxies in front of the Gateway, such as `10.0.0.0/8`. Forwarding headers such as `X-Forwarded-For` are kept only if these proxies send them, and are removed or replaced otherwise. Only these proxies may use the PROXY protocol. Default: none."
                    items:
                      maxLength: 64
                      pattern: ^[0-9A-Fa-f:.]+/[0-9]{1,3}$
                      type: string
                    maxItems: 64
                    type: array
                  workers:
                    description: "The number of worker threads. Unless you set it, there are never more workers than the node has cores, or than the CPU limit rounded up. Default: the CPU request in `pod.resources` rounded up and at least `2`, or else the CPU limit rounded up, or else `8`."
                    format: int32
                    maximum: 256
                    minimum: 1
                    type: integer
                type: object
              disruption:
                description: "Sets the PodDisruptionBudget of each Gateway, which limits how many pods are evicted at a time. The operator never withdraws a budget that this field asks for. A change restarts no pod. Default: a budget of one pod, which the operator deletes while another budget selects the pods or while it would block node drains."
                properties:
                  maxUnavailable:
                    description: "How many pods may be unavailable because of evictions, such as during a node drain. A Gateway's only pod can always be evicted. Default: `1`."
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
              existingService:
                description: "Puts the pods of one Gateway behind a Service that already exists, such as that of ingress-nginx. Its own Service then has the type ClusterIP, unless `service.type` is set. Adding or removing it replaces all of its pods at once. Only the parameters of a GatewayClass may set it. Default: none."
                properties:
                  gateway:
                    description: The name of the Gateway. Other Gateways of the class are not affected.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                  initialReplicas:
                    description: "The number of pods with which the Deployment is created, unless `replicas` or `autoscaling` is set. With `0`, the Gateway takes no traffic until you scale it. Default: as for any Gateway."
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                  name:
                    description: >-
                      The name of the Service. The Gateway has its addresses, and the operator never
                      changes it.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: The namespace of the Service and of the Gateway.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  ports:
                    description: "The names that the Service has in `targetPort`, each with the port of a listener. Default: `http` for port 80 and `https` for port 443."
                    items:
                      description: A name for a port of listeners.
                      properties:
                        name:
                          description: The name of the container port.
                          maxLength: 15
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        port:
                          description: The listener port.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        protocol:
                          description: "The transport protocol of the listener port. Default: `TCP`."
                          enum:
                          - TCP
                          - UDP
                          type: string
                      required:
                      - name
                      - port
                      type: object
                    maxItems: 256
                    type: array
                  selector:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: >-
                      The selector of the Service. The pods get these labels, even in place of their
                      usual `app.kubernetes.io` labels, except for `managed-by`.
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
                - gateway
                - name
                - namespace
                - selector
                type: object
              listenerSets:
                description: >-
                  Limits the listeners that ListenerSets may add to a Gateway. Other listeners of
                  ListenerSets are not accepted, and the Gateway's own listeners are not limited.
                  A change restarts no pod. Only the parameters of a GatewayClass may set it.
                properties:
                  ports:
                    description: "The ports that listeners of ListenerSets may use. An empty list allows none. Default: all."
                    items:
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    maxItems: 256
                    type: array
                  protocols:
                    description: "The protocols that listeners of ListenerSets may use. An empty list allows none. Default: all."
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
                description: "Fields that the parameters of a Gateway may not set, such as `replicas` or `service.type`. A Gateway that sets a locked field, or a field inside it, is not accepted. The entries `infrastructure`, `infrastructure.labels` and `infrastructure.annotations` forbid labels and annotations in the Gateway's `spec.infrastructure`. A lock also covers the field that could bypass it: `replicas` and `autoscaling` cover each other, `rollout.maxUnavailable` covers `rollout.strategy`, `dataPlane.trustedProxies` covers `dataPlane.clientAddress.hops`, `dataPlane.proxyProtocol.ports` covers `dataPlane.proxyProtocol.optional`, and `telemetry.tracing.samplingRate` covers `telemetry.tracing.routes`. It has an effect only in the parameters of a GatewayClass. Default: none."
                items:
                  maxLength: 64
                  pattern: ^[A-Za-z]+(\.[A-Za-z]+)*$
                  type: string
                maxItems: 32
                type: array
              patches:
                description: >-
                  Strategic merge patches for the generated objects, for settings that have no
                  field here. They are applied after all other parameters. A patch that changes the
                  pod template replaces the pods. Only the parameters of a GatewayClass may set them.
                properties:
                  deployment:
                    description: "The patch for the Deployment, or for the DaemonSet that replaces it. It cannot add containers or volumes, or change the image, the command, the ServiceAccount, the confinement of the pods, `replicas`, host ports, the admin port, names, selectors or owners. Default: none."
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  service:
                    description: "The patch for the Gateway's main Service. It cannot change the name, the type, the cluster IP, the external IPs, the selector or the owner. Default: none."
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              pod:
                description: >-
                  The labels, resources and scheduling of the pods. A change replaces the pods in
                  a rollout.
                properties:
                  affinity:
                    description: "Scheduling by the labels of nodes and of other pods, as in `affinity` of a pod. Default: the pods prefer different zones, unless `podAffinity`, `podAntiAffinity` or `topologySpreadConstraints` is set."
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: string
                    description: "Annotations of the pods. Annotations in the Gateway's `spec.infrastructure` take precedence. AppArmor annotations are rejected. Default: none."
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
                    description: "Labels of the pods. Labels in the Gateway's `spec.infrastructure` take precedence, and Postern's own labels take precedence over both. Default: none."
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
                    description: "Labels that a node must have to run the pods. Default: none."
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
                    description: "The PriorityClass of the pods. Default: none."
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    type: string
                  resources:
                    description: "CPU and memory of the data plane's container. The CPU also decides the default of `dataPlane.workers`, also in `postern serve --all-parameters`. Default: requests of `20m` CPU and `32Mi` memory, and no limits."
                    properties:
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          minimum: 0
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$
                          x-kubernetes-int-or-string: true
                        description: "The maximum resources that a pod may use. A pod that exceeds its memory limit is killed, and loses all of its connections. Default: none."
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
                        description: "The resources that a node reserves for each pod. If a resource has a limit and no request, Kubernetes requests the limit. Default: none if `resources` is set."
                        maxProperties: 8
                        type: object
                    type: object
                  tolerations:
                    description: "Taints that the pods tolerate, as in `tolerations` of a pod. Default: none."
                    items:
                      description: A taint that pods tolerate.
                      properties:
                        effect:
                          description: "The effect of the taint. Default: all effects."
                          enum:
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                          type: string
                        key:
                          description: "The key of the taint. Default: all keys."
                          maxLength: 317
                          minLength: 1
                          type: string
                        operator:
                          description: "`Equal` compares the key and the value of the taint. `Exists` compares only the key. Default: `Equal`."
                          enum:
                          - Exists
                          - Equal
                          type: string
                        tolerationSeconds:
                          description: "How long a pod stays on a node after the node gets a `NoExecute` taint, in seconds. Default: no limit."
                          format: int32
                          minimum: 0
                          type: integer
                        value:
                          description: "The value of the taint, for the operator `Equal`. Default: empty."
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
                    description: "Spreads the pods of a Gateway over nodes or zones. A constraint has no label selector: it counts the pods of its Gateway. An empty list leaves the placement to the scheduler. Default: the pods are spread over nodes where possible."
                    items:
                      description: A spread constraint for the pods of one Gateway, which needs no label selector.
                      properties:
                        maxSkew:
                          description: "The maximum difference in the number of pods between two domains. Default: `1`."
                          format: int32
                          minimum: 1
                          type: integer
                        topologyKey:
                          description: >-
                            The node label whose values are the domains to spread over, such as
                            `topology.kubernetes.io/zone`.
                          maxLength: 317
                          minLength: 1
                          type: string
                        whenUnsatisfiable:
                          description: "What happens to a pod that cannot satisfy the constraint. With `DoNotSchedule` it stays pending, and with `ScheduleAnyway` it is placed as evenly as possible. Default: `ScheduleAnyway`."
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
                description: "The number of pods per Gateway. Leave it out if you scale with `kubectl scale` or your own autoscaler. If you remove it, the running pods stay. It cannot be set together with `autoscaling`. Default: a new Gateway starts with `2` pods, and the operator never changes the number."
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              rollout:
                description: The strategy and pace of rollouts. A change restarts no pod.
                properties:
                  maxSurge:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "How many additional pods may run during a rolling update: a number, or a percentage that is rounded up. Set it to 0 if the cluster has no room for another pod. Default: `25%`."
                    minimum: 0
                    pattern: ^(100|[1-9]?[0-9])%$
                    x-kubernetes-int-or-string: true
                  maxUnavailable:
                    anyOf:
                    - type: integer
                    - type: string
                    description: "How many pods may be unavailable during a rolling update: a number, or a percentage that is rounded down. It cannot be 0 together with `maxSurge`. A DaemonSet replaces at least one pod at a time. Default: zero, or one if `maxSurge` is zero."
                    minimum: 0
                    pattern: ^(100|[1-9]?[0-9])%$
                    x-kubernetes-int-or-string: true
                  minReadySeconds:
                    description: "How long a new pod must be ready before an old pod is stopped, in seconds. Set it above the time that your load balancer needs to add a pod. Default: `40` for a Service of type LoadBalancer or with `existingService`, and otherwise zero."
                    format: int32
                    maximum: 600
                    minimum: 0
                    type: integer
                  strategy:
                    description: "`RollingUpdate` replaces a few pods at a time. `Recreate` stops all pods before it starts new ones, so the Gateway is down in between. Default: `RollingUpdate`."
                    enum:
                    - RollingUpdate
                    - Recreate
                    type: string
                type: object
              service:
                description: >-
                  The Service through which clients reach a Gateway. A field that does not apply
                  to the Service's type has no effect. A change restarts no pod, unless a new
                  `type` changes the default of `dataPlane.shutdownDelaySeconds`.
                properties:
                  allocateLoadBalancerNodePorts:
                    description: "Allocates node ports for a Service of type LoadBalancer. Load balancers that send traffic directly to pods do not need them. With `false`, existing ports keep their node ports. Default: `true`."
                    type: boolean
                  annotations:
                    additionalProperties:
                      maxLength: 4096
                      type: string
                    description: "Annotations of the Service, such as settings for a load balancer. Annotations in the Gateway's `spec.infrastructure` take precedence. Default: none."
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
                    description: "Addresses that your network routes to the nodes, for all types except Headless. Unless the type is LoadBalancer, they replace the cluster IP in the Gateway's status. They can capture the traffic of other Services, so only Gateways in the namespace of their GatewayClass's parameters get them, and the chart's admission policy must list them. Default: none."
                    items:
                      maxLength: 45
                      pattern: ^[0-9A-Fa-f:.]+$
                      type: string
                    maxItems: 16
                    type: array
                  externalTrafficPolicy:
                    description: "With `Cluster`, nodes forward connections to pods on any node. With `Local`, they forward only to their own pods, which preserves client addresses. It applies to the types LoadBalancer and NodePort, and to `externalIPs`. Behind the last two, policies that refuse by address are invalid without this field. Default: `Local` for a LoadBalancer, otherwise `Cluster`."
                    enum:
                    - Cluster
                    - Local
                    type: string
                  ipFamilies:
                    description: "The IP families of the Service, in order of preference. To change the first family, delete the Service: it is recreated with new addresses. Default: chosen by the cluster."
                    items:
                      description: An IP family.
                      enum:
                      - IPv4
                      - IPv6
                      type: string
                    maxItems: 2
                    type: array
                  ipFamilyPolicy:
                    description: "`SingleStack` gives the Service an address of one IP family. `PreferDualStack` gives it both families if the cluster has both. `RequireDualStack` fails if the cluster does not. Default: `SingleStack`."
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  loadBalancerClass:
                    description: "The load balancer implementation, for the type LoadBalancer. Kubernetes does not allow a change while the Service has this type, so change `type` first. Default: the cluster's default implementation."
                    maxLength: 317
                    minLength: 1
                    pattern: >-
                      ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                    type: string
                  loadBalancerSourceRanges:
                    description: "The client networks that the load balancer admits, such as `203.0.113.0/24`, for the type LoadBalancer. Default: all."
                    items:
                      maxLength: 64
                      pattern: ^[0-9A-Fa-f:.]+/[0-9]{1,3}$
                      type: string
                    maxItems: 64
                    type: array
                  nodePorts:
                    description: "Fixed node ports for listener ports, for the types NodePort and LoadBalancer. Only one Service can have a node port, so set them for a single Gateway. The condition `Programmed` reports a port that is taken. An entry for a port without a listener has no effect. Default: Kubernetes chooses the node ports."
                    items:
                      description: The port of the nodes that leads to a port of listeners.
                      properties:
                        nodePort:
                          description: >-
                            The node port. It must be free and within the cluster's range, which is usually
                            30000 to 32767.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        port:
                          description: The listener port.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        protocol:
                          description: "The transport protocol of the listener port. Default: `TCP`."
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
                    description: "Does not copy the address from the Gateway's `spec.addresses` to `loadBalancerIP` of the Service. Set it if an annotation requests the address. The Gateway is still programmed only if it gets that address. Default: `false`."
                    type: boolean
                  type:
                    description: "The type of the Service. `Headless` is a Service without a cluster IP, so clients reach the pods directly. A change to or from `Headless` recreates the Service. A Gateway that requests only cluster-internal addresses always gets `ClusterIP`. Default: the chart value `dataPlane.serviceType`, which is `LoadBalancer` unless changed, or `ClusterIP` with `daemonSet`."
                    enum:
                    - LoadBalancer
                    - ClusterIP
                    - NodePort
                    - Headless
                    type: string
                type: object
                x-kubernetes-validations:
                - message: externalTrafficPolicy needs the type LoadBalancer or NodePort, or externalIPs
                  rule: "!has(self.externalTrafficPolicy) || !has(self.type) || self.type in ['LoadBalancer', 'NodePort'] || has(self.externalIPs)"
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
                description: >-
                  Logs, traces and metrics of the data planes. A change applies at once and
                  restarts no pod.
                properties:
                  accessLog:
                    description: Selects the requests and fields in the access log, and its format.
                    properties:
                      connectionTemplate:
                        description: "The same for TCP and TLS connections and UDP sessions. Default: the line of ingress-nginx."
                        maxLength: 8192
                        type: string
                      escape:
                        description: "How the values in `template` are escaped, as with nginx's `escape`: `Default` writes `\\xHH`, `JSON` suits JSON strings, and `None` escapes only control characters. Default: `Default`."
                        enum:
                        - Default
                        - JSON
                        - None
                        type: string
                      fields:
                        description: "The keys in each line, in this order. `http.request.header` stands for all `requestHeaders`. Default: all."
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
                          - policy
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
                          - cache
                          - cache_reason
                          - trace_id
                          - duration.connect
                          - duration.first_byte
                          - duration
                          type: string
                        type: array
                        x-kubernetes-list-type: set
                      filter:
                        description: Logs only the requests that meet all of these conditions.
                        properties:
                          minMilliseconds:
                            description: "Logs only requests that took at least this many milliseconds. Default: no minimum."
                            format: int32
                            minimum: 0
                            type: integer
                          routes:
                            description: "Logs only requests that matched one of these routes, each written as `KIND/NAMESPACE/NAME`. Default: all."
                            items:
                              maxLength: 600
                              pattern: ^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$
                              type: string
                            maxItems: 64
                            type: array
                          skipTargets:
                            description: "Omits the requests whose path with its query equals one of these, ignoring case. Default: none."
                            items:
                              maxLength: 1024
                              type: string
                            maxItems: 64
                            type: array
                          skipUnrouted:
                            description: "Omits the requests that match no route, unless Postern replaces ingress-nginx and an Ingress has their host. Default: `false`."
                            type: boolean
                          statuses:
                            description: "Logs only responses with one of these statuses, such as `\"404\"` or `5xx`. `\"0\"` selects requests that got no response. Default: all."
                            items:
                              pattern: ^([1-5](xx|[0-9]{2})|0)$
                              type: string
                            maxItems: 32
                            type: array
                        type: object
                      format:
                        description: "The format of lines on standard output: `JSON`, `Text` for `key=value` pairs, or `Template`. Default: `Template` if `template` is set, and otherwise `JSON`."
                        enum:
                        - JSON
                        - Text
                        - Template
                        type: string
                      provider:
                        description: "An OTLP collector that also receives the lines, as OpenTelemetry log records. A Gateway that sets it inherits no part of the provider of its GatewayClass. Default: none."
                        properties:
                          backendRef:
                            description: "The collector: a port of a Service, or an XBackend. As for routes, a BackendTLSPolicy turns on TLS, and a Service in another namespace needs a ReferenceGrant."
                            properties:
                              group:
                                default: ""
                                description: "The API group: empty for a Service, and `gateway.networking.x-k8s.io` for an XBackend."
                                maxLength: 253
                                pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                type: string
                              kind:
                                default: Service
                                description: The kind of the backend, such as `Service` or `XBackend`.
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                type: string
                              name:
                                description: The name of the backend.
                                maxLength: 253
                                minLength: 1
                                type: string
                              namespace:
                                description: "The namespace of the backend. Default: the namespace of these parameters."
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                type: string
                              port:
                                description: "The port of the backend. It is required for a Service. Default: the port of the XBackend."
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
                            description: "A Secret in the namespace of these parameters, with headers to send to the collector. Its entry `otlp-headers` has one line `NAME: VALUE` for each header. Gateways in other namespaces need a ReferenceGrant for it, because their data planes receive the headers. Default: none."
                            maxLength: 253
                            minLength: 1
                            type: string
                          protocol:
                            description: "`GRPC` is OTLP over gRPC. `HTTP` is OTLP over HTTP, with Protobuf at `/v1/traces` and `/v1/logs`. Default: `GRPC`."
                            enum:
                            - GRPC
                            - HTTP
                            type: string
                        required:
                        - backendRef
                        type: object
                      requestHeaders:
                        description: "Request headers to log as `http.request.header.NAME`, named in lower case. The log has their values after filters have run. `Cookie`, `Authorization` and `Proxy-Authorization` are never logged. Default: none."
                        items:
                          maxLength: 256
                          pattern: ^[-_.a-z0-9]+$
                          type: string
                        maxItems: 16
                        type: array
                      samplingRate:
                        description: "The fraction of successful requests that are logged. Sampling never omits a failed request. Default: all."
                        properties:
                          denominator:
                            default: 100
                            description: The denominator of the fraction.
                            format: int32
                            minimum: 1
                            type: integer
                          numerator:
                            description: The numerator of the fraction. It cannot be greater than the denominator.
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
                      template:
                        description: "The line of a request in the format `Template`, with variables as in nginx's `log_format`, such as `$remote_addr $status`. An empty text writes no lines. Default: the line of ingress-nginx."
                        maxLength: 8192
                        type: string
                    type: object
                  logLevel:
                    description: "The most detailed level that data planes log to standard error. `postern serve` ignores it, and takes the level from the environment variable `POSTERN_LOG`. Default: `Info`."
                    enum:
                    - Error
                    - Warn
                    - Info
                    - Debug
                    type: string
                  metrics:
                    description: >-
                      Optional features of the metrics. A change resets the series of requests and
                      backends to zero.
                    properties:
                      exemplars:
                        description: "Adds the ID of a sampled trace to the histogram bucket in which its request was counted. Default: `false`."
                        type: boolean
                      ingressNginx:
                        description: "The metrics `nginx_ingress_controller_*`. They count requests only where Postern replaces ingress-nginx. Default: on there, and otherwise off."
                        properties:
                          controllerClass:
                            description: "The value of the label `controller_class`. Default: `k8s.io/ingress-nginx`."
                            maxLength: 253
                            type: string
                          enabled:
                            description: "`false` turns these metrics off. Default: `true`."
                            type: boolean
                          exclude:
                            description: "Metrics of requests to leave out, with or without the prefix `nginx_ingress_controller_`. Default: none."
                            items:
                              maxLength: 128
                              type: string
                            maxItems: 32
                            type: array
                          lengthBuckets:
                            description: "The upper bounds of the buckets of `request_size` and `response_size`, in bytes. Default: those of ingress-nginx, from 10 to 100."
                            items:
                              format: int32
                              minimum: 0
                              type: integer
                            maxItems: 32
                            type: array
                          perHost:
                            description: "Gives the metrics of requests the label `host`. Default: `true`."
                            type: boolean
                          statusClasses:
                            description: "Uses `2xx`, `3xx` and so on in the label `status`. Default: `false`."
                            type: boolean
                          timeBucketsMilliseconds:
                            description: "The upper bounds of the buckets of durations. Default: those of ingress-nginx, from 5 ms to 10 s."
                            items:
                              format: int32
                              minimum: 0
                              type: integer
                            maxItems: 32
                            type: array
                        type: object
                      maxSeries:
                        description: "The maximum number of series per metric. Further series get the value `overflow` in the label `route` or `backend`. Default: `10000`."
                        format: int32
                        maximum: 100000
                        minimum: 1
                        type: integer
                      nativeHistograms:
                        description: "Adds exponential buckets to histograms, for scrapers that request the Protobuf format. Default: `false`."
                        type: boolean
                    type: object
                  tracing:
                    description: >-
                      Exports OpenTelemetry traces of requests. Tracing is off without a `provider`.
                      The settings of an XTelemetryPolicy take precedence.
                    properties:
                      mode:
                        description: "`Disabled` turns tracing off for a Gateway whose GatewayClass has a `provider`. Trace headers are then forwarded unchanged. Default: `Enabled`."
                        enum:
                        - Enabled
                        - Disabled
                        type: string
                      parentBasedSampling:
                        description: Sampling of requests that already belong to a trace.
                        properties:
                          mode:
                            description: "With `Enabled`, a request is sampled if its trace is sampled, so clients can request sampling. With `Disabled`, `samplingRate` decides for every request. Default: `Enabled`."
                            enum:
                            - Enabled
                            - Disabled
                            type: string
                        type: object
                      propagation:
                        description: "The formats of trace headers: `W3C` (`traceparent` and `tracestate`), `B3` (`b3`), `B3Multi` (`x-b3-traceid` and others) and `Jaeger` (`uber-trace-id`). The data plane reads the first listed format that a request has, and sends all listed formats to backends. Default: `W3C`."
                        items:
                          description: A format of trace headers.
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
                        description: "The OTLP collector that receives the spans. A Gateway that sets it inherits no part of the provider of its GatewayClass. Default: none."
                        properties:
                          backendRef:
                            description: "The collector: a port of a Service, or an XBackend. As for routes, a BackendTLSPolicy turns on TLS, and a Service in another namespace needs a ReferenceGrant."
                            properties:
                              group:
                                default: ""
                                description: "The API group: empty for a Service, and `gateway.networking.x-k8s.io` for an XBackend."
                                maxLength: 253
                                pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                type: string
                              kind:
                                default: Service
                                description: The kind of the backend, such as `Service` or `XBackend`.
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$
                                type: string
                              name:
                                description: The name of the backend.
                                maxLength: 253
                                minLength: 1
                                type: string
                              namespace:
                                description: "The namespace of the backend. Default: the namespace of these parameters."
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                type: string
                              port:
                                description: "The port of the backend. It is required for a Service. Default: the port of the XBackend."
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
                            description: "A Secret in the namespace of these parameters, with headers to send to the collector. Its entry `otlp-headers` has one line `NAME: VALUE` for each header. Gateways in other namespaces need a ReferenceGrant for it, because their data planes receive the headers. Default: none."
                            maxLength: 253
                            minLength: 1
                            type: string
                          protocol:
                            description: "`GRPC` is OTLP over gRPC. `HTTP` is OTLP over HTTP, with Protobuf at `/v1/traces` and `/v1/logs`. Default: `GRPC`."
                            enum:
                            - GRPC
                            - HTTP
                            type: string
                        required:
                        - backendRef
                        type: object
                      routes:
                        description: "Sampling rates for single routes. They do not apply on a listener with filters, where a span begins before a route is selected. Default: none."
                        items:
                          description: The sampling rate of one route.
                          properties:
                            route:
                              description: The route, as `KIND/NAMESPACE/NAME`.
                              maxLength: 600
                              pattern: ^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$
                              type: string
                            samplingRate:
                              description: The fraction of this route's new traces that are sampled.
                              properties:
                                denominator:
                                  default: 100
                                  description: The denominator of the fraction.
                                  format: int32
                                  minimum: 1
                                  type: integer
                                numerator:
                                  description: The numerator of the fraction. It cannot be greater than the denominator.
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
                        description: "The fraction of new traces that are sampled. Default: all."
                        properties:
                          denominator:
                            default: 100
                            description: The denominator of the fraction.
                            format: int32
                            minimum: 1
                            type: integer
                          numerator:
                            description: The numerator of the fraction. It cannot be greater than the denominator.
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
              tls:
                description: >-
                  Requirements for all listeners that terminate TLS, including those of
                  ListenerSets. A change restarts no pod.
                properties:
                  minVersion:
                    description: "The oldest version of TLS that clients can use, in quotes. The options of a listener or an Ingress can only raise it. Default: `1.2`."
                    enum:
                    - "1.2"
                    - "1.3"
                    type: string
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
