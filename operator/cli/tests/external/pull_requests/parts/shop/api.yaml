apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata:
      labels: {app: api, tier: backend}
    spec:
      containers:
      - {name: app, image: "images.example.com/api:1.4.0", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: api, namespace: shop}
spec:
  selector: {app: api}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api, namespace: shop}
spec:
  parentRefs: [{name: public, namespace: edge, sectionName: https}]
  hostnames: [api.example.com]
  rules:
  - matches: [{path: {value: /v1}}]
    backendRefs: [{name: api, port: 80}]
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: api-clients, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: api}]
  limits: [{name: per-client, key: [client.address], requests: 600, per: 1m}]
