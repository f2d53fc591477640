{{- define "postern.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* The release's name where that says it all. 40 characters leave room for what is appended. */}}
{{- define "postern.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains (include "postern.name" .) .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "postern.name" .) | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* Cluster-wide names carry the namespace, so that two releases of one name do not meet. */}}
{{- define "postern.clusterName" -}}
{{- if eq (include "postern.fullname" .) .Release.Namespace -}}
{{- include "postern.fullname" . -}}
{{- else -}}
{{- printf "%s:%s" .Release.Namespace (include "postern.fullname" .) -}}
{{- end -}}
{{- end -}}

{{/* People type these names, so they are short. A second installation may have the same full name, but not controllerName. */}}
{{- define "postern.teamRolePrefix" -}}
{{- if ne .Values.controllerName "postern.dev/gateway-controller" -}}{{ .Release.Namespace }}:{{- end -}}
{{- include "postern.fullname" . -}}
{{- end -}}

{{/* Not empty if the chart creates the parameters of its class. Even empty ones are of use, since policies for the class count
only in their namespace. But a class is not accepted if the operator cannot read its parameters. */}}
{{- define "postern.hasClassParameters" -}}
{{- $isWatched := or (not .Values.watchNamespaces) (has .Release.Namespace .Values.watchNamespaces) -}}
{{- $isPossible := and $isWatched (.Capabilities.APIVersions.Has "postern.dev/v1alpha1/PosternParameters") -}}
{{- if or .Values.gatewayClass.parameters (and $isPossible (not .Values.gatewayClass.parametersRef)) -}}true{{- end -}}
{{- end -}}

{{- define "postern.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (ternary (include "postern.fullname" .) "default" .Values.serviceAccount.create) -}}
{{- end -}}

{{- define "postern.image" -}}
{{- $name := list .Values.image.registry .Values.image.repository | compact | join "/" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" $name .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" $name (.Values.image.tag | default .Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{/* These never change: a Deployment's selector cannot. */}}
{{- define "postern.selectorLabels" -}}
app.kubernetes.io/name: {{ include "postern.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end -}}

{{/* Takes a list of maps, of which later ones win. Kustomize refuses a repeated key, and `merge` would skip empty values. */}}
{{- define "postern.merged" -}}
{{- $merged := dict -}}
{{- range compact . -}}
{{- range $key, $value := . -}}
{{- $_ := set $merged $key $value -}}
{{- end -}}
{{- end -}}
{{- toYaml $merged -}}
{{- end -}}

{{- define "postern.defaultLabels" -}}
{{ include "postern.selectorLabels" . }}
app.kubernetes.io/part-of: postern
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* Takes a list of the context and maps of further labels, of which later ones win. */}}
{{- define "postern.labelsWith" -}}
{{- $context := first . -}}
{{- include "postern.merged" (concat (list (include "postern.defaultLabels" $context | fromYaml) $context.Values.commonLabels) (rest .)) -}}
{{- end -}}

{{- define "postern.labels" -}}
{{- include "postern.labelsWith" (list .) -}}
{{- end -}}

{{/* Selectors and `postern --cluster` find the operator by these, so no value replaces them. */}}
{{- define "postern.operatorLabels" -}}
{{ include "postern.selectorLabels" . }}
app.kubernetes.io/part-of: postern
{{- end -}}

{{- define "postern.subject" -}}
- kind: ServiceAccount
  name: {{ include "postern.serviceAccountName" . }}
  namespace: {{ .Release.Namespace }}
{{- end -}}

{{/* For admission policies: what the API server would fill in, which GitOps tools can then report as drift. */}}
{{- define "postern.defaultConstraints" -}}
matchPolicy: Equivalent
namespaceSelector: {}
objectSelector: {}
{{- end -}}

{{/* For admission policies: requests of the operator, and of nobody else. */}}
{{- define "postern.byTheOperator" -}}
- name: by-the-operator
  expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ include "postern.serviceAccountName" . }}'
{{- end -}}

{{/* The namespaces in which the operator may create nothing, as JSON. */}}
{{- define "postern.systemNamespaces" -}}
{{- $refused := .Values.admissionPolicy.systemNamespaces | default list }}
{{- range .Values.rbac.gatewayNamespaces }}
{{- $refused = without $refused . }}
{{- end }}
{{- toJson $refused }}
{{- end -}}
