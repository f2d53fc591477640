# A protected ListenerSet beside a listener for all hosts.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: ListenerSet, name: team}]
  addresses: {allow: [192.0.2.0/24]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: team, namespace: shop}
spec:
  parentRefs: [{kind: ListenerSet, name: team}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: team, namespace: shop}
spec:
  parentRef: {name: web}
  listeners: [{name: team, port: 80, protocol: HTTP, hostname: team.test}]
