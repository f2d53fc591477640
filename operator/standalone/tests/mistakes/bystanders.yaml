# An unrelated host on the Gateway of the samples, and a second tenant with a Gateway of its own.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: unrelated, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [unrelated.example]
  rules: [{backendRefs: [{name: unrelated, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: unrelated, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: tenant, namespace: tenant}
spec: {gatewayClassName: tenant, listeners: [{name: main, port: 81, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: tenant, namespace: tenant}
spec:
  parentRefs: [{name: tenant}]
  hostnames: [tenant.example]
  rules: [{backendRefs: [{name: tenant, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: tenant, namespace: tenant}
spec: {ports: [{port: 80}]}
