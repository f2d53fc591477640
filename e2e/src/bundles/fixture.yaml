apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  listeners:
    - { name: http, port: 80, protocol: HTTP }
    - { name: tcp, port: 81, protocol: TCP }
    - { name: tls, port: 443, protocol: TLS, tls: { mode: Passthrough } }
    - { name: udp, port: 53, protocol: UDP }
---
apiVersion: v1
kind: Service
metadata: { name: echo }
spec:
  selector: { app: echo }
  ports:
    - { name: http, port: 3000 }
    - { name: grpc, port: 4000 }
    - { name: passthrough, port: 8443 }
    - { name: https, port: 443, targetPort: 8443 }
    - { name: udp, port: 8080, protocol: UDP }
---
apiVersion: v1
kind: Pod
metadata: { name: echo, labels: { app: echo } }
spec:
  automountServiceAccountToken: false
  securityContext: { runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: RuntimeDefault } }
  volumes: [{ name: certificate, secret: { secretName: certificate } }]
  containers:
    - name: http
      image: &image registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
      imagePullPolicy: IfNotPresent
      env:
        - &namespace { name: NAMESPACE, value: echo-of-bundles }
        - { name: TLS_SERVER_CERT, value: /certificate/tls.crt }
        - { name: TLS_SERVER_PRIVKEY, value: /certificate/tls.key }
      volumeMounts: [{ name: certificate, mountPath: /certificate }]
      securityContext: &restricted { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
    - name: grpc
      image: *image
      imagePullPolicy: IfNotPresent
      env: [*namespace, { name: GRPC_ECHO_SERVER, value: "true" }, { name: HTTP_PORT, value: "4000" }]
      securityContext: *restricted
    - name: udp
      image: *image
      imagePullPolicy: IfNotPresent
      env: [*namespace, { name: UDP_ECHO_SERVER, value: "true" }]
      securityContext: *restricted
