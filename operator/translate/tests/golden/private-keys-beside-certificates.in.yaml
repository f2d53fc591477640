# Some tools keep a key and its certificate in one file. Data planes get the key only from `tls.key`, and none of an authority.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  tls: {frontend: {default: {validation: {caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}}}}
  listeners:
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}}
---
apiVersion: v1
kind: Secret
metadata: {name: a, namespace: infra}
type: kubernetes.io/tls
stringData: {tls.crt: "@both a.example", tls.key: "@both a.example"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: infra}
data: {ca.crt: "@both ca.example"}
