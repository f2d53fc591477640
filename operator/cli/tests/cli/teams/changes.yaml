own:
  - &diff diff old.yaml new.yaml --markdown

cases:
  - name: class of a Gateway
    edits: [{kind: Gateway, name: web, spec: {gatewayClassName: public, listeners: [*http]}}]
    run: *diff
    code: 3
    prints: ["Protection may be lost", "- class: postern", "+ class: public", "a GatewayClass that is not in the input"]
  - name: class of a Gateway, with both classes
    objects:
      - {kind: GatewayClass, name: postern, spec: {controllerName: postern.dev/gateway-controller}}
      - {kind: GatewayClass, name: public, spec: {controllerName: postern.dev/gateway-controller}}
    edits: [{kind: Gateway, name: web, spec: {gatewayClassName: public, listeners: [*http]}}]
    run: *diff
    code: 1
    prints: ["Protection may be lost", "- class: postern", "+ class: public"]
  - name: manifest of the same class
    edits: [{kind: GatewayClass, name: postern, spec: {controllerName: postern.dev/gateway-controller}}]
    run: *diff
    code: 0
  - name: move from a class that the files have
    objects: [{kind: GatewayClass, name: postern, spec: {controllerName: postern.dev/gateway-controller}}]
    edits: [{kind: Gateway, name: web, spec: {gatewayClassName: public, listeners: [*http]}}]
    run: *diff
    code: 3
    prints: ["a GatewayClass that is not in the input"]
  - name: class of an Ingress
    objects: [{kind: Ingress, name: old, spec: {<<: *ingress, ingressClassName: internal}}]
    edits: [{kind: Ingress, name: old, spec: {<<: *ingress, ingressClassName: public}}]
    run: diff old.yaml new.yaml --markdown --ingress
    code: 1
    prints: ["Protection may be lost", "Ingress shop/old", "+ class: public"]
  - name: same class
    objects: [{kind: Ingress, name: old, spec: {<<: *ingress, ingressClassName: internal}}]
    run: diff old.yaml new.yaml --ingress
    code: 0
  - name: open route to a guarded backend
    edits:
      - {kind: HTTPRoute, name: debug, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{matches: [{path: {value: /debug}}], backendRefs: [*toAdmin]}]}}
    run: *diff
    code: 1
    prints: ["Protection may be lost", "a weaker way to shop/admin:80 than any before: restricted -> open"]
  - name: open route to a second Service of its pods
    edits:
      - {kind: HTTPRoute, name: debug, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{matches: [{path: {value: /debug}}], backendRefs: [{name: twin, port: 80}]}]}}
      - {kind: Service, name: twin, spec: {selector: {app: admin}, ports: [{port: 80}]}}
    run: *diff
    code: 1
    prints: ["Protection may be lost", "a weaker way to shop/twin:80"]
  - name: mirror to a guarded backend
    edits:
      - {kind: HTTPRoute, name: shop, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{filters: [{type: RequestMirror, requestMirror: {backendRef: *toAdmin}}], backendRefs: [*toShop]}]}}
    run: *diff
    code: 1
    prints: ["Protection may be lost", "a weaker way to shop/admin:80"]
  - name: open route to a new backend
    edits:
      - {kind: HTTPRoute, name: debug, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{matches: [{path: {value: /debug}}], backendRefs: [{name: search, port: 80}]}]}}
      - {kind: Service, name: search, spec: {selector: {app: search}, ports: [{port: 80}]}}
    run: *diff
    code: 1
    omits: ["Protection may be lost"]
  - name: guarded route to a guarded backend
    edits:
      - {kind: HTTPRoute, name: admin, spec: {parentRefs: *web, hostnames: [admin.test, shop.test], rules: [{matches: [{path: {value: /admin}}], backendRefs: [*toAdmin]}]}}
    run: *diff
    code: 1
    omits: ["a weaker way"]
  - name: backend that was open before
    objects:
      - {kind: HTTPRoute, name: status, spec: {parentRefs: *web, hostnames: [status.test], rules: [{backendRefs: [*toAdmin]}]}}
    edits:
      - {kind: HTTPRoute, name: debug, spec: {parentRefs: *web, hostnames: [shop.test], rules: [{matches: [{path: {value: /debug}}], backendRefs: [*toAdmin]}]}}
    run: *diff
    code: 1
    omits: ["Protection may be lost"]
  - name: guarded pods get the public label
    objects: [*adminPods, *shopPods]
    edits:
      - {kind: Deployment, name: admin, spec: {template: {metadata: {labels: {app: shop}}, spec: *containers}}}
    run: *diff
    code: 1
    prints: ["Protection may be lost", "+ port 80 of Deployment shop/admin", "no pods in the files fit"]
  - name: label that fits no Service
    objects: [*adminPods, *shopPods]
    edits:
      - {kind: Deployment, name: shop, spec: {template: {metadata: {labels: {app: shpo}}, spec: *containers}}}
    run: *diff
    code: 1
    prints: ["backend shop/shop:80: no pods in the files fit"]
    omits: ["Protection may be lost"]
  - name: renamed port
    objects:
      - *shopPods
      - {kind: Service, name: shop, spec: {selector: {app: shop}, ports: [{port: 80, targetPort: http}]}}
    edits:
      - {kind: Deployment, name: shop, spec: {template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: main, ports: [{name: web, containerPort: 80}]}]}}}}
    run: *diff
    code: 1
    prints: ["no pods in the files fit"]
  - name: canary
    objects: [*adminPods, *shopPods]
    edits:
      - {kind: Deployment, name: canary, spec: {template: {metadata: {labels: {app: shop}}, spec: *containers}}}
    run: *diff
    code: 1
    prints: ["+ port 80 of Deployment shop/canary"]
    omits: ["Protection may be lost"]
  - name: workloads that come into the files
    edits: [*adminPods, *shopPods]
    run: *diff
    code: 0
  - name: other label and image
    objects: [*adminPods, *shopPods]
    edits:
      - {kind: Deployment, name: shop, spec: {template: {metadata: {labels: {app: shop, version: two}}, spec: {containers: [{name: main, image: next}]}}}}
    run: *diff
    code: 0
  - name: route of the namespace on a shared Gateway
    objects: [*platform, *moved]
    edits:
      - {kind: HTTPRoute, name: export, spec: {parentRefs: *shared, hostnames: [admin.test], rules: [{matches: [{path: {value: /export}}], backendRefs: [*toAdmin]}]}}
    run: diff old.yaml new.yaml -n shop
    code: 1
    prints: ["Gateway edge/shared", "restricted -> open"]
  - name: route of another namespace
    objects: [*platform, *moved]
    edits: [*blog]
    run: diff old.yaml new.yaml -n shop
    code: 0
  - name: route of another namespace that takes requests
    objects: [*platform, *moved]
    edits:
      - {kind: HTTPRoute, name: blog, namespace: blog, spec: {parentRefs: *shared, hostnames: [admin.test], rules: [{matches: [{path: {value: /blog}}]}]}}
    run: diff old.yaml new.yaml -n shop
    code: 1
    prints: ["blog/blog rule 0"]
