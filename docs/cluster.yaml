# A café with a Gateway, a route and a backend. cluster-bakery.yaml adds a second team.
#   kubectl apply -f docs/cluster.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: cafe
  labels: { pod-security.kubernetes.io/enforce: restricted }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web, namespace: cafe }
spec:
  gatewayClassName: postern
  listeners:
    - { name: http, port: 80, protocol: HTTP, hostname: shop.example.com }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: menu, namespace: cafe }
spec:
  parentRefs: [{ name: web }]
  rules:
    - matches:
        - path: { type: PathPrefix, value: /menu }
      backendRefs:
        - { name: menu, port: 8080 }
    - matches:
        - path: { type: Exact, value: /carte }
      filters:
        - type: RequestRedirect
          requestRedirect:
            path: { type: ReplaceFullPath, replaceFullPath: /menu }
            statusCode: 301
---
apiVersion: v1
kind: Service
metadata: { name: menu, namespace: cafe }
spec:
  selector: { app: menu }
  ports: [{ port: 8080, targetPort: 3000 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: menu, namespace: cafe }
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
        # Answers with the request as it came, and where it runs.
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
