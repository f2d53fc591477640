# HTTPExternalAuthFilter: without its backend nobody can allow a request, so the rule answers 500, unlike one with a mirror.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: infra}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /http}}]
    filters:
    - type: ExternalAuth
      externalAuth:
        protocol: HTTP
        backendRef: {name: auth, port: 80}
        http: {path: /a/../check/, allowedHeaders: [Cookie, X-Forwarded-Host, cookie], allowedResponseHeaders: [X-User]}
        forwardBody: {maxSize: 1024}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /grpc}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: GRPC, backendRef: {name: auth, namespace: other, port: 9000}, grpc: {}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /missing}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: nobody, port: 80}, http: {}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /not-granted}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: private, namespace: other, port: 80}, http: {}}}]
    backendRefs: [{name: v1, port: 8080}]
---
# What the service or the data plane could not do is refused.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: refused, namespace: infra}
spec:
  parentRefs: [{name: web}]
  hostnames: [refused.example.com]
  rules:
  - matches: [{path: {value: /0}}]
    filters:
    - type: ExternalAuth
      externalAuth: {protocol: GRPC, backendRef: {name: auth, port: 80}, grpc: {}, forwardBody: {maxSize: 4194305}}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /1}}]
    filters:
    - type: ExternalAuth
      externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, http: {allowedResponseHeaders: [Host]}}
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /2}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, http: {allowedHeaders: ["x y"]}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /3}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, grpc: {}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /4}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: Telepathy, backendRef: {name: auth, port: 80}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /5}}]
    backendRefs:
    - name: v1
      port: 8080
      filters:
      - {type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, http: {allowedResponseHeaders: [Expect]}}}
---
# Without allowedResponseHeaders, a route is accepted with a warning. A backendRef can have the filter, too.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: warned, namespace: infra}
spec:
  parentRefs: [{name: web}]
  hostnames: [warned.example.com]
  rules:
  - matches: [{path: {value: /rule}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, http: {}}}]
    backendRefs: [{name: v1, port: 8080}]
  - matches: [{path: {value: /backend}}]
    backendRefs:
    - name: v1
      port: 8080
      filters:
      - {type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: auth, port: 80}, http: {}, forwardBody: {maxSize: 10}}}
  - matches: [{path: {value: /missing}}]
    backendRefs:
    - name: v1
      port: 8080
      filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: nobody, port: 80}, http: {}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: auth, namespace: other}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: infra}]
  to: [{group: "", kind: Service, name: auth}]
---
apiVersion: v1
kind: Service
metadata: {name: v1, namespace: infra}
spec: {ports: [{port: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: auth, namespace: infra}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: auth, namespace: other}
spec: {ports: [{port: 9000}]}
---
apiVersion: v1
kind: Service
metadata: {name: private, namespace: other}
spec: {ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: auth-1, namespace: infra, labels: {kubernetes.io/service-name: auth}}
addressType: IPv4
ports: [{port: 4180}]
endpoints: [{addresses: [10.0.0.2]}]
