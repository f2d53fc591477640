# Policies for a class. They exempt the namespace `lab`, and `shop` has only one of the two labels that this takes.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: defaults, namespace: platform}
spec:
  tls: {minVersion: "1.3"}
  locked: [tls]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: defaults, namespace: platform}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {region: west, stage: production}}
---
apiVersion: v1
kind: Namespace
metadata: {name: lab, labels: {region: west, stage: lab}}
---
apiVersion: v1
kind: Secret
metadata: {name: company, namespace: platform}
stringData:
  staff: a-key-of-the-company-with-32-bytes-or-more
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: platform}
spec:
  from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: shop}]
  to: [{group: "", kind: Secret, name: company}]
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: GatewayClass
      name: postern
      exemptNamespaces: {matchLabels: {region: west, stage: lab}}
  addresses: {allow: [192.0.2.0/24]}
  authentication: {anyOf: [{apiKey: {secretRefs: [{name: company}]}}]}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs:
    - {group: gateway.networking.k8s.io, kind: GatewayClass, name: postern, exemptNamespaces: {matchLabels: {stage: lab}}}
  limits: [{name: busy, concurrent: 8}]
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs:
    - {group: gateway.networking.k8s.io, kind: GatewayClass, name: postern, exemptNamespaces: {matchLabels: {stage: lab}}}
  enforce: [requestBody]
  requestBody: {max: 10Mi}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: lab, namespace: lab}
spec:
  gatewayClassName: postern
  listeners: [{name: main, port: 8080, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: trial, namespace: lab}
spec:
  parentRefs: [{name: lab}]
  rules: [{backendRefs: [{name: trial, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: trial, namespace: lab}
spec:
  ports: [{port: 80}]
