apiVersion: apps/v1
kind: Deployment
metadata: {name: reports, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: reports}}
  template:
    metadata:
      labels: {app: reports, tier: backend}
    spec:
      containers:
      - {name: app, image: "images.example.com/reports:1.4.0", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: reports, namespace: shop}
spec:
  selector: {app: reports}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: reports, namespace: shop}
spec:
  parentRefs: [{name: public, namespace: edge, sectionName: corp}]
  hostnames: [reports.corp.example.com]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: reports, port: 80}]
