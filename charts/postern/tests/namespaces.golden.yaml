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
    resources: [namespaces]
    verbs: [list, watch]
  - apiGroups: ["certificates.k8s.io"]
    resources: [clustertrustbundles]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [gatewayclasses]
    verbs: [get, list, watch]
  - apiGroups: ["networking.k8s.io"]
    resources: [ingressclasses]
    verbs: [list, watch]
  - apiGroups: ["apiextensions.k8s.io"]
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
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [gatewayclasses/status]
    verbs: [patch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [gatewayclasses]
    verbs: [patch]
  - apiGroups: ["events.k8s.io"]
    resources: [events]
    verbs: [create, patch]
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
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:postern:reader
  namespace: "cafe"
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
  - apiGroups: ["agentgateway.dev"]
    resources: [agentgatewaypolicies]
    verbs: [list, watch]
  - apiGroups: ["alb.networking.azure.io"]
    resources: [frontendtlspolicies, webapplicationfirewallpolicy]
    verbs: [list, watch]
  - apiGroups: ["apisix.apache.org"]
    resources: [httproutepolicies]
    verbs: [list, watch]
  - apiGroups: ["application-networking.k8s.aws"]
    resources: [iamauthpolicies]
    verbs: [list, watch]
  - apiGroups: ["discovery.k8s.io"]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ["extensions.istio.io"]
    resources: [wasmplugins]
    verbs: [list, watch]
  - apiGroups: ["gateway.envoyproxy.io"]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.kgateway.dev"]
    resources: [httplistenerpolicies, listenerpolicies, trafficpolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [backendtlspolicies, gateways, grpcroutes, httproutes, listenersets, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [referencegrants]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.x-k8s.io"]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: ["gateway.nginx.org"]
    resources: [clientsettingspolicies, ratelimitpolicies, snippetspolicies, wafpolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.solo.io"]
    resources: [httplisteneroptions, listeneroptions, routeoptions, virtualhostoptions]
    verbs: [list, watch]
  - apiGroups: ["inference.networking.k8s.io"]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: ["kuadrant.io"]
    resources: [authpolicies, ratelimitpolicies, tokenratelimitpolicies]
    verbs: [list, watch]
  - apiGroups: ["multicluster.x-k8s.io"]
    resources: [serviceimports]
    verbs: [list, watch]
  - apiGroups: ["networking.gke.io"]
    resources: [gcpauthzpolicies, gcpbackendpolicies, gcpgatewaypolicies, gcptrafficextensions]
    verbs: [list, watch]
  - apiGroups: ["networking.istio.io"]
    resources: [envoyfilters]
    verbs: [list, watch]
  - apiGroups: ["postern.dev"]
    resources: [accesspolicies, backendpolicies, httpfilters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
  - apiGroups: ["postern.dev"]
    resources: [posternparameters]
    verbs: [list, watch]
  - apiGroups: ["security.istio.io"]
    resources: [authorizationpolicies, requestauthentications]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses]
    verbs: [get, list, watch]
  - apiGroups: ["apps"]
    resources: [daemonsets, deployments]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: ["autoscaling"]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, watch]
  - apiGroups: ["networking.k8s.io"]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: ["policy"]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:postern:reader
  namespace: "bakery"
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
  - apiGroups: ["agentgateway.dev"]
    resources: [agentgatewaypolicies]
    verbs: [list, watch]
  - apiGroups: ["alb.networking.azure.io"]
    resources: [frontendtlspolicies, webapplicationfirewallpolicy]
    verbs: [list, watch]
  - apiGroups: ["apisix.apache.org"]
    resources: [httproutepolicies]
    verbs: [list, watch]
  - apiGroups: ["application-networking.k8s.aws"]
    resources: [iamauthpolicies]
    verbs: [list, watch]
  - apiGroups: ["discovery.k8s.io"]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: ["extensions.istio.io"]
    resources: [wasmplugins]
    verbs: [list, watch]
  - apiGroups: ["gateway.envoyproxy.io"]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.kgateway.dev"]
    resources: [httplistenerpolicies, listenerpolicies, trafficpolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [backendtlspolicies, gateways, grpcroutes, httproutes, listenersets, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [referencegrants]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.x-k8s.io"]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: ["gateway.nginx.org"]
    resources: [clientsettingspolicies, ratelimitpolicies, snippetspolicies, wafpolicies]
    verbs: [list, watch]
  - apiGroups: ["gateway.solo.io"]
    resources: [httplisteneroptions, listeneroptions, routeoptions, virtualhostoptions]
    verbs: [list, watch]
  - apiGroups: ["inference.networking.k8s.io"]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: ["kuadrant.io"]
    resources: [authpolicies, ratelimitpolicies, tokenratelimitpolicies]
    verbs: [list, watch]
  - apiGroups: ["multicluster.x-k8s.io"]
    resources: [serviceimports]
    verbs: [list, watch]
  - apiGroups: ["networking.gke.io"]
    resources: [gcpauthzpolicies, gcpbackendpolicies, gcpgatewaypolicies, gcptrafficextensions]
    verbs: [list, watch]
  - apiGroups: ["networking.istio.io"]
    resources: [envoyfilters]
    verbs: [list, watch]
  - apiGroups: ["postern.dev"]
    resources: [accesspolicies, backendpolicies, httpfilters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
  - apiGroups: ["postern.dev"]
    resources: [posternparameters]
    verbs: [list, watch]
  - apiGroups: ["security.istio.io"]
    resources: [authorizationpolicies, requestauthentications]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, watch]
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses]
    verbs: [get, list, watch]
  - apiGroups: ["apps"]
    resources: [daemonsets, deployments]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: ["autoscaling"]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, watch]
  - apiGroups: ["networking.k8s.io"]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: ["policy"]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:postern:status
  namespace: "cafe"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [backendtlspolicies/status, gateways/status, grpcroutes/status, httproutes/status, listenersets/status, tcproutes/status, tlsroutes/status, udproutes/status]
    verbs: [patch]
  - apiGroups: ["gateway.networking.x-k8s.io"]
    resources: [xbackends/status, xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [patch]
  - apiGroups: ["inference.networking.k8s.io"]
    resources: [inferencepools/status]
    verbs: [patch]
  - apiGroups: ["postern.dev"]
    resources: [accesspolicies/status, backendpolicies/status, httpfilters/status, ratelimitpolicies/status, trafficpolicies/status]
    verbs: [patch]
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses/status]
    verbs: [patch]
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:postern:status
  namespace: "bakery"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
rules:
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [backendtlspolicies/status, gateways/status, grpcroutes/status, httproutes/status, listenersets/status, tcproutes/status, tlsroutes/status, udproutes/status]
    verbs: [patch]
  - apiGroups: ["gateway.networking.x-k8s.io"]
    resources: [xbackends/status, xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [patch]
  - apiGroups: ["inference.networking.k8s.io"]
    resources: [inferencepools/status]
    verbs: [patch]
  - apiGroups: ["postern.dev"]
    resources: [accesspolicies/status, backendpolicies/status, httpfilters/status, ratelimitpolicies/status, trafficpolicies/status]
    verbs: [patch]
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses/status]
    verbs: [patch]
---
# Source: postern/templates/rbac/deployer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:deployer
  namespace: "cafe"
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
# Source: postern/templates/rbac/deployer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:deployer
  namespace: "bakery"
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
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:reader
  namespace: "cafe"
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
  name: postern-system:postern:reader
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:reader
  namespace: "bakery"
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
  name: postern-system:postern:reader
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:status
  namespace: "cafe"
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
  name: postern-system:postern:status
subjects:
  - kind: ServiceAccount
    name: postern
    namespace: postern-system
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:postern:status
  namespace: "bakery"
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
  name: postern-system:postern:status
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
            - --watch-namespace=cafe
            - --watch-namespace=bakery
            - --ingress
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
