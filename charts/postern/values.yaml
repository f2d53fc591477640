# -- Overrides the chart name in the names of created objects
nameOverride: ""
# -- Overrides the full name (release and chart) of created objects
fullnameOverride: ""
# -- Labels for every object of this chart. They replace the chart's own labels, except for the operator's selector, and
# app.kubernetes.io/part-of on the operator and the GatewayClass, by which `postern --cluster` finds them
commonLabels: {}

# One image holds the operator and the data plane. Data planes run the same image as the operator. e2e/image/Dockerfile builds it.
image:
  # -- Registry to prepend to the repository. Leave empty if the repository includes it
  registry: ""
  repository: localhost/postern
  # -- Image tag. Defaults to the chart's appVersion
  tag: ""
  # -- Image digest (sha256:...). Takes precedence over the tag
  digest: ""
  pullPolicy: IfNotPresent
# -- Image pull Secrets for the operator, in the release namespace
imagePullSecrets: []

# -- The controllerName of the GatewayClasses to serve. Two installations in one cluster need different names
controllerName: postern.dev/gateway-controller

# -- The only namespaces whose objects the operator reads, with Roles in place of cluster-wide permissions. They must already exist.
# Empty means all namespaces. See docs/guides/namespaces.md
watchNamespaces: []

gatewayClass:
  # -- Create a GatewayClass
  create: true
  name: postern
  labels: {}
  annotations: {}
  # -- Defaults for all Gateways of the class, as a PosternParameters spec, such as replicas: 3. Needs the chart postern-crds.
  # If that is installed, the class gets parameters even if this is empty, so that policies in the release namespace can target it
  parameters: {}
  # -- Instead of `parameters`, a reference to an existing PosternParameters: group, kind, name and namespace. Policies for the
  # class then belong in that namespace
  parametersRef: {}

# Support for Ingress objects in addition to the Gateway API. See docs/reference/ingress.md.
ingress:
  # -- Serve the Ingresses whose IngressClass belongs to Postern
  enabled: false
  # -- Name of the IngressClass. It is created only if `ingress.gateway.name` is set
  className: postern
  # -- Make it the default IngressClass, which applies to Ingresses without an ingressClassName
  default: false
  # -- The Gateway that serves these Ingresses. You create it yourself. The namespace defaults to the release namespace
  gateway: { name: "", namespace: "" }
  annotations:
    # -- Apply the annotations and the defaults of ingress-nginx, such as its body limit and its redirect to HTTPS
    enabled: false
    # -- NAMESPACE/NAME of a ConfigMap with ingress-nginx's settings for all Ingresses. While it is missing, they respond with 500
    configMap: ""
    # -- NAMESPACE/NAME:PORT of a Service that gets the requests that no Ingress matches
    defaultBackend: ""
    # -- NAMESPACE/NAME:PORT of a Service that runs the blocking ModSecurity rules of Ingresses. See docs/guides/firewall.md
    firewall: ""
  # -- Behave as ingress-nginx does, and serve its IngressClasses with `ingress.gateway`. Ingresses' namespaces are then not isolated
  dropIn: false
  # -- With `dropIn`: IngressClasses by name, each with its own `gateway`, `configMap` and other settings
  classes: {}
  # -- Keys of the ConfigMap, directives of snippets and unsupported annotations without which Ingresses are served
  waive: []
  # -- NAMESPACE/NAME of Secrets to create with a self-signed certificate, for listeners whose hosts bring their own
  selfSignedCertificates: []

# Hostname ownership between namespaces that share a Gateway. See docs/guides/tenants.md.
hosts:
  # -- Reserve each hostname for the namespace that has the oldest route for it. This always applies to Ingresses
  haveOwners: false
  # -- Allow several namespaces to serve paths of one hostname, if they all use Ingresses or all use routes
  crossNamespacePaths: false

# Settings for the data planes (proxy pods) of all Gateways.
dataPlane:
  # -- Default type of each Gateway's Service: LoadBalancer, ClusterIP, NodePort or Headless
  serviceType: LoadBalancer
  # -- Maximum number of Gateways that roll out new pods at the same time, after an upgrade or a change of the class parameters.
  # A failed rollout pauses the other rollouts in its namespace. As many LoadBalancer Services are changed every two minutes
  concurrentRollouts: 5
  # -- Names of image pull Secrets for the data planes. They must exist in each Gateway's namespace
  imagePullSecrets: []

# Limits per namespace. Over a limit, the oldest objects are served first, with ties decided by name. See docs/guides/tenants.md.
quotas:
  # -- Maximum routes per namespace, of all kinds
  routes: 25000
  # -- Maximum route rules per namespace
  rules: 50000
  # -- Maximum regular expressions in route matches per namespace
  expressions: 10000
  # -- Maximum listeners per namespace, in Gateways and ListenerSets
  listeners: 5000
  # -- Maximum bytes of certificates and keys in referenced Secrets and ConfigMaps per namespace. The default is 64 MiB
  secretBytes: 67108864
  # -- The same for all namespaces together. Beyond it, the largest namespaces get equal shares. 0 stands for a quarter of the
  # operator's memory limit
  totalSecretBytes: 0

leaderElection:
  # -- Elect one operator replica to write to the cluster. Required for more than one replica
  enabled: true

operator:
  # -- Number of operator pods. All of them serve configuration to data planes, and only the leader writes to the cluster
  replicas: 2
  # -- Log level: error, warn, info, debug, or filter directives such as info,postern_controller::watch=debug
  logLevel: info
  # -- Log format: text or json
  logFormat: text
  # Tracing of configuration changes. To trace requests, set `telemetry.tracing` in gatewayClass.parameters.
  tracing:
    # -- OTLP/gRPC endpoint of a collector, such as http://collector.telemetry:4317. Empty disables tracing
    endpoint: ""
    # -- Percentage of changes to trace
    samplingRate: 100
  # -- Revisions to keep for a rollback
  revisionHistoryLimit: 10
  # -- Seconds that a new operator pod has to be ready before an old one stops. Data planes find the operator through DNS, so keep
  # this 10 seconds above the time that your cluster caches DNS records. `helm --wait` can take this much longer for each replica
  minReadySeconds: 40
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  resources:
    requests: { cpu: 50m, memory: 64Mi }
    limits: { memory: 512Mi }
  podAnnotations: {}
  podLabels: {}
  # -- The operator's port for probes and metrics. For data planes, set `dataPlane.adminPort` in PosternParameters
  adminPort: 15021
  # -- Sets no runAsUser, so that a platform such as OpenShift can assign one. Otherwise the pods run as the image's user, 65532
  podSecurityContext:
    runAsNonRoot: true
    seccompProfile: { type: RuntimeDefault }
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: { drop: [ALL] }
  # -- Node labels that the operator's pods require. Your entries are merged with the default; set a key to null to remove it
  nodeSelector:
    kubernetes.io/os: linux
  # -- A pod is replaced 30 seconds after its node is tainted as unreachable or not ready, unless you tolerate that taint here
  tolerations: []
  # -- Replicas prefer different zones, unless you set podAffinity, podAntiAffinity or topologySpreadConstraints
  affinity: {}
  # -- Replaces the default, which spreads replicas over nodes where possible. An entry without a labelSelector gets the
  # operator's if it has ScheduleAnyway or `matchLabelKeys: [pod-template-hash]`, and otherwise has no effect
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
  # -- Name of the ServiceAccount. Defaults to the full name of the release
  name: ""
  annotations: {}

rbac:
  # -- Create the operator's roles and their bindings and, without watchNamespaces, the roles for teams. See docs/guides/tenants.md
  create: true
  # -- Namespaces in which the operator may create data planes and Services for XBackends and InferencePools. Empty
  # means all watched namespaces
  gatewayNamespaces: []
  # -- Which Secrets the operator may read: `cluster` (all), `namespaces` (see secretNamespaces) or `named` (see secretNames)
  secrets: cluster
  # -- With `secrets: namespaces`, the namespaces whose Secrets the operator may read. They must already exist
  secretNamespaces: []
  # -- With `secrets: named`, the Secrets as NAMESPACE/NAME. The namespaces must already exist; the Secrets can be created later
  secretNames: []

admissionPolicy:
  # -- Install ValidatingAdmissionPolicies that restrict the operator further than RBAC can. They reject its writes to objects that
  # no Gateway, XBackend or InferencePool owns, and pods with more privileges than a data plane needs
  enabled: true
  # -- Additional image prefixes that data planes may run, such as mirror.example.com/postern@. By default only this chart's image
  # is allowed. Set this if a webhook rewrites the images in Deployments
  imagePrefixes: []
  # -- Host ports that data plane DaemonSets may use, in addition to those in `gatewayClass.parameters.daemonSet.ports`
  hostPorts: [80, 443]
  # -- Addresses that the operator may set in `externalIPs` of Services, in addition to those in gatewayClass.parameters
  externalIPs: []
  # -- Namespaces in which the operator may not create data planes, because their ServiceAccounts are powerful. Existing data planes
  # are still updated, and the operator itself can run there. A namespace that is also in `rbac.gatewayNamespaces` is allowed
  systemNamespaces: [kube-system, kube-public, kube-node-lease]

podDisruptionBudget:
  # -- Create a PodDisruptionBudget for the operator if it has more than one replica
  enabled: true
  minAvailable: 1

networkPolicy:
  # -- Create a NetworkPolicy for the operator: only data planes may fetch configuration, and only `metricsFrom` may read metrics
  enabled: false
  # -- Create a NetworkPolicy for each Gateway: any client may reach its listeners, and only `metricsFrom` may read its metrics.
  # NetworkPolicies are additive, so this one opens listener ports even if one of your own policies blocks them
  dataPlanes: false
  # -- NetworkPolicy peers that may read metrics, such as
  # - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  metricsFrom: []

monitoring:
  podMonitor:
    # -- Create PodMonitors for the operator and all data planes. Needs the Prometheus Operator
    enabled: false
    # -- Labels by which your Prometheus selects PodMonitors
    labels: {}
  prometheusRule:
    # -- Create a PrometheusRule with alerts, explained in docs/guides/troubleshooting.md. Needs the Prometheus Operator
    enabled: false
    # -- Labels by which your Prometheus selects PrometheusRules
    labels: {}
  grafanaDashboards:
    # -- Create ConfigMaps with an operator dashboard and a Gateway dashboard, for the dashboard sidecar of the Grafana chart
    enabled: false
    # -- Labels by which the sidecar selects ConfigMaps
    labels: { grafana_dashboard: "1" }
    # -- Annotations for these ConfigMaps, such as grafana_folder: Postern
    annotations: {}

# -- Additional manifests to install with the release. They are rendered as Helm templates
extraObjects: []
