# -- Replaces the chart's name in the names of objects
nameOverride: ""
# -- Replaces the release's and the chart's name in the names of objects
fullnameOverride: ""
# -- Labels for every object of this chart
commonLabels: {}

# One image holds the operator and the data plane. Data planes run the same image as the operator. e2e/image/Dockerfile builds it.
image:
  # -- Prepended to the repository, unless empty
  registry: ""
  repository: localhost/postern
  # -- The chart's appVersion when empty
  tag: ""
  # -- sha256:...; wins over the tag
  digest: ""
  pullPolicy: IfNotPresent
# -- Secrets to pull the operator's image with, in the release's namespace
imagePullSecrets: []

# -- The controllerName of the GatewayClasses to serve. Two installations in one cluster need different names
controllerName: postern.dev/gateway-controller

gatewayClass:
  # -- Create a GatewayClass
  create: true
  name: postern
  labels: {}
  annotations: {}
  # -- The spec of a PosternParameters with defaults for all Gateways of the class, such as replicas: 3. Needs the chart postern-crds
  parameters: {}
  # -- Or a reference to an existing one: group, kind, name and namespace
  parametersRef: {}

# Ingresses as a second input beside the Gateway API. docs/guides/ingress.md says what is served of them.
ingress:
  # -- Serve the Ingresses of our IngressClasses
  enabled: false
  # -- Name of the IngressClass that is created once `gateway.name` is set
  className: postern
  # -- Make it the class of Ingresses that name none
  default: false
  # -- The Gateway that serves the Ingresses of the class. It is yours to create; without a namespace, in that of the release
  gateway: { name: "", namespace: "" }

# Who gets the requests for a host of a Gateway.
hosts:
  # -- Give each host to the namespace that has the oldest route for it. Ingresses always do so
  haveOwners: false
  # -- Let namespaces share hosts all the same, Ingresses with Ingresses and routes with routes
  crossNamespacePaths: false

# For all generated data planes.
dataPlane:
  # -- How Gateways are reached: LoadBalancer, ClusterIP, NodePort or Headless
  serviceType: LoadBalancer
  # -- How many Gateways get new pods at a time after an upgrade, or after a change of their class. A failure stops its namespace
  concurrentRollouts: 5
  # -- Names of Secrets to pull the image with. They must exist in each Gateway's namespace
  imagePullSecrets: []

# How much of each namespace is served at most: of its oldest objects, then of the first by name. docs/reference/operator.md has the details.
quotas:
  # -- Routes of all kinds
  routes: 25000
  # -- Rules in these routes
  rules: 50000
  # -- Regular expressions in their matches
  expressions: 10000
  # -- Listeners of Gateways and ListenerSets
  listeners: 5000
  # -- Bytes of certificates and keys in the Secrets and ConfigMaps that are referred to: 64 MiB
  secretBytes: 67108864

leaderElection:
  # -- Lets one replica at a time write. Needed for more than one replica
  enabled: true

operator:
  # -- Every replica serves configuration, and the leader writes
  replicas: 2
  # -- error, warn, info, debug, or directives such as info,postern_controller::watch=debug
  logLevel: info
  # -- text or json
  logFormat: text
  # Traces of changes. Those of requests are settings of data planes: gatewayClass.parameters has them for a class.
  tracing:
    # -- A collector that takes OTLP over gRPC, such as http://collector.telemetry:4317. Changes are not traced when empty
    endpoint: ""
    # -- How many of 100 changes are traced
    samplingRate: 100
  # -- Revisions to keep for a rollback
  revisionHistoryLimit: 10
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  resources:
    requests: { cpu: 50m, memory: 64Mi }
    limits: { memory: 512Mi }
  podAnnotations: {}
  podLabels: {}
  # -- The port for probes and metrics. That of data planes is `dataPlane.adminPort` of their PosternParameters
  adminPort: 15021
  # -- Names no user, so that a platform such as OpenShift can assign one. Otherwise the image's user 65532 applies
  podSecurityContext:
    runAsNonRoot: true
    seccompProfile: { type: RuntimeDefault }
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: { drop: [ALL] }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # -- Replaces the default, which spreads replicas over nodes where possible
  topologySpreadConstraints: []
  priorityClassName: ""
  terminationGracePeriodSeconds: 30
  extraArgs: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

serviceAccount:
  # -- Create the operator's ServiceAccount
  create: true
  # -- Its name, by default that of the release
  name: ""
  annotations: {}

rbac:
  # -- Create the roles and their bindings
  create: true
  # -- The only namespaces in which the operator may create data planes, and Services for XBackends. All when empty
  gatewayNamespaces: []
  # -- Which Secrets the operator may read: all of the `cluster`, those of some `namespaces`, or only `named` ones
  secrets: cluster
  # -- For `namespaces`. They have to exist
  secretNamespaces: []
  # -- For `named`, each as NAMESPACE/NAME. The namespaces have to exist, the Secrets do not
  secretNames: []

admissionPolicy:
  # -- Let the API server refuse everything that the operator has no business to write, whatever its roles permit: objects that belong
  # to no Gateway or XBackend, and pods with more rights than a data plane has
  enabled: true
  # -- Data planes may run only the image of this chart. If a webhook rewrites images in Deployments, list how the results begin,
  # such as mirror.example.com/postern@
  imagePrefixes: []
  # -- The ports of nodes that DaemonSets may take, besides those in `gatewayClass.parameters.daemonSet.ports`
  hostPorts: [80, 443]
  # -- The addresses that the operator may put into `externalIPs` of Services, besides those in gatewayClass.parameters
  externalIPs: []

podDisruptionBudget:
  # -- Create one if there is more than one replica
  enabled: true
  minAvailable: 1

networkPolicy:
  # -- Allow only data planes to reach the operator's channel, and only `metricsFrom` its metrics
  enabled: false
  # -- Give each Gateway a NetworkPolicy as well: everybody may reach its listeners, and only `metricsFrom` its metrics. Policies add
  # up, so this one opens listeners that a policy of yours has closed
  dataPlanes: false
  # -- Peers of a NetworkPolicy, such as - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  metricsFrom: []

monitoring:
  podMonitor:
    # -- Create PodMonitors for the operator and all data planes, for the Prometheus operator
    enabled: false
    # -- Labels by which your Prometheus selects PodMonitors
    labels: {}
  prometheusRule:
    # -- Create a PrometheusRule with a few alerts, for the Prometheus operator. docs/guides/troubleshooting.md says what to do about them
    enabled: false
    # -- Labels by which your Prometheus selects PrometheusRules
    labels: {}
  grafanaDashboards:
    # -- Create ConfigMaps with a dashboard for the operator and one for Gateways, for the sidecar of Grafana's chart
    enabled: false
    # -- Labels by which the sidecar selects ConfigMaps
    labels: { grafana_dashboard: "1" }
    # -- Such as grafana_folder: Postern
    annotations: {}

# -- Additional objects for the release, as templates
extraObjects: []
