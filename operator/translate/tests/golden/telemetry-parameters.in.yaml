# Headers of a Secret reach neither another collector nor, without a grant, another namespace.
apiVersion: v1
kind: Service
metadata: {name: collector, namespace: shop}
spec: {ports: [{name: grpc, port: 4317}, {name: http, port: 4318}]}
---
apiVersion: v1
kind: Secret
metadata: {name: token, namespace: shop}
stringData: {otlp-headers: "Authorization: Bearer a:b\n"}
---
apiVersion: v1
kind: Secret
metadata: {name: malformed, namespace: shop}
stringData: {otlp-headers: "x-a: b\ncanary"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: shop}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: shop}
spec:
  telemetry:
    metrics: {nativeHistograms: true, exemplars: true, maxSeries: 500}
    accessLog:
      format: Text
      fields: [time, url.path]
      requestHeaders: [x-tenant]
      filter: {statuses: ["404", 5xx], minMilliseconds: 20, routes: [HTTPRoute/shop/menu]}
      samplingRate: {numerator: 10}
      provider: {backendRef: {name: collector, port: 4318}, protocol: HTTP, headersSecretName: token}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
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
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: own, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: own}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: own, namespace: shop}
spec:
  telemetry:
    accessLog: {provider: {backendRef: {name: collector, port: 4317}}}
    tracing:
      provider: {backendRef: {name: collector, port: 4317}}
      routes: [{route: HTTPRoute/shop/health, samplingRate: {numerator: 0}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: malformed, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: malformed}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: malformed, namespace: shop}
spec:
  telemetry: {accessLog: {provider: {backendRef: {name: collector, port: 4317}, headersSecretName: malformed}}}
