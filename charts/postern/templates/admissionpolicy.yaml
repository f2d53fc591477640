{{- if .Values.admissionPolicy.enabled }}
{{- $name := include "postern.clusterName" . | replace ":" "." }}
{{- $parameters := .Values.gatewayClass.parameters | default dict }}
{{- /* Rights cannot say which objects of a kind may be written. These policies do, for the operator alone. */}}
# The operator writes only what belongs to a Gateway, an XBackend or an InferencePool.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}.workloads
  labels: {{- include "postern.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    {{- include "postern.defaultConstraints" . | nindent 4 }}
    resourceRules:
      - apiGroups: ["", apps, autoscaling, networking.k8s.io, policy]
        apiVersions: ["*"]
        resources: [configmaps, daemonsets, deployments, horizontalpodautoscalers, networkpolicies, poddisruptionbudgets, serviceaccounts, services]
        operations: [CREATE, UPDATE, DELETE]
        scope: "*"
  matchConditions: {{- include "postern.byTheOperator" . | nindent 4 }}
  validations:
    # An object without an owner may be adopted if it has the marks of this installation, by the Gateway that its label names. The
    # label has a hash in place of the end of a long name.
    - expression: >-
        oldObject == null || has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(owner,
        owner.kind in ['Gateway', 'XBackend'] && owner.apiVersion.startsWith('gateway.networking.')
        || owner.kind == 'InferencePool' && owner.apiVersion.startsWith('inference.networking.k8s.io/'))
        || object != null && !has(oldObject.metadata.ownerReferences)
        && has(oldObject.metadata.annotations) && 'postern.dev/controller' in oldObject.metadata.annotations
        && oldObject.metadata.annotations['postern.dev/controller'] == {{ toJson .Values.controllerName }}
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
    {{- with include "postern.systemNamespaces" . | fromJsonArray }}
    # A pod gets the cloud identity of the ServiceAccount that it is named after, and the most powerful ones are in these namespaces.
    # An existing object cannot change its name, so it may still be updated and deleted.
    - expression: >-
        oldObject != null || !(request.namespace in {{ toJson . }})
      message: >-
        the Postern operator may not create objects in a system namespace; move the Gateway or backend to another namespace,
        or remove this one from the chart value admissionPolicy.systemNamespaces
    {{- end }}
    {{- $ofClass := ($parameters.service | default dict).externalIPs | default list }}
    # Nodes send the traffic for an external IP to the Service that names it, whoever has the address (CVE-2020-8554).
    - expression: >-
        object == null || !has(object.spec) || !has(object.spec.externalIPs) || object.spec.externalIPs.all(address,
        address in {{ concat (.Values.admissionPolicy.externalIPs | default list) $ofClass | default list | toJson }}
        || oldObject != null && has(oldObject.spec.externalIPs) && address in oldObject.spec.externalIPs)
      message: this external IP is not allowed for the Postern operator; add it to the chart value admissionPolicy.externalIPs
---
# The operator's pods run the data plane and nothing else: with the image of this release, without a token for the API server, and
# without Secrets. What an object has already may stay, such as its image until its rollout, or what somebody else has added.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}.pods
  labels: {{- include "postern.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    {{- include "postern.defaultConstraints" . | nindent 4 }}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: ["*"]
        resources: [daemonsets, deployments]
        operations: [CREATE, UPDATE]
        scope: "*"
  matchConditions: {{- include "postern.byTheOperator" . | nindent 4 }}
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
    {{- $hostPorts := list }}
    {{- range concat (.Values.admissionPolicy.hostPorts | default list) (($parameters.daemonSet | default dict).ports | default list) }}
    {{- $hostPorts = append $hostPorts (int .) }}
    {{- end }}
    - expression: >-
        variables.own.all(it, !has(it.ports) || it.ports.all(port, !has(port.hostPort)
        || request.resource.resource == 'daemonsets' && port.hostPort in {{ uniq $hostPorts | toJson }}
        || variables.earlier.exists(old, has(old.ports) && port in old.ports)))
      message: only DaemonSets may use host ports, and each port must be listed in the chart value admissionPolicy.hostPorts
    - expression: >-
        !has(variables.pod.initContainers) && size(variables.own) == 1
        && variables.pod.containers.all(it, it.name == 'postern' || variables.before.exists(old, it in old.containers))
      message: data planes must have exactly one container, named postern, and no init containers
    - expression: >-
        variables.own.all(it, it.image == {{ include "postern.image" . | toJson }}
        {{- range .Values.admissionPolicy.imagePrefixes }}
        || it.image.startsWith({{ toJson . }})
        {{- end }}
        || variables.earlier.exists(old, old.image == it.image))
      message: >-
        data planes must run the image {{ include "postern.image" . }}, or keep their current image.
        If a webhook rewrites images, set the chart value admissionPolicy.imagePrefixes
    - expression: >-
        variables.own.all(it, has(it.command) && it.command == ['/postern-dataplane']
        && (!has(it.args) || variables.earlier.exists(old, has(old.args) && old.args == it.args)))
      message: data planes must run the command /postern-dataplane without arguments
    - expression: >-
        variables.own.all(it, true
        {{- range list "livenessProbe" "readinessProbe" "startupProbe" "lifecycle.postStart" "lifecycle.preStop" }}
        && !({{ if hasPrefix "lifecycle" . }}has(it.lifecycle) && {{ end }}has(it.{{ . }}) && (has(it.{{ . }}.exec)
        || has(it.{{ . }}.httpGet) && has(it.{{ . }}.httpGet.host)
        || has(it.{{ . }}.tcpSocket) && has(it.{{ . }}.tcpSocket.host)))
        {{- end }})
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
        {{- range $index, $context := list "variables.pod.securityContext" "it.securityContext" }}
        && {{ if $index }}variables.own.all(it, !has(it.securityContext) || {{ else }}({{ end -}}
        (!has({{ $context }}.runAsNonRoot) || {{ $context }}.runAsNonRoot)
        && !(has({{ $context }}.seccompProfile) && {{ $context }}.seccompProfile.type == 'Unconfined')
        && !(has({{ $context }}.appArmorProfile) && {{ $context }}.appArmorProfile.type == 'Unconfined')
        && !(has({{ $context }}.seLinuxOptions) && (has({{ $context }}.seLinuxOptions.type)
        || has({{ $context }}.seLinuxOptions.user) || has({{ $context }}.seLinuxOptions.role))))
        {{- end }}
        && !(has(object.spec.template.metadata.annotations) && object.spec.template.metadata.annotations.exists(key,
        key.startsWith('container.apparmor.security.beta.kubernetes.io/')
        && object.spec.template.metadata.annotations[key] == 'unconfined'))
      message: data planes must run neither as root nor unconfined (seccomp, AppArmor, SELinux)
---
# The operator writes the status and the finalizer of GatewayClasses, and never what they say.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}.classes
  labels: {{- include "postern.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    {{- include "postern.defaultConstraints" . | nindent 4 }}
    resourceRules:
      - apiGroups: [gateway.networking.k8s.io]
        apiVersions: ["*"]
        resources: [gatewayclasses]
        operations: [UPDATE]
        scope: "*"
  matchConditions: {{- include "postern.byTheOperator" . | nindent 4 }}
  validations:
    - expression: object.spec == oldObject.spec
      message: the Postern operator may not change the spec of a GatewayClass
{{- range list "workloads" "pods" "classes" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.{{ . }}
  labels: {{- include "postern.labels" $ | nindent 4 }}
spec:
  policyName: {{ $name }}.{{ . }}
  validationActions: [Deny]
{{- end }}
{{- end }}
