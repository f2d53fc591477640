own:
  - &prove test -f old.yaml -
  - &classed
    kind: GatewayClass
    name: postern
    namespace: ""
    spec:
      controllerName: postern.dev/gateway-controller
      parametersRef: {group: postern.dev, kind: PosternParameters, name: own, namespace: shop}

cases:
  - name: named proxies
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {service: {externalTrafficPolicy: Local}, dataPlane: {trustedProxies: [10.0.0.0/8]}}}
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
    omits: ["instead of the client"]
  - name: every peer is trusted
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: TrustedProxies}}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0'", "from any address", "believes the address that any peer reports"]
  - name: hops without proxies
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {clientAddress: {from: Hops, hops: 2}}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0, 198.51.100.0"]
  - name: hops with proxies
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [10.0.0.0/8], clientAddress: {from: Hops, hops: 2}}}}
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: another header
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: Header, header: CF-Connecting-IP}}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["cf-connecting-ip: 198.51.100.0"]
  - name: PROXY protocol of every peer
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], proxyProtocol: {}}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["no proof", "any peer reports"]
  - name: addresses in rules
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: TrustedProxies}}}}
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authorization: {allow: [{addresses: [198.51.100.0/24]}]}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0"]
  - name: excepted clients
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: TrustedProxies}}}}
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, trustedAddresses: [198.51.100.0/24]}}
    run: *prove
    input: {every: {backend: shop/admin}, exceptClients: [198.51.100.0/24], expect: {protection: login}}
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0"]
  - name: login beside a list
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: TrustedProxies}}}}
      - {kind: AccessPolicy, name: staff, spec: {targetRefs: *onAdmin, authentication: *token, addresses: *office}}
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: drop-in that trusts every peer
    objects:
      - {kind: HTTPRoute, name: admin}
      - *unguarded
      - {kind: HTTPRoute, name: shop}
      - {kind: Gateway, name: web}
      - {kind: Ingress, name: old, annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 198.51.100.0/24}, spec: *ingress}
      - {kind: ConfigMap, name: ingress-nginx-controller, data: {use-forwarded-headers: "true"}}
    run: test -f old.yaml --ingress-drop-in -
    input: *restricted
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0"]
  - name: drop-in with named proxies
    objects:
      - {kind: HTTPRoute, name: admin}
      - *unguarded
      - {kind: HTTPRoute, name: shop}
      - {kind: Gateway, name: web}
      - {kind: Ingress, name: old, annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 198.51.100.0/24}, spec: *ingress}
      - {kind: ConfigMap, name: ingress-nginx-controller, data: {use-forwarded-headers: "true", proxy-real-ip-cidr: 10.0.0.0/8}}
    run: test -f old.yaml --ingress-drop-in -
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: behind nodes
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {service: {externalTrafficPolicy: Cluster}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["no proof: Gateway `shop/web` sees the addresses of nodes"]
  - name: login behind nodes
    objects:
      - *classed
      - {kind: PosternParameters, name: own, spec: {service: {externalTrafficPolicy: Cluster}}}
      - *login
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: mirror before a service
    objects:
      - *unguarded
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{filters: [{type: RequestMirror, requestMirror: {backendRef: *toAdmin}}, *ask], backendRefs: [*toShop]}]}}
    run: *prove
    input: {every: {host: admin.test}, expect: {protection: external}}
    code: 0
    prints: ["proven"]
  - name: mirror before the service of one backend
    objects:
      - *unguarded
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test], rules: [{filters: [{type: RequestMirror, requestMirror: {backendRef: *toAdmin}}], backendRefs: [{<<: *toShop, filters: [*ask]}, *toShop]}]}}
    run: *prove
    input: {every: {backend: shop/admin}, expect: {protection: external}}
    code: 1
    prints: ["mirrors it"]
  - name: selectors without workloads
    objects:
      - {kind: Service, name: shop, spec: {selector: {app.kubernetes.io/name: shop}, ports: [{port: 80}]}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["can have the endpoints of shop/admin"]
  - name: selectors with separate workloads
    objects:
      - {kind: Service, name: shop, spec: {selector: {app.kubernetes.io/name: shop}, ports: [{port: 80}]}}
      - *adminPods
      - {kind: Deployment, name: shop, spec: {template: {metadata: {labels: {app.kubernetes.io/name: shop}}, spec: *containers}}}
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: workload with both labels
    objects:
      - {kind: Service, name: shop, spec: {selector: {app.kubernetes.io/name: shop}, ports: [{port: 80}]}}
      - {kind: Deployment, name: admin, spec: {template: {metadata: {labels: {app: admin, app.kubernetes.io/name: shop}}, spec: *containers}}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["sends it to shop/shop:80"]
  - name: workload that has left its Service
    objects:
      - {kind: Deployment, name: admin, spec: {template: {metadata: {labels: {app: shop}}, spec: *containers}}}
      - *shopPods
    run: *prove
    input: *restricted
    code: 1
    prints: ["sends it to shop/shop:80"]
  - name: another port of the same workload
    objects:
      - *adminPods
      - {kind: Service, name: shop, spec: {selector: {app: admin}, ports: [{port: 80, targetPort: 8080}]}}
    run: *prove
    input: *restricted
    code: 0
    prints: ["proven"]
  - name: named port of the same workload
    objects:
      - *adminPods
      - {kind: Service, name: shop, spec: {selector: {app: admin}, ports: [{port: 80, targetPort: http}]}}
    run: *prove
    input: *restricted
    code: 1
    prints: ["sends it to shop/shop:80"]
  - name: exemption from a limit with named proxies
    objects:
      - *classed
      - *unguarded
      - {kind: PosternParameters, name: own, spec: {dataPlane: {trustedProxies: [10.0.0.0/8]}}}
      - {kind: RateLimitPolicy, name: slow, spec: {targetRefs: *onAdmin, limits: [{name: all, requests: 5, per: 1s, exemptAddresses: [198.51.100.0/24]}]}}
    run: *prove
    input: {every: {backend: shop/admin}, exceptClients: [198.51.100.0/24], expect: {rateLimit: true}}
    code: 0
    prints: ["1 of 1 tests passed"]
  - name: exemption from a limit with any peer
    objects:
      - *classed
      - *unguarded
      - {kind: PosternParameters, name: own, spec: {dataPlane: {clientAddress: {from: Hops, hops: 1}}}}
      - {kind: RateLimitPolicy, name: slow, spec: {targetRefs: *onAdmin, limits: [{name: all, requests: 5, per: 1s, exemptAddresses: [198.51.100.0/24]}]}}
    run: *prove
    input: {every: {backend: shop/admin}, exceptClients: [198.51.100.0/24], expect: {rateLimit: true}}
    code: 1
    prints: ["x-forwarded-for: 198.51.100.0"]
