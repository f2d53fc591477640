# A route that is protected by its name, with every kind of match.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: staff, namespace: shop}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web, sectionName: main}]
  hostnames: [shop.test, staff.test]
  rules:
    - name: admin
      matches:
        - {path: {type: PathPrefix, value: /admin}}
        - {path: {type: RegularExpression, value: "/(ops|debug)/.*"}}
        - {method: DELETE}
        - {headers: [{type: RegularExpression, name: x-debug, value: "a.*"}]}
        - {queryParams: [{type: Exact, name: debug, value: all}]}
      timeouts: {request: 30s}
      backendRefs: [{name: app, port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: staff, sectionName: admin}]
  authentication: {anyOf: [{basic: {secretRef: {name: values}}}]}
