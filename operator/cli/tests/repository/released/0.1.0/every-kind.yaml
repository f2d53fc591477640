# Gateway API objects and parameters of each kind in 0.1.0, all accepted. The test fills in @certificate and @key.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: class, namespace: store}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: class, namespace: store}
spec:
  locked: [service.type]
  autoscaling: {minReplicas: 2, maxReplicas: 5}
  disruption: {maxUnavailable: 1}
  dataPlane: {accessLog: JSON, connections: 5000, connectionsPerClient: 100, drainSeconds: 20, workers: 2, trustedProxies: [10.0.0.0/8]}
  pod:
    annotations: {team: store}
    labels: {tier: edge}
    nodeSelector: {pool: edge}
    priorityClassName: edge
    resources: {requests: {cpu: 100m}, limits: {memory: 256Mi}}
    tolerations: [{key: edge, operator: Exists, effect: NoSchedule}]
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}]
  service: {type: LoadBalancer, externalTrafficPolicy: Local, ipFamilies: [IPv4], loadBalancerSourceRanges: [192.0.2.0/24]}
  telemetry:
    logLevel: Warn
    metrics: {nativeHistograms: true, exemplars: true, maxSeries: 500}
    accessLog:
      format: Text
      fields: [time, url.path]
      filter: {statuses: [5xx], minMilliseconds: 20}
      provider: {backendRef: {name: collector, port: 4317}, headersSecretName: collector}
    tracing: {provider: {backendRef: {name: collector, port: 4317}}, propagation: [W3C, B3], samplingRate: {numerator: 5}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: store}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, hostname: store.test, tls: {certificateRefs: [{name: web}]}}
  - {name: tls, port: 8443, protocol: TLS, hostname: db.store.test, tls: {mode: Passthrough}}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: udp, port: 53, protocol: UDP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: extra, namespace: store}
spec:
  parentRef: {name: web}
  listeners: [{name: extra, port: 8081, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: store}
spec:
  parentRefs: [{name: web, sectionName: http}, {name: web, sectionName: https}, {kind: ListenerSet, name: extra}]
  hostnames: [store.test]
  rules:
  - matches: [{path: {value: /cart}, method: POST, queryParams: [{name: id, type: RegularExpression, value: "[0-9]+"}]}]
    sessionPersistence: {type: Cookie, cookie: {name: cart}, absoluteTimeout: 8h}
    timeouts: {request: 10s, backendRequest: 2s}
    retry: {attempts: 2, codes: [503], backoff: 50ms}
    filters:
    - {type: CORS, cors: {allowOrigins: ["https://store.test"], maxAge: 60}}
    - {type: RequestMirror, requestMirror: {backendRef: {name: audit, namespace: audit, port: 80}, percent: 10}}
    - {type: ResponseHeaderModifier, responseHeaderModifier: {remove: [server]}}
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /admin}}]
    filters:
    - type: ExternalAuth
      externalAuth: {protocol: HTTP, backendRef: {name: app, port: 80}, http: {path: /check, allowedResponseHeaders: [x-user]}}
    - {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}
    backendRefs: [{name: app, port: 443}]
  - matches: [{path: {value: /pay}}]
    backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: payments}]
  - matches: [{path: {type: Exact, value: /basket}}]
    filters: [{type: RequestRedirect, requestRedirect: {statusCode: 308, path: {type: ReplaceFullPath, replaceFullPath: /cart}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: orders, namespace: store}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [rpc.store.test]
  rules: [{matches: [{method: {service: store.Orders}}], backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: db, namespace: store}
spec: {parentRefs: [{name: web, sectionName: tls}], hostnames: [db.store.test], rules: [{backendRefs: [{name: app, port: 5432}]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: store}
spec: {parentRefs: [{name: web, sectionName: tcp}], rules: [{backendRefs: [{name: app, port: 5432}]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: dns, namespace: store}
spec: {parentRefs: [{name: web, sectionName: udp}], rules: [{backendRefs: [{name: app, port: 53}]}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: app, namespace: store}
spec:
  targetRefs: [{group: "", kind: Service, name: app, sectionName: https}]
  validation: {hostname: store.test, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: {name: app, namespace: store}
spec:
  targetRefs: [{group: "", kind: Service, name: app}]
  retryConstraint: {budget: {percent: 20, interval: 10s}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: web, namespace: store}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  tracing: {mode: Enabled, provider: {backendRef: {name: collector, port: 4317}, headers: [{name: x-tenant, value: store}]}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: payments, namespace: store}
spec: {type: ExternalHostname, externalHostname: {hostname: payments.example.com}, port: {number: 80}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: store, namespace: audit}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: store}]
  to: [{group: "", kind: Service}]
---
apiVersion: v1
kind: Service
metadata: {name: audit, namespace: audit}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: collector, namespace: store}
spec: {ports: [{port: 4317}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: store}
spec: {ports: [{name: http, port: 80}, {name: https, port: 443}, {name: db, port: 5432}, {name: dns, port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, namespace: store, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{name: http, port: 8080}, {name: https, port: 8443}, {name: db, port: 5432}, {name: dns, port: 5353, protocol: UDP}]
endpoints: [{addresses: [192.0.2.7]}, {addresses: [192.0.2.8], conditions: {ready: false}}]
---
apiVersion: v1
kind: Secret
metadata: {name: web, namespace: store}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate", tls.key: "@key"}
---
apiVersion: v1
kind: Secret
metadata: {name: collector, namespace: store}
stringData: {otlp-headers: "authorization: Bearer example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: store}
data: {ca.crt: "@certificate"}
