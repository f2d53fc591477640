---
# Source: postern/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  minAvailable: 1
  # A pod that never gets ready must not keep a node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
---
# Source: postern/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
automountServiceAccountToken: false
---
# Source: postern/templates/rbac/authenticator.yaml
# Verifies the tokens that data planes present.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:postern:authenticator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
---
# Source: postern/templates/rbac/deployer.yaml
# Manages data planes, in all namespaces or only in those of rbac.gatewayNamespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:postern:deployer
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [apps]
    resources: [daemonsets, deployments]
    verbs: [create, patch, delete]
  # ConfigMaps hold the CA bundle that data planes trust.
  - apiGroups: [""]
    resources: [configmaps, serviceaccounts, services]
    verbs: [create, patch, delete]
  # Where PosternParameters or networkPolicy.dataPlanes ask for them.
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch, delete]
---
# Source: postern/templates/rbac/reader.yaml
# Reads the objects that configuration is made of. With watchNamespaces, only those that have no namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:postern:reader
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [""]
    resources: [configmaps, services]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  - apiGroups: [agentgateway.dev]
    resources: [agentgatewaypolicies]
    verbs: [list, watch]
  - apiGroups: [alb.networking.azure.io]
    resources: [frontendtlspolicies, webapplicationfirewallpolicy]
    verbs: [list, watch]
  - apiGroups: [apisix.apache.org]
    resources: [httproutepolicies]
    verbs: [list, watch]
  - apiGroups: [application-networking.k8s.aws]
    resources: [iamauthpolicies]
    verbs: [list, watch]
  - apiGroups: [certificates.k8s.io]
    resources: [clustertrustbundles]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [extensions.istio.io]
    resources: [wasmplugins]
    verbs: [list, watch]
  - apiGroups: [gateway.envoyproxy.io]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.kgateway.dev]
    resources: [httplistenerpolicies, listenerpolicies, trafficpolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, listenersets, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [referencegrants]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.nginx.org]
    resources: [clientsettingspolicies, ratelimitpolicies, snippetspolicies, wafpolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.solo.io]
    resources: [httplisteneroptions, listeneroptions, routeoptions, virtualhostoptions]
    verbs: [list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [kuadrant.io]
    resources: [authpolicies, ratelimitpolicies, tokenratelimitpolicies]
    verbs: [list, watch]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceimports]
    verbs: [list, watch]
  - apiGroups: [networking.gke.io]
    resources: [gcpauthzpolicies, gcpbackendpolicies, gcpgatewaypolicies, gcptrafficextensions]
    verbs: [list, watch]
  - apiGroups: [networking.istio.io]
    resources: [envoyfilters]
    verbs: [list, watch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
  - apiGroups: [postern.dev]
    resources: [posternparameters]
    verbs: [list, watch]
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies, requestauthentications]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list, watch]
  # The current state of the data planes. Their Services and ConfigMaps are among the kinds above.
  - apiGroups: [apps]
    resources: [daemonsets, deployments]
    verbs: [get, list, watch]
  # The pods of its DaemonSets, whose nodes are the addresses of their Gateways.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
  # A CRD says whether its kind is installed, and its annotations name the release and the channel of the Gateway API.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [accesspolicies.postern.dev, agentgatewaypolicies.agentgateway.dev, authorizationpolicies.security.istio.io, authpolicies.kuadrant.io, backendpolicies.postern.dev, backendtlspolicies.gateway.networking.k8s.io, backendtrafficpolicies.gateway.envoyproxy.io, clientsettingspolicies.gateway.nginx.org, clienttrafficpolicies.gateway.envoyproxy.io, envoyextensionpolicies.gateway.envoyproxy.io, envoyfilters.networking.istio.io, envoypatchpolicies.gateway.envoyproxy.io, frontendtlspolicies.alb.networking.azure.io, gatewayclasses.gateway.networking.k8s.io, gateways.gateway.networking.k8s.io, gcpauthzpolicies.networking.gke.io, gcpbackendpolicies.networking.gke.io, gcpgatewaypolicies.networking.gke.io, gcptrafficextensions.networking.gke.io, grpcroutes.gateway.networking.k8s.io, httpfilters.postern.dev, httplisteneroptions.gateway.solo.io, httplistenerpolicies.gateway.kgateway.dev, httproutepolicies.apisix.apache.org, httproutes.gateway.networking.k8s.io, iamauthpolicies.application-networking.k8s.aws, inferencepools.inference.networking.k8s.io, listeneroptions.gateway.solo.io, listenerpolicies.gateway.kgateway.dev, listenersets.gateway.networking.k8s.io, posternparameters.postern.dev, ratelimitpolicies.gateway.nginx.org, ratelimitpolicies.kuadrant.io, ratelimitpolicies.postern.dev, referencegrants.gateway.networking.k8s.io, requestauthentications.security.istio.io, routeoptions.gateway.solo.io, securitypolicies.gateway.envoyproxy.io, serviceimports.multicluster.x-k8s.io, snippetspolicies.gateway.nginx.org, tcproutes.gateway.networking.k8s.io, tlsroutes.gateway.networking.k8s.io, tokenratelimitpolicies.kuadrant.io, trafficpolicies.gateway.kgateway.dev, trafficpolicies.postern.dev, udproutes.gateway.networking.k8s.io, virtualhostoptions.gateway.solo.io, wafpolicies.gateway.nginx.org, wasmplugins.extensions.istio.io, webapplicationfirewallpolicy.alb.networking.azure.io, xbackends.gateway.networking.x-k8s.io, xbackendtrafficpolicies.gateway.networking.x-k8s.io, xtelemetrypolicies.gateway.networking.x-k8s.io]
    verbs: [get]
---
# Source: postern/templates/rbac/status.yaml
# Writes the status of objects, and Events about them. Of their other fields it needs one: the finalizer that keeps a GatewayClass
# from being deleted while Gateways use it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:postern:status
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies/status, gatewayclasses/status, gateways/status, grpcroutes/status, httproutes/status, listenersets/status, tcproutes/status, tlsroutes/status, udproutes/status]
    verbs: [patch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends/status, xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [patch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools/status]
    verbs: [patch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies/status, backendpolicies/status, httpfilters/status, ratelimitpolicies/status, trafficpolicies/status]
    verbs: [patch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [patch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses]
    verbs: [patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
# Source: postern/templates/rbac/teams.yaml
# Writes routes and the policies of their Services, but nothing that could change a Gateway or its guards.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-route-author
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, grpcroutes, httproutes, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackendtrafficpolicies]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, listenersets, referencegrants]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, posternparameters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/teams.yaml
# Writes all kinds of the Gateway API and of Postern that have a namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-gateway-owner
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gateways, grpcroutes, httproutes, listenersets, referencegrants, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, posternparameters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch, create, update, patch, delete]
---
# Source: postern/templates/rbac/teams.yaml
# Extends the role view, and so edit and admin, to the Gateway API. The chart postern-crds does that for Postern's own kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-viewer
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, listenersets, referencegrants, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/authenticator.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:postern:authenticator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:postern:authenticator
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/deployer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:postern:deployer
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:postern:deployer
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:postern:reader
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:postern:reader
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:postern:status
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:postern:status
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/own.yaml
# The operator's own objects in its own namespace: the Lease of the leader, and the Secret with its CA.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  # RBAC cannot restrict creation by name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [postern]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [postern-authority]
    verbs: [get, update]
---
# Source: postern/templates/rbac/own.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: postern
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/service.yaml
# The channel from which data planes get their configuration.
apiVersion: v1
kind: Service
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  type: ClusterIP
  # Headless, since a data plane reports to every replica.
  clusterIP: None
  selector:
    app.kubernetes.io/name: postern
    app.kubernetes.io/instance: postern
    app.kubernetes.io/component: operator
  ports:
    - { name: channel, port: 15010, targetPort: channel }
---
# Source: postern/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  replicas: 2
  revisionHistoryLimit: 10
  minReadySeconds: 40
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: postern
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: postern
        app.kubernetes.io/part-of: postern
        app.kubernetes.io/version: 0.4.0
        helm.sh/chart: postern-0.4.0
        # Istio's sidecar listens on port 15021, too.
        sidecar.istio.io/inject: "false"
    spec:
      serviceAccountName: postern
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: operator
                  app.kubernetes.io/instance: postern
                  app.kubernetes.io/name: postern
              matchLabelKeys:
              - pod-template-hash
              topologyKey: topology.kubernetes.io/zone
            weight: 100
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 30
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: operator
            app.kubernetes.io/instance: postern
            app.kubernetes.io/name: postern
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: operator
          image: localhost/postern:0.4.0
          imagePullPolicy: IfNotPresent
          args:
            - operator
            - --controller-name=postern.dev/gateway-controller
            - --image=localhost/postern:0.4.0
            - --image-pull-policy=IfNotPresent
            - --service-type=LoadBalancer
            - --concurrent-rollouts=5
            - --expressions-per-namespace=10000
            - --listeners-per-namespace=5000
            - --routes-per-namespace=25000
            - --rules-per-namespace=50000
            - --secret-bytes-per-namespace=67108864
            - --ingress
            - --ingress-annotations
            - --ingress-config-map=ingress-nginx/controller
            - --ingress-waive=sub_filter
            - --ingress-waive=enable-modsecurity
            - --ingress-drop-in
            - --ingress-gateway=ingress-nginx/public
            - "--ingress-class=internal,config-map=internal/controller,default-backend=internal/pages:80,gateway=internal/web,ssl-passthrough=false"
            - "--ingress-class=old,class-annotation=,gateway=old/web,version=v1.10"
            - --channel-address=[::]:15010
            - --channel-service=postern.postern-system.svc:15010
            - --admin=[::]:15021
            - --leader-election=true
            - --log-format=text
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: RUST_LOG
              value: "info"
          ports:
            - { name: channel, containerPort: 15010 }
            - { name: admin, containerPort: 15021 }
          # A slow start must not cause a restart.
          startupProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 10
            failureThreshold: 3
          # Ready to serve configuration, which every replica does. Only the leader writes.
          readinessProbe:
            httpGet: { path: /readyz, port: admin }
            periodSeconds: 2
            failureThreshold: 2
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
---
# Source: postern/templates/ingressclass.yaml
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: postern
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
  annotations:
    # Ingresses may use it, whatever becomes of this release.
    helm.sh/resource-policy: keep
spec:
  controller: postern.dev/ingress-controller
  parameters:
    apiGroup: gateway.networking.k8s.io
    kind: Gateway
    name: public
    namespace: ingress-nginx
    scope: Namespace
---
# Source: postern/templates/gatewayclass.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: postern
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
  annotations:
    helm.sh/resource-policy: keep
    meta.helm.sh/release-namespace: postern-system
spec:
  controllerName: postern.dev/gateway-controller
  description: A data plane of its own for every Gateway, by Postern
---
# Source: postern/templates/admissionpolicy.yaml
# The operator writes only what belongs to a Gateway, an XBackend or an InferencePool.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.postern.workloads
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: ["", apps, autoscaling, networking.k8s.io, policy]
        apiVersions: ["*"]
        resources: [configmaps, daemonsets, deployments, horizontalpodautoscalers, networkpolicies, poddisruptionbudgets, serviceaccounts, services]
        operations: [CREATE, UPDATE, DELETE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:postern'
  validations:
    # An object without an owner may be adopted if it has the marks of this installation, by the Gateway that its label names. The
    # label has a hash in place of the end of a long name.
    - expression: >-
        oldObject == null || has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(owner,
        owner.kind in ['Gateway', 'XBackend'] && owner.apiVersion.startsWith('gateway.networking.')
        || owner.kind == 'InferencePool' && owner.apiVersion.startsWith('inference.networking.k8s.io/'))
        || object != null && !has(oldObject.metadata.ownerReferences)
        && has(oldObject.metadata.annotations) && 'postern.dev/controller' in oldObject.metadata.annotations
        && oldObject.metadata.annotations['postern.dev/controller'] == "postern.dev/gateway-controller"
        && has(oldObject.metadata.labels) && 'app.kubernetes.io/managed-by' in oldObject.metadata.labels
        && oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'postern'
        && has(object.metadata.ownerReferences) && object.metadata.ownerReferences.all(owner,
        'gateway.networking.k8s.io/gateway-name' in oldObject.metadata.labels
        ? owner.kind == 'Gateway'
        && (owner.name == oldObject.metadata.labels['gateway.networking.k8s.io/gateway-name'] || size(owner.name) > 63)
        : owner.kind == 'XBackend' && oldObject.metadata.name.startsWith('xbackend-')
        || owner.kind == 'InferencePool' && oldObject.metadata.name.startsWith('inferencepool-'))
      message: the Postern operator may change or delete only an object that belongs to a Gateway, an XBackend or an InferencePool
    - expression: >-
        object == null || has(object.metadata.ownerReferences) && object.metadata.ownerReferences.exists(owner,
        owner.kind in ['Gateway', 'XBackend'] && owner.apiVersion.startsWith('gateway.networking.')
        || owner.kind == 'InferencePool' && owner.apiVersion.startsWith('inference.networking.k8s.io/'))
      message: the Postern operator may create only an object that belongs to a Gateway, an XBackend or an InferencePool
    # A pod gets the cloud identity of the ServiceAccount that it is named after, and the most powerful ones are in these namespaces.
    # An existing object cannot change its name, so it may still be updated and deleted.
    - expression: >-
        oldObject != null || !(request.namespace in ["kube-system","kube-public","kube-node-lease"])
      message: >-
        the Postern operator may not create objects in a system namespace; move the Gateway or backend to another namespace,
        or remove this one from the chart value admissionPolicy.systemNamespaces
    # Nodes send the traffic for an external IP to the Service that names it, whoever has the address (CVE-2020-8554).
    - expression: >-
        object == null || !has(object.spec) || !has(object.spec.externalIPs) || object.spec.externalIPs.all(address,
        address in []
        || oldObject != null && has(oldObject.spec.externalIPs) && address in oldObject.spec.externalIPs)
      message: this external IP is not allowed for the Postern operator; add it to the chart value admissionPolicy.externalIPs
---
# Source: postern/templates/admissionpolicy.yaml
# The operator's pods run the data plane and nothing else: with the image of this release, without a token for the API server, and
# without Secrets. What an object has already may stay, such as its image until its rollout, or what somebody else has added.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.postern.pods
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: ["*"]
        resources: [daemonsets, deployments]
        operations: [CREATE, UPDATE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:postern'
  variables:
    - name: pod
      expression: object.spec.template.spec
    # The data plane's container, as a list of one.
    - name: own
      expression: variables.pod.containers.filter(it, it.name == 'postern')
    # That container and its pod before an update. Both lists are empty for a new object, and for one that ran no data plane.
    - name: earlier
      expression: "oldObject == null ? [] : oldObject.spec.template.spec.containers.filter(it, it.name == 'postern')"
    - name: before
      expression: variables.earlier.map(it, oldObject.spec.template.spec)
  validations:
    - expression: has(variables.pod.serviceAccountName) && variables.pod.serviceAccountName == object.metadata.name
      message: data planes must run as the ServiceAccount that has the name of their Deployment or DaemonSet
    - expression: has(variables.pod.automountServiceAccountToken) && !variables.pod.automountServiceAccountToken
      message: data planes must have no token for the API server (automountServiceAccountToken must be false)
    - expression: >-
        !(has(variables.pod.hostNetwork) && variables.pod.hostNetwork)
        && !(has(variables.pod.hostPID) && variables.pod.hostPID)
        && !(has(variables.pod.hostIPC) && variables.pod.hostIPC)
        && !(has(variables.pod.volumes) && variables.pod.volumes.exists(it, has(it.hostPath)))
      message: data planes must not use hostNetwork, hostPID, hostIPC or hostPath volumes
    - expression: >-
        variables.own.all(it, !has(it.ports) || it.ports.all(port, !has(port.hostPort)
        || request.resource.resource == 'daemonsets' && port.hostPort in [80,443]
        || variables.earlier.exists(old, has(old.ports) && port in old.ports)))
      message: only DaemonSets may use host ports, and each port must be listed in the chart value admissionPolicy.hostPorts
    - expression: >-
        !has(variables.pod.initContainers) && size(variables.own) == 1
        && variables.pod.containers.all(it, it.name == 'postern' || variables.before.exists(old, it in old.containers))
      message: data planes must have exactly one container, named postern, and no init containers
    - expression: >-
        variables.own.all(it, it.image == "localhost/postern:0.4.0"
        || variables.earlier.exists(old, old.image == it.image))
      message: >-
        data planes must run the image localhost/postern:0.4.0, or keep their current image.
        If a webhook rewrites images, set the chart value admissionPolicy.imagePrefixes
    - expression: >-
        variables.own.all(it, has(it.command) && it.command == ['/postern-dataplane']
        && (!has(it.args) || variables.earlier.exists(old, has(old.args) && old.args == it.args)))
      message: data planes must run the command /postern-dataplane without arguments
    - expression: >-
        variables.own.all(it, true
        && !(has(it.livenessProbe) && (has(it.livenessProbe.exec)
        || has(it.livenessProbe.httpGet) && has(it.livenessProbe.httpGet.host)
        || has(it.livenessProbe.tcpSocket) && has(it.livenessProbe.tcpSocket.host)))
        && !(has(it.readinessProbe) && (has(it.readinessProbe.exec)
        || has(it.readinessProbe.httpGet) && has(it.readinessProbe.httpGet.host)
        || has(it.readinessProbe.tcpSocket) && has(it.readinessProbe.tcpSocket.host)))
        && !(has(it.startupProbe) && (has(it.startupProbe.exec)
        || has(it.startupProbe.httpGet) && has(it.startupProbe.httpGet.host)
        || has(it.startupProbe.tcpSocket) && has(it.startupProbe.tcpSocket.host)))
        && !(has(it.lifecycle) && has(it.lifecycle.postStart) && (has(it.lifecycle.postStart.exec)
        || has(it.lifecycle.postStart.httpGet) && has(it.lifecycle.postStart.httpGet.host)
        || has(it.lifecycle.postStart.tcpSocket) && has(it.lifecycle.postStart.tcpSocket.host)))
        && !(has(it.lifecycle) && has(it.lifecycle.preStop) && (has(it.lifecycle.preStop.exec)
        || has(it.lifecycle.preStop.httpGet) && has(it.lifecycle.preStop.httpGet.host)
        || has(it.lifecycle.preStop.tcpSocket) && has(it.lifecycle.preStop.tcpSocket.host))))
      message: probes and lifecycle hooks of data planes must not use exec or set a host
    - expression: >-
        !has(variables.pod.volumes) || variables.pod.volumes.all(it,
        it.name == 'ca' && has(it.configMap) && it.configMap.name == object.metadata.name
        && has(it.configMap.items) && it.configMap.items.all(item, item.key == 'ca.crt')
        || it.name == 'token' && has(it.projected) && it.projected.sources.all(source, has(source.serviceAccountToken)
        && has(source.serviceAccountToken.audience) && source.serviceAccountToken.audience == 'postern')
        || it.name in ['state', 'uploads'] && has(it.emptyDir)
        || variables.before.exists(old, has(old.volumes) && it in old.volumes))
      message: the volumes of data planes are limited to their CA bundle, a token for the audience postern, and emptyDirs
    # A ConfigMap that is mounted over the program would replace it.
    - expression: >-
        variables.own.all(it, !has(it.volumeDevices) && (!has(it.volumeMounts) || it.volumeMounts.all(mount,
        mount.name + ':' + mount.mountPath in ['ca:/etc/postern', 'token:/var/run/secrets/postern', 'state:/var/lib/postern',
        'uploads:/tmp']
        || variables.earlier.exists(old, has(old.volumeMounts) && mount in old.volumeMounts))))
      message: data planes must mount their volumes at the default paths
    # A data plane sends the file that POSTERN_TOKEN names to its operator.
    - expression: >-
        variables.own.all(it,
        (!has(it.envFrom) || variables.earlier.exists(old, has(old.envFrom) && old.envFrom == it.envFrom))
        && (!has(it.env) || it.env.all(entry,
        (entry.name != 'POSTERN_TOKEN' || has(entry.value) && entry.value == '/var/run/secrets/postern/token')
        && (!has(entry.valueFrom) || has(entry.valueFrom.fieldRef) || has(entry.valueFrom.resourceFieldRef)
        || variables.earlier.exists(old, has(old.env) && entry in old.env)))))
      message: the environment of data planes must take nothing from Secrets or ConfigMaps, and must not change POSTERN_TOKEN
    - expression: >-
        variables.pod.containers.all(it, has(it.securityContext)
        && has(it.securityContext.allowPrivilegeEscalation) && !it.securityContext.allowPrivilegeEscalation)
        && variables.own.all(it, !(has(it.securityContext.privileged) && it.securityContext.privileged)
        && has(it.securityContext.capabilities) && !has(it.securityContext.capabilities.add)
        && has(it.securityContext.capabilities.drop) && 'ALL' in it.securityContext.capabilities.drop
        && !has(it.securityContext.procMount))
      message: data planes must drop all capabilities, and must not be privileged or able to gain privileges
    - expression: >-
        has(variables.pod.securityContext) && has(variables.pod.securityContext.runAsNonRoot)
        && has(variables.pod.securityContext.seccompProfile)
        && ((!has(variables.pod.securityContext.runAsNonRoot) || variables.pod.securityContext.runAsNonRoot)
        && !(has(variables.pod.securityContext.seccompProfile) && variables.pod.securityContext.seccompProfile.type == 'Unconfined')
        && !(has(variables.pod.securityContext.appArmorProfile) && variables.pod.securityContext.appArmorProfile.type == 'Unconfined')
        && !(has(variables.pod.securityContext.seLinuxOptions) && (has(variables.pod.securityContext.seLinuxOptions.type)
        || has(variables.pod.securityContext.seLinuxOptions.user) || has(variables.pod.securityContext.seLinuxOptions.role))))
        && variables.own.all(it, !has(it.securityContext) || (!has(it.securityContext.runAsNonRoot) || it.securityContext.runAsNonRoot)
        && !(has(it.securityContext.seccompProfile) && it.securityContext.seccompProfile.type == 'Unconfined')
        && !(has(it.securityContext.appArmorProfile) && it.securityContext.appArmorProfile.type == 'Unconfined')
        && !(has(it.securityContext.seLinuxOptions) && (has(it.securityContext.seLinuxOptions.type)
        || has(it.securityContext.seLinuxOptions.user) || has(it.securityContext.seLinuxOptions.role))))
        && !(has(object.spec.template.metadata.annotations) && object.spec.template.metadata.annotations.exists(key,
        key.startsWith('container.apparmor.security.beta.kubernetes.io/')
        && object.spec.template.metadata.annotations[key] == 'unconfined'))
      message: data planes must run neither as root nor unconfined (seccomp, AppArmor, SELinux)
---
# Source: postern/templates/admissionpolicy.yaml
# The operator writes the status and the finalizer of GatewayClasses, and never what they say.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.postern.classes
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [gateway.networking.k8s.io]
        apiVersions: ["*"]
        resources: [gatewayclasses]
        operations: [UPDATE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:postern'
  validations:
    - expression: object.spec == oldObject.spec
      message: the Postern operator may not change the spec of a GatewayClass
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.postern.workloads
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  policyName: postern-system.postern.workloads
  validationActions: [Deny]
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.postern.pods
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  policyName: postern-system.postern.pods
  validationActions: [Deny]
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.postern.classes
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  policyName: postern-system.postern.classes
  validationActions: [Deny]
