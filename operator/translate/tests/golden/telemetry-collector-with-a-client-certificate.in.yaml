# The key for the collector of a class reaches only the Gateways of namespaces that a grant shares it with.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: infra}
spec:
  telemetry:
    accessLog: {provider: {backendRef: {group: gateway.networking.x-k8s.io, kind: XBackend, name: collector}}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: collector, namespace: infra}
spec:
  type: ExternalHostname
  externalHostname: {hostname: otlp.example.com}
  port: {number: 4317}
  tls:
    mode: ClientAndServer
    clientCertificateRef: {name: client}
    validation: {hostname: otlp.example.com, wellKnownCACertificates: System}
---
apiVersion: v1
kind: Secret
metadata: {name: client, namespace: infra}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate client.example", tls.key: "@key client.example"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: client, namespace: infra}
spec:
  from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: granted}]
  to: [{group: "", kind: Secret, name: client}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: granted}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: other}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
