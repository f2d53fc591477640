# `serve --state state` wrote input.state from policies.yaml and this file, in which one object is invalid and one has no name.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: typo, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [typo.example.com]
  rules: [{backendRefs: [{name: app, prot: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {namespace: shop}
