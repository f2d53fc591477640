# Routes that refuse requests without a policy.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: staff, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.test]
  rules:
    - matches: [{path: {value: /admin}}]
      filters:
        - type: ExternalAuth
          externalAuth:
            protocol: HTTP
            backendRef: {group: "", kind: Service, name: app, namespace: shop, port: 80}
            http: {path: /check, allowedHeaders: [x-team], allowedResponseHeaders: [x-user]}
            forwardBody: {maxSize: 100}
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /ops}}]
      filters: [{type: ExternalAuth, externalAuth: {protocol: GRPC, backendRef: {name: app, port: 80}, grpc: {allowedHeaders: [x-team]}}}]
      backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: secret, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.test]
  rules: [{matches: [{path: {value: /metrics}}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: upgrade, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [pay.test]
  rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]}]
