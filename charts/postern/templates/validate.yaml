{{- /* Rejects combinations of values that cannot work, before anything is created. values.schema.json rejects invalid single values. */ -}}

{{- if and (gt (int .Values.operator.replicas) 1) (not .Values.leaderElection.enabled) }}
{{- fail "leaderElection.enabled is false and operator.replicas is more than 1: the replicas would overwrite each other; set operator.replicas to 1, or leaderElection.enabled to true" }}
{{- end }}

{{- if and .Values.gatewayClass.parameters .Values.gatewayClass.parametersRef }}
{{- fail "gatewayClass.parameters and gatewayClass.parametersRef are both set: a GatewayClass can have only one parametersRef; set one of them" }}
{{- end }}

{{- range (.Values.gatewayClass.parameters | default dict).locked }}
{{- if not (has . ($.Files.Lines "files/lockable.txt")) }}
{{- fail (printf "gatewayClass.parameters.locked names `%v`, which is not a field of PosternParameters: no Gateway of the class would be accepted; correct the name" .) }}
{{- end }}
{{- end }}

{{- if eq (int .Values.operator.adminPort) 15010 }}
{{- fail "operator.adminPort is 15010, which is the port of the channel that sends configuration to data planes; choose another port" }}
{{- end }}

{{- range $list, $mode := dict "secretNamespaces" "namespaces" "secretNames" "named" }}
{{- if and (get $.Values.rbac $list) (ne $.Values.rbac.secrets $mode) }}
{{- fail (printf "rbac.%s has no effect while rbac.secrets is %s; set rbac.secrets to %s" $list $.Values.rbac.secrets $mode) }}
{{- end }}
{{- end }}

{{- if .Values.watchNamespaces }}
{{- $needs := dict }}
{{- range list "gatewayNamespaces" "secretNamespaces" "secretNames" }}
{{- $_ := set $needs (print "rbac." .) (get $.Values.rbac .) }}
{{- end }}
{{- with and .Values.gatewayClass.create .Values.gatewayClass }}
{{- $_ := set $needs "gatewayClass.parameters" (list (and .parameters $.Release.Namespace)) }}
{{- $_ = set $needs "gatewayClass.parametersRef" (list (.parametersRef).namespace) }}
{{- end }}
{{- with and (or .Values.ingress.enabled .Values.ingress.dropIn) .Values.ingress }}
{{- $_ := set $needs "ingress.gateway" (list (and .gateway.name (.gateway.namespace | default $.Release.Namespace))) }}
{{- range $name, $class := .classes }}
{{- $_ = set $needs (print "ingress.classes." $name) (list .gateway .configMap .defaultBackend .firewall .defaultCertificate .tcpServices .udpServices .publishService) }}
{{- end }}
{{- if and .annotations (or .annotations.enabled .dropIn) }}
{{- $_ = set $needs "ingress.annotations" (list .annotations.configMap .annotations.defaultBackend .annotations.firewall) }}
{{- end }}
{{- end }}
{{- range $value, $names := $needs }}
{{- range $names | default list | compact }}
{{- $namespace := splitList "/" . | first }}
{{- if not (has $namespace $.Values.watchNamespaces) }}
{{- fail (printf "%s needs the namespace %s, which the operator would not watch; add it to watchNamespaces" $value $namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- if and .Values.ingress.classes (not .Values.ingress.dropIn) }}
{{- fail "ingress.classes has no effect without ingress.dropIn; set that, or remove the classes" }}
{{- end }}

{{- /* `helm template` has no cluster to look at. Every cluster has kube-system. */ -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- if not (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/GatewayClass") }}
{{- fail `this cluster has no Gateway API CRDs (gateway.networking.k8s.io/v1), and this chart does not install them, because other controllers share them; install them, then install this chart again:

  kubectl apply --server-side -f https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.7.1/standard-install.yaml
` }}
{{- end }}
{{- $wanted := or .Values.gatewayClass.parameters (eq (get .Values.gatewayClass.parametersRef "kind") "PosternParameters") }}
{{- if and .Values.gatewayClass.create $wanted (not (.Capabilities.APIVersions.Has "postern.dev/v1alpha1/PosternParameters")) }}
{{- fail `gatewayClass.parameters or gatewayClass.parametersRef is set, but the PosternParameters CRD is not installed; install it, then install this chart again:

  helm install postern-crds charts/postern-crds
` }}
{{- end }}
{{- end }}
