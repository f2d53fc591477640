# A bakery beside the café of cluster.yaml, with a Gateway of its own: same port, same hostname, nothing shared.
# It needs a cluster in which two Services can have port 80, which k3s by default is not.
#   kubectl apply -f docs/cluster-bakery.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: bakery
  labels: { pod-security.kubernetes.io/enforce: restricted }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web, namespace: bakery }
spec:
  gatewayClassName: postern
  listeners:
    - { name: http, port: 80, protocol: HTTP, hostname: shop.example.com }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: menu, namespace: bakery }
spec:
  parentRefs: [{ name: web }]
  rules:
    - backendRefs:
        - { name: menu, port: 8080 }
---
apiVersion: v1
kind: Service
metadata: { name: menu, namespace: bakery }
spec:
  selector: { app: menu }
  ports: [{ port: 8080, targetPort: 3000 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: menu, namespace: bakery }
spec:
  replicas: 2
  selector: { matchLabels: { app: menu } }
  template:
    metadata: { labels: { app: menu } }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532 # remove this on OpenShift, which chooses the user
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: echo
          image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
          imagePullPolicy: IfNotPresent
          env:
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          readinessProbe:
            httpGet: { path: /health, port: 3000 }
            periodSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
