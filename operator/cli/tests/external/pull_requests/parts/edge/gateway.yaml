apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: edge}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: public}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - name: https
    port: 443
    protocol: HTTPS
    hostname: "*.example.com"
    tls: {certificateRefs: [{name: wildcard}]}
    allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {gateway-access: "true"}}}}
  - name: corp
    port: 443
    protocol: HTTPS
    hostname: "*.corp.example.com"
    tls: {certificateRefs: [{name: corp}]}
    allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {gateway-access: "true"}}}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: public, namespace: edge}
spec:
  replicas: 2
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: to-https, namespace: edge}
spec:
  parentRefs: [{name: public, sectionName: http}]
  rules: [{filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]}]
