# AccessPolicies at every level. A missing section widens, a lower policy replaces a replaceable one, and the listener of an Ingress
# host has the guards of its origin. HTTP checks close a TCPRoute that they target. Only the filters of a rule can require a policy.
given: {hosts: [ingresses]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: postern
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
  - {name: cache, port: 6379, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: extra, namespace: shop}
spec:
  parentRef: {name: web}
  listeners:
  - {name: more, port: 82, protocol: HTTP}
  - name: filtered
    port: 83
    protocol: HTTP
    filters: {requests: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: office}}]}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec:
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: auth, namespace: shop}
spec:
  ports: [{port: 9000}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: http}]
  hostnames: [app.example.com]
  rules:
  - name: admin
    matches: [{path: {value: /admin}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: admins}}]
    backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /missing}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: gone}}]
  - matches: [{path: {value: /elsewhere}}]
    filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: admins}}]
  - matches: [{path: {value: /misplaced}}]
    backendRefs:
    - {name: app, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: admins}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: db}]
  rules: [{name: main, backendRefs: [{name: app, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: cache, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: cache}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: blog, namespace: shop}
spec:
  ingressClassName: postern
  rules:
  - host: blog.example.com
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: postern}
spec:
  controller: postern.dev/ingress-controller
  parameters: {apiGroup: gateway.networking.k8s.io, kind: Gateway, name: web, namespace: shop, scope: Namespace}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  addresses: {allow: [192.0.2.0/24]}
  csrf: {}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: default, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: ListenerSet, name: extra}
  replaceable: true
  addresses: {allow: []}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: partners, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: ListenerSet, name: extra, sectionName: more}
  addresses: {deny: [192.0.2.1]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: admins, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: admin}
  external: {backendRef: {name: auth, port: 9000}, grpc: {}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: renamed, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: old}
  addresses: {deny: [192.0.2.2]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: db-default, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: TCPRoute, name: db}
  replaceable: true
  addresses: {allow: []}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: db, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: TCPRoute, name: db, sectionName: main}
  addresses: {allow: [192.0.2.8/29]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: cache, namespace: shop}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: TCPRoute, name: cache}
  csrf: {}
