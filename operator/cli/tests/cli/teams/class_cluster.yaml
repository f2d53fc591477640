# A cluster in which a policy of the class covers the Gateway of the team `shop`.
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gateways.gateway.networking.k8s.io}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: internal}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: all, namespace: platform}
---
{apiVersion: postern.dev/v1alpha1, kind: PosternParameters, metadata: {name: all, namespace: platform}, spec: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: company, namespace: platform}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: GatewayClass, name: internal}]
  authentication: {anyOf: [{jwt: {issuer: "https://login.invalid", audiences: [shop]}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop, generation: 1}
spec: {gatewayClassName: internal, listeners: [{name: http, port: 80, protocol: HTTP}]}
status:
  conditions:
  - {type: Accepted, status: "True", reason: Accepted, message: Valid, observedGeneration: 1}
  - type: postern.dev/AccessPolicyAffected
    status: "True"
    reason: PolicyAffected
    message: AccessPolicy `platform/company` applies
    observedGeneration: 1
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]}
---
{apiVersion: v1, kind: Service, metadata: {name: app, namespace: shop}, spec: {ports: [{port: 80}]}}
