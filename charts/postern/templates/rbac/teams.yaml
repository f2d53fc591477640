{{- /*
Roles for people, which the chart binds to nobody. Kubernetes lets only those create a ClusterRole who have its permissions in the
whole cluster, so an installation with watchNamespaces has none of them.
*/ -}}
{{- if and .Values.rbac.create (not .Values.watchNamespaces) }}
{{- $labels := dict "app.kubernetes.io/component" "team-role" }}
{{- $prefix := include "postern.teamRolePrefix" . }}
# Writes routes and the policies of their Services, but nothing that could change a Gateway or its guards.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $prefix }}-route-author
  labels: {{- include "postern.labelsWith" (list . $labels) | nindent 4 }}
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
# Writes all kinds of the Gateway API and of Postern that have a namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $prefix }}-gateway-owner
  labels: {{- include "postern.labelsWith" (list . $labels) | nindent 4 }}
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
# Extends the role view, and so edit and admin, to the Gateway API. The chart postern-crds does that for Postern's own kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $prefix }}-viewer
  labels: {{- include "postern.labelsWith" (list . $labels (dict "rbac.authorization.k8s.io/aggregate-to-view" "true")) | nindent 4 }}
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
{{- end }}
