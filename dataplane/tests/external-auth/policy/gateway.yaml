# Everything passes the policy, which gets one header of the client's. The backendRef's filter stands in for a backend's headers.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: test}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: test}
spec:
  parentRefs: [{name: web}]
  rules:
  - filters:
    - type: ExternalAuth
      externalAuth:
        protocol: GRPC
        backendRef: {name: policy, port: 9000}
        grpc: {allowedHeaders: [Authorization]}
        forwardBody: {maxSize: 100}
    backendRefs:
    - name: web
      port: 80
      filters:
      - type: ResponseHeaderModifier
        responseHeaderModifier:
          set:
          - {name: Vary, value: accept-encoding}
          - {name: Cache-Control, value: no-store}
          - {name: X-Version, value: "1.2"}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: test}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: policy, namespace: test}
spec: {ports: [{port: 9000}]}
