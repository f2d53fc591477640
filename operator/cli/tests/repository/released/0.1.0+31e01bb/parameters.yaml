# The kinds and parameters that every-kind.yaml of 0.1.0 lacks. The test fills in @certificate.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: fixed}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: fixed, namespace: shop}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: fixed, namespace: shop}
spec: {gatewayClassName: fixed, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: fixed, namespace: shop}
spec:
  replicas: 2
  backends: {sendTo: ClusterIP, unverifiedTLS: Forbid, zones: FollowHints}
  dataPlane:
    adminPort: 15022
    bufferedBodies: {perConnection: 4Mi, total: 64Mi}
    clientAddress: {from: Hops, hops: 1}
    forwardClientCertificate: Leaf
    grpcWeb: true
    logLevel: Debug
    maxHeadBytes: 32768
    preserveHeaderCase: true
    proxyProtocol: {optional: true, ports: [80]}
    requestId: {header: x-trace}
    shutdownDelaySeconds: 10
    streamsPerConnection: 50
    timeouts: {backendIdle: 1m, callout: 5s, clientIdle: 1m, connect: 2s, keepAlive: 1m, tunnelIdle: 1h, udpSession: 30s}
    trustedProxies: [10.0.0.0/8]
  listenerSets: {ports: [80, 443], protocols: [HTTP, HTTPS]}
  patches: {deployment: {spec: {revisionHistoryLimit: 2}}, service: {spec: {sessionAffinity: ClientIP}}}
  pod:
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: edge, operator: Exists}]}]}
    tolerations: [{key: pool, operator: Equal, value: edge, effect: NoExecute, tolerationSeconds: 60}]
  rollout: {maxSurge: 50%, maxUnavailable: 0, minReadySeconds: 5, strategy: RollingUpdate}
  service:
    allocateLoadBalancerNodePorts: true
    annotations: {team: shop}
    externalIPs: [192.0.2.10]
    ipFamilyPolicy: PreferDualStack
    loadBalancerClass: example.com/edge
    nodePorts: [{port: 80, nodePort: 30080, protocol: TCP}]
    omitLoadBalancerIP: true
  telemetry:
    accessLog:
      filter: {routes: [HTTPRoute/shop/app]}
      provider: {backendRef: {group: "", kind: Service, namespace: shop, name: app, port: 4318}, protocol: HTTP}
      requestHeaders: [x-tenant]
      samplingRate: {numerator: 1, denominator: 10}
    tracing:
      mode: Enabled
      parentBasedSampling: {mode: Disabled}
      provider:
        backendRef: {group: "", kind: Service, namespace: shop, name: app, port: 4318}
        headersSecretName: collector
        protocol: HTTP
      routes: [{route: HTTPRoute/shop/app, samplingRate: {numerator: 1, denominator: 2}}]
      samplingRate: {numerator: 1, denominator: 1000}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: scaled}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: scaled, namespace: shop}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: scaled, namespace: shop}
spec: {gatewayClassName: scaled, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: scaled, namespace: shop}
spec: {autoscaling: {minReplicas: 2, maxReplicas: 4, cpu: 500m}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: nodes}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: nodes, namespace: shop}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: nodes, namespace: shop}
spec: {gatewayClassName: nodes, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: nodes, namespace: shop}
spec: {daemonSet: {namespaces: [shop], ports: [80]}}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{name: http, port: 80}, {name: otlp, port: 4318}]}
---
apiVersion: v1
kind: Secret
metadata: {name: collector, namespace: shop}
stringData: {otlp-headers: "authorization: Bearer sample"}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: app, namespace: shop}
spec:
  ingressClassName: postern
  rules: [{host: shop.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: scaled, namespace: shop, scope: Namespace}
---
apiVersion: certificates.k8s.io/v1beta1
kind: ClusterTrustBundle
metadata: {name: corporate}
spec: {trustBundle: "@certificate"}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
