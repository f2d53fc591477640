{{- if .Values.rbac.create }}
{{- $names := dict }}
{{- range .Values.rbac.secretNamespaces }}
{{- $_ := set $names . list }}
{{- end }}
{{- range .Values.rbac.secretNames }}
{{- $_ := set $names (dir .) (append (get $names (dir .) | default list) (base .)) }}
{{- end }}
{{- range $namespace, $only := $names }}
---
# Reads the Secrets that rbac.secrets leaves to the operator in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "postern.clusterName" $ }}:secrets
  namespace: {{ $namespace | quote }}
  labels: {{- include "postern.labels" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    {{- with $only }}
    resourceNames: {{ toJson . }}
    {{- end }}
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "postern.clusterName" $ }}:secrets
  namespace: {{ $namespace | quote }}
  labels: {{- include "postern.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "postern.clusterName" $ }}:secrets
subjects: {{- include "postern.subject" $ | nindent 2 }}
{{- end }}
{{- end }}
