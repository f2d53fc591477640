# Valid objects that refer to an object `it` of every kind.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec: {controllerName: postern.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: tuned}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: it, namespace: default}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: of-tuned-class}
spec:
  gatewayClassName: tuned
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: without-class}
spec:
  gatewayClassName: it
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: tuned}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: it}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: traced}
spec: {telemetry: {tracing: {provider: {backendRef: {name: collector, port: 80}, headersSecretName: it}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: traced}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: it}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: set}
spec:
  parentRef: {name: it}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: service}
spec:
  parentRefs: [{name: web}, {name: it}, {kind: ListenerSet, name: it}]
  rules: [{backendRefs: [{name: it, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: x-backend}
spec:
  parentRefs: [{name: web}]
  rules: [{backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: it}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: secure}
spec:
  parentRefs: [{name: web}]
  rules: [{backendRefs: [{name: one, port: 80}, {name: two, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: collector}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: one}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: two}
spec: {ports: [{port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: of-config-map}
spec:
  targetRefs: [{group: "", kind: Service, name: one}]
  validation: {hostname: a.test, caCertificateRefs: [{group: "", kind: ConfigMap, name: it}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: of-bundle}
spec:
  targetRefs: [{group: "", kind: Service, name: two}]
  validation: {hostname: a.test, caCertificateRefs: [{group: certificates.k8s.io, kind: ClusterTrustBundle, name: it}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: without-target}
spec:
  targetRefs: [{group: "", kind: Service, name: it}]
  validation: {hostname: a.test, caCertificateRefs: [{group: "", kind: ConfigMap, name: unused}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: without-import}
spec:
  targetRefs: [{group: multicluster.x-k8s.io, kind: ServiceImport, name: it}]
  validation: {hostname: a.test, wellKnownCACertificates: System}
