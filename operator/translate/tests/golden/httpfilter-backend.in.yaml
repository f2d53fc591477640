# A Backend filter changes only its backendRef, cannot weaken the owner's TLS, and fails closed. `Connection` is only warned about.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec: {controllerName: postern.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {clusterIP: 192.0.2.1, ports: [{port: 443}]}
---
apiVersion: v1
kind: Service
metadata: {name: vault, namespace: shop}
spec: {clusterIP: 192.0.2.1, ports: [{port: 443}]}
---
apiVersion: v1
kind: Secret
metadata: {name: ca, namespace: shop}
stringData: {ca.crt: "@certificate ca.example"}
---
apiVersion: v1
kind: Secret
metadata: {name: ca, namespace: other}
stringData: {ca.crt: "@certificate ca.example"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: vault, namespace: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: vault}]
  validation: {hostname: vault.example, wellKnownCACertificates: System}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: unverified, namespace: shop}
spec: {type: Backend, backend: {tls: {verify: false}}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: verified, namespace: shop}
spec: {type: Backend, backend: {protocol: HTTP2, useClusterIP: true, tls: {verify: true, secretRef: {name: ca}}}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: foreign, namespace: shop}
spec: {type: Backend, backend: {tls: {verify: true, secretRef: {name: ca, namespace: other}}}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: without-ca, namespace: shop}
spec: {type: Backend, backend: {tls: {verify: true}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /verified}}]
    backendRefs:
    - name: app
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: verified}}
  - matches: [{path: {value: /owner-wins}}]
    backendRefs:
    - name: vault
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: unverified}}
  - matches: [{path: {value: /foreign}}]
    backendRefs:
    - name: app
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: foreign}}
  - matches: [{path: {value: /without-ca}}]
    backendRefs:
    - name: app
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: without-ca}}
  - matches: [{path: {value: /two}}]
    backendRefs:
    - name: app
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: unverified}}
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: verified}}
  - matches: [{path: {value: /misplaced}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: verified}}]
    backendRefs: [{name: app, port: 443}]
  - filters: [{type: RequestHeaderModifier, requestHeaderModifier: {add: [{name: Connection, value: keep-alive}]}}]
    backendRefs: [{name: app, port: 443}]
  # A port that expects TLS can get it from the filter, and is refused without it.
  - matches: [{path: {value: /https}}]
    backendRefs:
    - name: secure
      port: 443
      filters:
      - {type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: unverified}}
    - {name: secure, port: 443}
---
apiVersion: v1
kind: Service
metadata: {name: secure, namespace: shop}
spec: {ports: [{port: 443, appProtocol: https}]}
