# Client certificates.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: partners, namespace: shop}
spec:
  parentRefs: [{name: partners}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: partners, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
    - {name: one, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: values}]}}
    - {name: two, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: values}]}}
    - {name: three, port: 445, protocol: HTTPS, tls: {certificateRefs: [{name: values}], options: {postern.dev/client-ca-secret: values}}}
  tls:
    frontend:
      default: {validation: {mode: AllowValidOnly, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca, namespace: shop}]}}
      perPort:
        - {port: 444, tls: {validation: {mode: AllowValidOnly, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca, namespace: shop}]}}}
        - {port: 445, tls: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: partners, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: partners, sectionName: three}]
  authentication:
    anyOf:
    - clientCertificate:
        {secretRef: {name: values, namespace: shop}, header: x-client, subjectPattern: "CN=.+", refusalStatus: 403,
          refusalRedirect: "https://help.example/"}
