apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: loss }
spec:
  parentRefs: [{ name: web }]
  hostnames: [loss.example.com]
  rules:
    - backendRefs:
        - { name: echo, port: 8080 }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: loss }
spec:
  parentRefs: [{ name: web }]
  rules: [{ backendRefs: [{ name: echo, port: 8080 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: { name: loss }
spec:
  parentRefs: [{ name: web }]
  rules: [{ backendRefs: [{ name: datagrams, port: 53 }] }]
---
apiVersion: v1
kind: Service
metadata: { name: datagrams }
spec:
  selector: { app: datagrams }
  ports: [{ port: 53, targetPort: 8080, protocol: UDP }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: datagrams }
spec:
  selector: { matchLabels: { app: datagrams } }
  template:
    metadata: { labels: { app: datagrams } }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: echo
          image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
          imagePullPolicy: IfNotPresent
          env:
            - { name: UDP_ECHO_SERVER, value: "true" }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          # For the same reason as the HTTP backend: without a request, it would starve while pods start.
          resources: { requests: { cpu: 100m } }
