# Only other pods call this Service.
apiVersion: apps/v1
kind: Deployment
metadata: {name: search, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: search}}
  template:
    metadata:
      labels: {app: search, tier: backend}
    spec:
      containers:
      - {name: app, image: "images.example.com/search:1.4.0", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: search, namespace: shop}
spec:
  selector: {app: search}
  ports: [{name: http, port: 80, targetPort: 8080}]
