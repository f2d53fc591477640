# The fields of Kustomize 5's type `Kustomization`. Each needs a case.
fields: [apiVersion, bases, buildMetadata, commonAnnotations, commonLabels, components, configMapGenerator, configurations, crds,
  generatorOptions, generators, helmChartInflationGenerator, helmCharts, helmGlobals, imageTags, images, kind, labels, metadata,
  namePrefix, nameSuffix, namespace, openapi, patches, patchesJson6902, patchesStrategicMerge, replacements, replicas, resources,
  secretGenerator, sortOptions, transformers, validators, vars]

files:
  kustomization.yaml: "{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization, resources: [shared.yaml, prod]}"
  shared.yaml: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: edge, namespace: shop}
    spec: {gatewayClassName: postern, listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]}
  base/kustomization.yaml: "{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization, resources: [all.yaml]}"
  base/all.yaml: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: site, namespace: shop, labels: {access: staff}}
    spec: {parentRefs: [{name: edge}], hostnames: [app.test], rules: [{backendRefs: [{name: app, port: 80}]}]}
    ---
    apiVersion: postern.dev/v1alpha1
    kind: AccessPolicy
    metadata: {name: login, namespace: shop}
    spec:
      targetSelectors: [{kind: HTTPRoute, matchLabels: {access: staff}}]
      authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}], from: [{header: x-key}]}}]}
      trustedAddresses: [10.0.0.1]
    ---
    {apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: shop}, stringData: {ada: a-key-for-tests-with-32-bytes-or-more}}
    ---
    {apiVersion: v1, kind: Service, metadata: {name: app, namespace: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
    ---
    {apiVersion: v1, kind: Service, metadata: {name: db, namespace: shop}, spec: {selector: {app: db}, ports: [{port: 5432}]}}
    ---
    {apiVersion: v1, kind: ConfigMap, metadata: {name: modes, namespace: shop}, data: {mode: Audit}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: pods, namespace: shop}
    spec: {template: {spec: {containers: [{name: app, image: app, args: [$(NAME)]}]}}}

# Settings of prod/kustomization.yaml, and further `files` beside it. All verdicts on these have to be decided.
harmless:
  - {apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization, metadata: {name: prod}}
  - {resources: [], bases: [../base]}
  - {namespace: shop}
  - {buildMetadata: [originAnnotations, managedByLabel], sortOptions: {order: fifo}}
  - {images: [{name: app, newTag: "2"}], imageTags: [{name: db, newTag: "2"}], replicas: [{name: pods, count: 3}]}
  - {commonAnnotations: {owner: shop}, labels: [{pairs: {team: shop}}]}
  - {configMapGenerator: [{name: own, literals: [a=b]}], secretGenerator: [{name: own, literals: [a=b]}]}
  - {generatorOptions: {labels: {access: all}}, helmGlobals: {chartHome: charts}}
  - {patches: [{target: {kind: Deployment|StatefulSet}, patch: &scale "- {op: add, path: /spec/replicas, value: 2}"}]}
  - {patches: [{target: {name: pods}, patch: *scale}]}
  - {patches: [{target: {kind: Service, name: db}, patch: &port "- {op: add, path: /spec/ports/0/targetPort, value: 9}"}]}
  - {patches: [{target: {kind: HTTPRoute}, patch: "{kind: HTTPRoute, metadata: {name: any, annotations: {owner: shop}}}"}]}
  - patchesStrategicMerge: [scale.yaml]
    files: {scale.yaml: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: pods, namespace: shop}, spec: {replicas: 2}}"}
  - replacements:
      - source: &mode {kind: ConfigMap, name: modes, fieldPath: data.mode}
        targets: [{select: {kind: Deployment}, fieldPaths: [spec.template.spec.containers.0.image]}]
  - {vars: [{name: NAME, objref: {apiVersion: v1, kind: Service, name: db}}]}
  - {transformers: [&tag "apiVersion: builtin\nkind: ImageTagTransformer\nmetadata: {name: tag}\nimageTag: {name: none, newTag: b}"]}
  - {validators: [*tag]}
  - {configurations: [own.yaml], files: {own.yaml: "images: [{kind: Database, path: spec/image}]"}}
  - {crds: [own.json], files: {own.json: "{}"}}
  - {openapi: {path: own.json}, files: {own.json: '{"definitions": {}}'}}

# Each of these changes a verdict on the build.
harmful:
  - {namePrefix: prod-}
  - {nameSuffix: -prod}
  - {nameprefix: prod-}
  - {namespace: other}
  - {commonLabels: {team: shop}}
  - {commonLabels: {app: db}}
  - {labels: [{pairs: {access: all}}]}
  - {labels: [{pairs: {mode: Audit}, fields: [{kind: AccessPolicy, path: spec, create: true}]}]}
  - {commonAnnotations: {postern.dev/serve-at: localhost}}
  - {commonAnnotations: {config.kubernetes.io/local-config: "true"}}
  - {patches: [{target: {name: login}, patch: &audit "- {op: add, path: /spec/mode, value: Audit}"}]}
  - {patches: [{target: {kind: .*Policy}, path: audit.txt}], files: {audit.txt: *audit}}
  - {patches: [{target: {labelSelector: access}, patch: "- {op: remove, path: /metadata/labels}"}]}
  - {patches: [{target: {kind: Service}, patch: *port}]}
  - {patchesJson6902: [{target: {kind: AccessPolicy, name: login}, path: audit.yaml}], files: {audit.yaml: *audit}}
  - patchesStrategicMerge:
      - "apiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {name: login, namespace: shop}\n$patch: delete"
  - {replacements: [{source: *mode, targets: [{select: {name: login}, fieldPaths: [spec.mode], options: {create: true}}]}]}
  - {components: [part], files: {part/kustomization.yaml: "kind: Component\nnamespace: other"}}
  - {components: [part], files: {part/kustomization.yaml: "kind: Component\nlabels: [{pairs: {access: all}}]"}}
  - transformers:
      - "apiVersion: builtin\nkind: PrefixTransformer\nmetadata: {name: own}\nprefix: a\nfieldSpecs: [{path: metadata/name}]"
  - {secretGenerator: [{name: keys, namespace: shop, behavior: replace}]}
  - {generators: ["apiVersion: builtin\nkind: SecretGenerator\nmetadata: {name: keys, namespace: shop}\nbehavior: replace"]}
  - configurations: [own.yaml]
    namespace: shop
    files: {own.yaml: "namespace: [{kind: HTTPRoute, path: metadata/labels/access}]"}
  - resources: [../base, open.txt]
    files:
      open.txt: &open |
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: open, namespace: shop}
        spec:
          parentRefs: [{name: edge}]
          hostnames: [app.test]
          rules: [{matches: [{path: {type: Exact, value: /}}], backendRefs: [{name: app, port: 80}]}]
  - {resources: [../base, open.yaml], files: {open.yaml: *open}}
  - {resources: [../base, more], files: {more/Kustomization: "resources: [open.yaml]\nnamePrefix: a", more/open.yaml: *open}}
  - helmCharts: [{name: app, releaseName: app}]
    files: &chart
      charts/app/Chart.yaml: "{apiVersion: v2, name: app, version: 1.0.0}"
      charts/app/values.yaml: "{}"
      charts/app/templates/open.yaml: *open
  - {helmChartInflationGenerator: [{chartName: app, releaseName: app}], files: *chart}
