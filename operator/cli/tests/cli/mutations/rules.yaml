# What `diff` need not report, although the translation changes. `parts` are patterns for the changed parts of a plan, and `edits`
# for the names of edits. If `serve` responds differently, no exception applies.
exceptions:
  - name: endpoints come and go
    parts: [config.backends.*.endpoints, config.balancing, config.zones]
    edits: [" EndpointSlice ", " Service*/spec/ports/*/name", /spec/clusterIP, /spec/ipFamilies, /spec/ips]
  - name: users, keys and the headers for a collector are secret
    parts: [secret]
    edits: [" Secret ", /provider/headers]
  - name: the number of pods, their labels, and the pace of their replacement
    parts: [workload]
    edits: [/spec/replicas, /spec/autoscaling, /spec/disruption, /spec/rollout, /metadata/uid, /spec/gatewayClassName]
  - name: names
    edits: ["/metadata/name to", "/listeners/0/name to", "/listeners/1/name to"]
  - name: names
    parts: [config.routeOrigins, .rules.name]
  - name: precedence counts by its result
    parts: [.created, .enforce, .isReplaceable, .guards.widened, .guards.required]
  - name: the sample has no request that it concerns
    edits:
      # The weight is 0.
      - "canary without that filter:*/backendRefs/1"
      # The expression matches only itself.
      - /queryParams/0/type to "RegularExpression"
      # Another object takes precedence, or does the same.
      - "caches.in.yaml:*TrafficPolicy defaults"
      - "listenerset-precedence-by-name.in.yaml:*ListenerSet extra"
      - "listenerset-in-another-namespace-in-conflict.in.yaml:*ListenerSet extra"
      - "parameters-of-the-data-plane-in-files-all.in.yaml:*PosternParameters defaults"
      - "routes-of-v1alpha2.in.yaml:*TLSRoute address"
      - "trafficpolicy.in.yaml:*TrafficPolicy all/spec/retry"
      - "udproute.in.yaml:*UDPRoute new"
  - name: a class that the files lack counts as Postern's
    edits: [/spec/ingressClassName, ingress.class, " IngressClass "]
  - name: only an operator checks an existing Service
    edits: ["parameters-with-an-existing-service.in.yaml:* Service old"]

# Patterns for the fields that need no reported edit.
withoutEffect:
  # They are valid only together with another field.
  - Policy.spec.target*.group
  - Policy.spec.target*.kind
  - filters*.type
  - externalAuth.protocol
  - sessionPersistence.type
  - subjectAltNames.type
  - HTTPFilter.spec.type
  - XBackend.spec.type
  - attributes.sourceType
  # They are exceptions.
  - EndpointSlice.
  - creationTimestamp
  - Route.spec.rules.name
  - PosternParameters.spec.autoscaling
  - PosternParameters.spec.disruption
  - PosternParameters.spec.rollout
  - AccessPolicy.spec.additive
  - Gateway.spec.gatewayClassName
  - ListenerSet.spec.listeners.name
  - ServiceImport.spec.ips
  - XTelemetryPolicy.spec.tracing.provider.headers.value
  # They are not in the translation.
  - useDefaultGateways
  - Gateway.spec.defaultScope
  - GatewayClass.spec.description
  # No valid edit of their samples changes the translation, so `diff` is not tested for them.
  - BackendPolicy.spec.tls.verify
  - ConfigMap.data.access-log-path
  - ConfigMap.data.allow-backend-server-header
  - ConfigMap.data.disable-proxy-intercept-errors
  - ConfigMap.data.http-access-log-path
  - ConfigMap.data.limit-conn-status-code
  - ConfigMap.data.load-balance
  - ConfigMap.data.proxy-http-version
  - ConfigMap.data.proxy-ssl-location-only
  - ConfigMap.data.relative-redirects
  - ConfigMap.data.stream-access-log-path
  - Gateway.spec.tls.backend.clientCertificateRef.group
  - Gateway.spec.tls.backend.clientCertificateRef.kind
  - Gateway.spec.tls.backend.clientCertificateRef.namespace
  - HTTPFilter.spec.backend.sessionPersistence
  - HTTPFilter.spec.regexRedirect.statusCode
  - HTTPRoute.spec.rules.backendRefs.filters.requestRedirect
  - Ingress*/affinity-canary-behavior
  - Ingress*/affinity-mode
  - Ingress*/connection-proxy-header
  - Ingress*/limit-rate-after
  - Ingress*/limit-rate
  - Ingress*/mirror-host
  - Ingress*/mirror-request-body
  - Ingress*/proxy-http-version
  - Ingress*/proxy-ssl-ciphers
  - Ingress*/proxy-ssl-protocols
  - Ingress*/proxy-ssl-server-name
  - Ingress*/proxy-ssl-verify-depth
  - Ingress.spec.tls.hosts
  - ListenerSet.spec.listeners.allowedRoutes.namespaces.from
  - ListenerSet.spec.listeners.tls.mode
  - PosternParameters.spec.backends.roundRobin
  - PosternParameters.spec.pod.tolerations.effect
  - ServiceImport.spec.type
  - XBackend.spec.tls.mode
  - XBackend.spec.tls.validation.wellKnownCACertificates
  - XTelemetryPolicy.spec.tracing.parentBasedSampling.mode

# The fields that are read, and are in no schema or table.
furtherFields:
  ClusterTrustBundle: [spec.trustBundle]
  ConfigMap: [data.ca.crt, data.ca.crl, data.annotations-risk-level, data.annotation-value-word-blocklist]
  EndpointSlice: [addressType, metadata.labels.kubernetes.io/service-name, ports.name, ports.port, ports.protocol, endpoints.addresses,
    endpoints.conditions.ready, endpoints.conditions.serving, endpoints.conditions.terminating, endpoints.hints.forZones.name]
  HTTPRoute: [metadata.creationTimestamp, metadata.labels]
  Ingress: [spec.ingressClassName, spec.tls.hosts, spec.tls.secretName, spec.rules.host, spec.rules.http.paths.path,
    spec.rules.http.paths.pathType, spec.rules.http.paths.backend.service.name, spec.rules.http.paths.backend.service.port.name,
    spec.rules.http.paths.backend.service.port.number, spec.defaultBackend.service.name, spec.defaultBackend.service.port.number,
    metadata.annotations.kubernetes.io/ingress.class]
  IngressClass: [spec.controller, spec.parameters.apiGroup, spec.parameters.kind, spec.parameters.name, spec.parameters.namespace,
    metadata.annotations.ingressclass.kubernetes.io/is-default-class]
  Namespace: [metadata.labels]
  Secret: [type, stringData.tls.crt, stringData.tls.key, stringData.ca.crt, stringData.auth]
  Service: [spec.type, spec.selector, spec.clusterIP, spec.externalName, spec.ports.name, spec.ports.port, spec.ports.targetPort,
    spec.ports.protocol, spec.ports.appProtocol, metadata.annotations.postern.dev/serve-at]
  ServiceImport: [spec.type, spec.ips, spec.ports.name, spec.ports.port, spec.ports.protocol, spec.ports.appProtocol]

# Each value of a pair is replaced by the other.
opposites:
  - [true, false]
  - ["true", "false"]
  - ["on", "off"]
  - [all, any]
  - [192.0.2.0/24, 0.0.0.0/0]
  - [app, canary]
  - [403, 200]
  - [0, 1000000]
  - [Prefix, Exact]
  - [TCP, UDP]
  - [url.scheme, url.path]
  - [$request_uri, $host]
  - [/dev/stdout, /dev/null]
  - [Critical, Low]

# The ends of the fields whose lists have no order.
unordered: [.listeners, .parentRefs, .hostnames, .targetRefs, .targetSelectors, .matches, .matches.headers, .matches.queryParams,
  .ports, .endpoints, .spec.addresses, .allow, .deny, .exempt, .trustedAddresses, .trustedProxies, .enforce, .perPort, .rules.backendRefs,
  .methods, .authorization.allow.paths, .audiences, .trustedOrigins, .allowOrigins, .loadBalancerSourceRanges, .claims.anyOf]

# The fields of a schema that no valid object has.
forbidden: [HTTPFilter.spec.setHeaders.request.statuses]
