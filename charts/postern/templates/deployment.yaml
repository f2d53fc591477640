{{- $adminPort := int (.Values.operator.adminPort | default 15021) -}}
{{- $fixed := include "postern.operatorLabels" . | fromYaml -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "postern.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "postern.labelsWith" (list . $fixed) | nindent 4 }}
spec:
  replicas: {{ .Values.operator.replicas }}
  revisionHistoryLimit: {{ .Values.operator.revisionHistoryLimit }}
  minReadySeconds: {{ int .Values.operator.minReadySeconds }}
  strategy: {{- toYaml .Values.operator.strategy | nindent 4 }}
  selector:
    matchLabels: {{- include "postern.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "postern.labelsWith" (list . .Values.operator.podLabels $fixed) | nindent 8 }}
        {{- $inject := "sidecar.istio.io/inject" }}
        {{- if not (or (hasKey (.Values.operator.podLabels | default dict) $inject) (hasKey (.Values.operator.podAnnotations | default dict) $inject) (hasKey (.Values.commonLabels | default dict) $inject)) }}
        # Istio's sidecar listens on port 15021, too.
        {{ $inject }}: "false"
        {{- end }}
      {{- with .Values.operator.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "postern.serviceAccountName" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.operator.terminationGracePeriodSeconds }}
      securityContext: {{- toYaml .Values.operator.podSecurityContext | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.operator.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.operator.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "postern.placement" . | nindent 6 }}
      containers:
        - name: operator
          image: {{ include "postern.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - operator
            - --controller-name={{ .Values.controllerName }}
            - --image={{ include "postern.image" . }}
            - --image-pull-policy={{ .Values.image.pullPolicy }}
            {{- range .Values.dataPlane.imagePullSecrets }}
            - --image-pull-secret={{ . }}
            {{- end }}
            - --service-type={{ .Values.dataPlane.serviceType }}
            - --concurrent-rollouts={{ int .Values.dataPlane.concurrentRollouts }}
            {{- range $name, $limit := omit (.Values.quotas | default dict) "totalSecretBytes" }}
            - --{{ kebabcase $name }}-per-namespace={{ int $limit }}
            {{- end }}
            {{- range .Values.watchNamespaces }}
            - --watch-namespace={{ . }}
            {{- end }}
            {{- with (.Values.quotas).totalSecretBytes }}
            - --total-secret-bytes={{ int . }}
            {{- end }}
            {{- if ne .Values.rbac.secrets "cluster" }}
            {{- range concat .Values.rbac.secretNamespaces .Values.rbac.secretNames }}
            - --secrets={{ . }}
            {{- else }}
            - --secrets
            {{- end }}
            {{- end }}
            {{- if or .Values.ingress.enabled .Values.ingress.dropIn }}
            - --ingress
            {{- $annotations := .Values.ingress.annotations | default dict }}
            {{- if or $annotations.enabled .Values.ingress.dropIn }}
            - --ingress-annotations
            {{- with $annotations.configMap }}
            - --ingress-config-map={{ . }}
            {{- end }}
            {{- with $annotations.defaultBackend }}
            - --ingress-default-backend={{ . }}
            {{- end }}
            {{- with $annotations.firewall }}
            - --ingress-firewall={{ . }}
            {{- end }}
            {{- range .Values.ingress.waive }}
            - --ingress-waive={{ . }}
            {{- end }}
            {{- end }}
            {{- with and .Values.ingress.dropIn .Values.ingress }}
            - --ingress-drop-in
            {{- if .gateway.name }}
            - --ingress-gateway={{ .gateway.namespace | default $.Release.Namespace }}/{{ .gateway.name }}
            {{- end }}
            {{- range $name, $settings := .classes }}
            {{- $parts := list $name }}
            {{- range $key, $value := $settings }}
            {{- $parts = append $parts (printf "%s=%v" (kebabcase $key) $value) }}
            {{- end }}
            - {{ print "--ingress-class=" (join "," $parts) | quote }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- if .Values.hosts.haveOwners }}
            - --host-owners
            {{- end }}
            {{- if .Values.hosts.crossNamespacePaths }}
            - --cross-namespace-paths
            {{- end }}
            {{- if .Values.networkPolicy.dataPlanes }}
            - {{ printf "--metrics-from=%s" (toJson .Values.networkPolicy.metricsFrom) | quote }}
            {{- end }}
            - --channel-address=[::]:15010
            - --channel-service={{ include "postern.fullname" . }}.{{ .Release.Namespace }}.svc:15010
            - --admin=[::]:{{ $adminPort }}
            - --leader-election={{ .Values.leaderElection.enabled }}
            - --log-format={{ .Values.operator.logFormat }}
            {{- with .Values.operator.tracing.endpoint }}
            - --tracing-endpoint={{ . }}
            - --tracing-sampling-rate={{ int $.Values.operator.tracing.samplingRate }}
            {{- end }}
            {{- with .Values.operator.extraArgs }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: RUST_LOG
              value: {{ .Values.operator.logLevel | quote }}
            {{- with .Values.operator.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: channel, containerPort: 15010 }
            - { name: admin, containerPort: {{ $adminPort }} }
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
          resources: {{- toYaml .Values.operator.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.operator.securityContext | nindent 12 }}
          {{- with .Values.operator.extraVolumeMounts }}
          volumeMounts: {{- toYaml . | nindent 12 }}
          {{- end }}
      {{- with .Values.operator.extraVolumes }}
      volumes: {{- toYaml . | nindent 8 }}
      {{- end }}
