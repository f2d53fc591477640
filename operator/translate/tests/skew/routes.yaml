# Listeners, routes and backends without policies. routes.json holds what the last release made of this file.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  - name: https
    port: 443
    protocol: HTTPS
    hostname: "*.shop.example"
    tls: {certificateRefs: [{name: tls}]}
  - {name: no-certificate, port: 443, protocol: HTTPS, hostname: b.shop.example, tls: {certificateRefs: [{name: none}]}}
---
apiVersion: v1
kind: Secret
metadata: {name: tls, namespace: shop}
type: kubernetes.io/tls
stringData: {tls.crt: "@certificate a.shop.example", tls.key: "@key a.shop.example"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRefs: [{name: web}]
  hostnames: [a.shop.example, "*.eu.shop.example"]
  rules:
  - name: matches
    matches:
    - path: {type: Exact, value: /exact}
      method: GET
      headers: [{name: x-a, value: "1"}, {type: RegularExpression, name: x-b, value: "[0-9]+"}]
      queryParams: [{name: a, value: "1"}, {type: RegularExpression, name: b, value: "[0-9]+"}]
    - path: {type: RegularExpression, value: "/v[12]/.*"}
    timeouts: {request: 10s, backendRequest: 2s}
    backendRefs:
    - {name: v1, port: 8080, weight: 90}
    - {name: v2, port: 8080, weight: 10, filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-v, value: "2"}]}}]}
    - {name: none, port: 8080}
  - matches: [{path: {value: /filters}}]
    filters:
    - type: RequestHeaderModifier
      requestHeaderModifier: {set: [{name: x-a, value: a}], add: [{name: x-b, value: b}], remove: [x-c]}
    - type: ResponseHeaderModifier
      responseHeaderModifier: {set: [{name: x-a, value: a}], add: [{name: x-b, value: b}], remove: [x-c]}
    - type: URLRewrite
      urlRewrite: {hostname: internal.example, path: {type: ReplacePrefixMatch, replacePrefixMatch: /new}}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /redirect}}]
    filters:
    - type: RequestRedirect
      requestRedirect: {scheme: https, hostname: example.org, port: 8443, statusCode: 308, path: {type: ReplaceFullPath, replaceFullPath: /two}}
  - matches: [{path: {value: /checked}}]
    backendRefs:
    - {name: v1, port: 8080, filters: [{type: ExternalAuth, externalAuth: {protocol: GRPC, grpc: {}, backendRef: {name: v2, port: 8080}}}]}
  - matches: [{path: {value: /unsupported}}]
    timeouts: {request: 1s, backendRequest: 2s}
    backendRefs: [{name: v1, port: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: rpc, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  rules:
  - matches: [{method: {service: shop.Orders, method: Get}, headers: [{name: x-a, value: "1"}]}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{method: {method: Get}}]
    backendRefs: [{name: v2, port: 8080}]
---
apiVersion: v1
kind: Service
metadata: {name: v1, namespace: shop}
spec: {ports: [{port: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: v2, namespace: shop}
spec: {ports: [{port: 8080, appProtocol: kubernetes.io/h2c}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: v1-1, namespace: shop, labels: {kubernetes.io/service-name: v1}}
addressType: IPv4
ports: [{port: 3000}]
endpoints:
- {addresses: [10.0.0.1], zone: a, nodeName: n1, conditions: {ready: true, serving: true, terminating: false}}
- {addresses: [10.0.0.2], zone: b, nodeName: n2, conditions: {ready: true, serving: true, terminating: false}}
