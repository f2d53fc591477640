# One Gateway has what its class says, and the other what it says itself over that: mappings key by key, lists as a whole.
given:
  image: example.com/postern:1
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: defaults, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: defaults, namespace: infra}
spec:
  replicas: 2
  pod:
    labels: {tier: edge, team: platform}
    annotations: {example.com/note: of the class}
    resources: {requests: {cpu: 1, memory: 64Mi}}
    nodeSelector: {example.com/pool: edge}
    tolerations: [{key: edge, operator: Exists}]
    affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: []}}
    priorityClassName: edge
  service:
    annotations: {example.com/pool: public, example.com/budget: "1"}
    externalTrafficPolicy: Local
    loadBalancerClass: example.com/public
    loadBalancerSourceRanges: [203.0.113.0/24]
    ipFamilyPolicy: PreferDualStack
    ipFamilies: [IPv6, IPv4]
  dataPlane:
    workers: 2
    accessLog: None
    trustedProxies: [10.0.0.0/8]
    proxyProtocol: {}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: plain, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure:
    labels: {team: shop}
    annotations: {example.com/budget: "7", container.apparmor.security.beta.kubernetes.io/postern: unconfined}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: own, namespace: shop}
spec:
  replicas: 3
  pod:
    labels: {tier: inner}
    resources: {limits: {memory: 128Mi}}
    tolerations: []
    topologySpreadConstraints:
    - {topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}
  service:
    type: Headless
  dataPlane:
    accessLog: JSON
    drainSeconds: 30
    connections: 1000
    connectionsPerClient: 100
    trustedProxies: [192.0.2.0/24, "2001:db8::/32"]
    proxyProtocol: {ports: [80, 443]}
  telemetry:
    logLevel: Debug
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: special, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure:
    parametersRef: {group: postern.dev, kind: PosternParameters, name: own}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
