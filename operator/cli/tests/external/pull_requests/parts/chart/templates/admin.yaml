apiVersion: apps/v1
kind: Deployment
metadata: {name: admin, namespace: shop}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: admin}}
  template:
    metadata:
      labels: {app: admin, tier: web}
    spec:
      containers:
      - {name: app, image: "images.example.com/admin:{{ .Values.tag }}", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: admin, namespace: shop}
spec:
  selector: {app: admin}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: admin, namespace: shop}
spec:
  parentRefs: [{name: public, namespace: edge, sectionName: https}]
  hostnames: [{{ .Values.host | quote }}]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: admin, port: 80}]
