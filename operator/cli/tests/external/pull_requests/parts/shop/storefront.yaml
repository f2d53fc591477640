apiVersion: apps/v1
kind: Deployment
metadata: {name: storefront, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: storefront}}
  template:
    metadata:
      labels: {app: storefront, tier: web}
    spec:
      containers:
      - {name: app, image: "images.example.com/storefront:1.4.0", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: storefront, namespace: shop}
spec:
  selector: {app: storefront}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: canary, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: canary}}
  template:
    metadata:
      labels: {app: canary, tier: web}
    spec:
      containers:
      - {name: app, image: "images.example.com/canary:1.4.0", ports: [{containerPort: 8080}], resources: {limits: {memory: 256Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: canary, namespace: shop}
spec:
  selector: {app: canary}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: storefront, namespace: shop}
spec:
  parentRefs: [{name: public, namespace: edge, sectionName: https}]
  hostnames: [shop.example.com]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: storefront, port: 80, weight: 90}, {name: canary, port: 80, weight: 10}]
