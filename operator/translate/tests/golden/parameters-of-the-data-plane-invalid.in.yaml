# Values with which a data plane would not start, or not work, are refused with their field.
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: duration, namespace: shop}
spec: {dataPlane: {timeouts: {backendIdle: 1d}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: duration, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: duration}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: zero, namespace: shop}
spec: {dataPlane: {timeouts: {clientIdle: 0s}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: zero, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: zero}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: streams, namespace: shop}
spec: {dataPlane: {streamsPerConnection: 0}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: streams, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: streams}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: head, namespace: shop}
spec: {dataPlane: {maxHeadBytes: 2000000}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: head, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: head}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: hops, namespace: shop}
spec: {dataPlane: {clientAddress: {from: Hops}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: hops, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: hops}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: proxies, namespace: shop}
spec: {dataPlane: {clientAddress: {from: TrustedProxies}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: proxies, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: proxies}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: optional, namespace: shop}
spec: {dataPlane: {proxyProtocol: {optional: true}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: optional, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: optional}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: header, namespace: shop}
spec: {dataPlane: {requestId: {header: Content-Length}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: header, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: header}}
  listeners: []
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: unit, namespace: shop}
spec: {dataPlane: {bufferedBodies: {total: 32m}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: unit, namespace: shop}
spec:
  gatewayClassName: postern
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: unit}}
  listeners: []
