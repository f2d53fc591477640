# Objects for class_traffic.rs, in the form of parts.yaml.
class:
  - kind: GatewayClass
    name: postern
    namespace: ""
    spec:
      controllerName: postern.dev/gateway-controller
      parametersRef: {group: postern.dev, kind: PosternParameters, name: all, namespace: platform}
  - {kind: PosternParameters, name: all, namespace: platform, spec: {}}
  - kind: TrafficPolicy
    name: hsts
    namespace: platform
    spec:
      targetRefs: &class [{group: gateway.networking.k8s.io, kind: GatewayClass, name: postern}]
      enforce: [responseHeaders]
      responseHeaders: {set: [{name: Strict-Transport-Security, value: max-age=600}]}
  - {kind: Service, name: app, spec: {ports: [{port: 80}]}}

# A team that tries everything to get around the keys of the class. Each rule has its name as its path.
keys:
  - kind: AccessPolicy
    name: company
    namespace: platform
    spec: {targetRefs: *class, authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}], from: [{header: x-key}]}}]}}
  - {kind: Secret, name: keys, namespace: platform, stringData: {ada: a-key-for-tests-with-32-bytes-or-more}}
  - kind: ReferenceGrant
    name: shop
    namespace: platform
    spec:
      from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: shop}]
      to: [{group: "", kind: Secret, name: keys}]
  - {kind: Gateway, name: web, spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}
  - {kind: Service, name: pages, spec: {ports: [{port: 80}]}}
  - kind: HTTPRoute
    name: app
    spec:
      parentRefs: [{name: web}]
      rules:
        - {name: plain, matches: [{path: {value: /plain}}], backendRefs: &app [{name: app, port: 80}]}
        - {name: empty, matches: [{path: {value: /empty}}], backendRefs: *app}
        - {name: exempt, matches: [{path: {value: /exempt}}], backendRefs: *app}
        - {name: trusted, matches: [{path: {value: /trusted}}], backendRefs: *app}
        - {name: static, matches: [{path: {value: /static}}], backendRefs: *app}
        - {name: broken, matches: [{path: {value: /broken}}], backendRefs: [{name: gone, port: 80}]}
        - name: required
          matches: [{path: {value: /required}}]
          filters: [{type: ExtensionRef, extensionRef: {group: postern.dev, kind: AccessPolicy, name: gone}}]
          backendRefs: *app
        - name: headers
          matches: [{path: {value: /headers}}]
          filters:
            - type: ResponseHeaderModifier
              responseHeaderModifier: {remove: [Strict-Transport-Security], set: [{name: X-Team, value: shop}]}
          backendRefs: *app
  - {kind: AccessPolicy, name: empty,
     spec: {targetRefs: [&rule {group: gateway.networking.k8s.io, kind: HTTPRoute, name: app, sectionName: empty}]}}
  - kind: AccessPolicy
    name: exempt
    spec: {targetRefs: [{<<: *rule, sectionName: exempt}], exempt: [{path: {value: /}}], addresses: {allow: []}}
  - kind: AccessPolicy
    name: trusted
    spec:
      targetRefs: [{<<: *rule, sectionName: trusted}]
      trustedAddresses: [127.0.0.0/8]
      authentication: {anyOf: [{apiKey: {secretRefs: [{name: own}]}}]}
  - {kind: Secret, name: own, stringData: {bob: another-key-for-tests-with-32-bytes}}
  - kind: TrafficPolicy
    name: pages
    spec:
      targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
      responseHeaders: {set: [{name: Strict-Transport-Security, value: max-age=0}]}
      errorResponses: [{statuses: [400-599], backendRef: {name: pages, port: 80, useStatus: true, transparent: true}}]
  - kind: TrafficPolicy
    name: static
    spec:
      targetRefs: [{<<: *rule, sectionName: static}]
      errorResponses: [{statuses: [401], bodies: [{contentType: text/plain, text: Ask for a key}]}]

# Two teams serve the same host behind the class's login, so that only the Gateway tells their sessions apart.
sessions:
  - kind: AccessPolicy
    name: company
    namespace: platform
    spec:
      targetRefs: *class
      authentication: {anyOf: [{oidc: {issuer: "https://login.invalid", clientID: shop,
        provider: {backendRef: {name: provider, port: 80}}}}]}
  - {kind: Service, name: provider, namespace: platform, spec: {ports: [{port: 80}]}}
  - kind: Gateway
    name: web
    spec: &https {gatewayClassName: postern,
      listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]}
  - {kind: HTTPRoute, name: app, spec: {parentRefs: [{name: web}], rules: [{backendRefs: *app}]}}
  - {kind: Gateway, name: lab, namespace: lab, spec: *https}
  - {kind: HTTPRoute, name: demo, namespace: lab,
     spec: {parentRefs: [{name: lab}], rules: [{backendRefs: [{name: demo, port: 80}]}]}}
  - {kind: Service, name: demo, namespace: lab, spec: {ports: [{port: 80}]}}
