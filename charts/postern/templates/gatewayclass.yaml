{{- if .Values.gatewayClass.create }}
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Values.gatewayClass.name }}
  labels: {{- include "postern.labelsWith" (list . .Values.gatewayClass.labels (dict "app.kubernetes.io/part-of" "postern")) | nindent 4 }}
  {{- /*
  The class is kept, since Gateways may use it whatever becomes of this release. By the namespace, `postern --cluster` tells the
  operator from a tenant's imitation of it. `helm install` adds that annotation itself, but `helm template` does not.
  */}}
  {{- $annotations := dict "helm.sh/resource-policy" "keep" "meta.helm.sh/release-namespace" .Release.Namespace }}
  annotations: {{- include "postern.merged" (list $annotations .Values.gatewayClass.annotations) | nindent 4 }}
spec:
  controllerName: {{ .Values.controllerName }}
  description: A data plane of its own for every Gateway, by Postern
  {{- if include "postern.hasClassParameters" . }}
  parametersRef:
    group: postern.dev
    kind: PosternParameters
    name: {{ include "postern.fullname" . }}
    namespace: {{ .Release.Namespace }}
  {{- else }}
  {{- with .Values.gatewayClass.parametersRef }}
  parametersRef: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
{{- if include "postern.hasClassParameters" . }}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata:
  name: {{ include "postern.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "postern.labels" . | nindent 4 }}
  annotations:
    # The GatewayClass refers to it and is kept, too.
    helm.sh/resource-policy: keep
spec: {{- .Values.gatewayClass.parameters | default dict | toYaml | nindent 2 }}
{{- end }}
{{- end }}
