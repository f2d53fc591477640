# With one pod, a response proves that the whole Gateway has a change.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: single }
spec: { replicas: 1 }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web }
spec:
  gatewayClassName: postern
  infrastructure: { parametersRef: { group: postern.dev, kind: PosternParameters, name: single } }
  tls:
    frontend:
      default:
        validation:
          caCertificateRefs: [{ group: certificates.k8s.io, kind: ClusterTrustBundle, name: postern-features }]
  listeners:
    - { name: http, port: 80, protocol: HTTP }
    - { name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: certificate }] } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: secure }
spec:
  parentRefs: [{ name: web }]
  rules:
    - backendRefs: [{ name: secure, port: 443 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: secure }
spec:
  targetRefs: [{ group: "", kind: Service, name: secure }]
  validation:
    hostname: bundles.example.com
    caCertificateRefs: [{ group: certificates.k8s.io, kind: ClusterTrustBundle, name: postern-features }]
---
apiVersion: v1
kind: Service
metadata: { name: secure }
spec:
  selector: { app: echo }
  ports: [{ port: 443, targetPort: 8443 }]
---
# With these variables, the echo server speaks TLS on port 8443.
apiVersion: v1
kind: ConfigMap
metadata: { name: tls }
data: { TLS_SERVER_CERT: /tls/tls.crt, TLS_SERVER_PRIVKEY: /tls/tls.key }
