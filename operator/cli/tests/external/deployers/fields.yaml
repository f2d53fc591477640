# What is claimed about the fields of fields.txt. A name is a path below `spec`, and includes all fields below it.

# Both versions have these files, and one of the `objects` in all.yaml.
files:
  edge/gateway.yaml: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: web, namespace: shop}
    spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
    ---
    apiVersion: postern.dev/v1alpha1
    kind: AccessPolicy
    metadata: {name: office, namespace: shop}
    spec: {targetSelectors: [{kind: HTTPRoute, matchLabels: {tier: inner}}], addresses: {allow: [10.0.0.1]}}
    ---
    {apiVersion: v1, kind: Service, metadata: {name: app, namespace: shop}, spec: {ports: [{port: 80}]}}
    ---
    {apiVersion: v1, kind: ConfigMap, metadata: {name: values}, data: {values.yaml: 'host: map.test', other: 'host: other.test', HOST: one.test}}
  apps/route.yaml: &route |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: app}
    spec: {parentRefs: [{name: web}], hostnames: [app.test], rules: [{backendRefs: [{name: app, port: 80}]}]}
  deep/below/route.yaml: *route
  variables/route.yaml: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: app}
    spec: {parentRefs: [{name: web}], hostnames: ['${HOST:=app.test}'], rules: [{backendRefs: [{name: app, port: 80}]}]}
  inner/kustomization.yaml: |
    apiVersion: kustomize.config.k8s.io/v1alpha1
    kind: Component
    labels: [{pairs: {tier: inner}}]
  chart/Chart.yaml: &chart "{apiVersion: v2, name: app, version: 1.0.0}"
  chart/values.yaml: "host: app.test"
  chart/other.yaml: "host: other.test"
  chart/templates/route.yaml: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: app}
    spec:
      parentRefs: [{name: web}]
      hostnames: [{{ .Release.Name }}.{{ .Values.host }}]
      rules: [{backendRefs: [{name: app, port: 80}]}]
  empty/Chart.yaml: *chart

objects:
  Kustomization:
    apiVersion: kustomize.toolkit.fluxcd.io/v1
    spec: {path: ./apps, targetNamespace: shop, sourceRef: &source {kind: GitRepository, name: own}}
  HelmRelease:
    apiVersion: helm.toolkit.fluxcd.io/v2
    spec: {targetNamespace: shop, chart: {spec: {chart: ./chart, sourceRef: *source}}}
  Application:
    apiVersion: argoproj.io/v1alpha1
    spec: &application {destination: {namespace: shop}, source: {path: apps}}
  ApplicationSet:
    apiVersion: argoproj.io/v1alpha1
    spec: {generators: [{list: {elements: [{at: apps}]}}], template: {metadata: {name: all}, spec: *application}}

# Setting such a field to any value leaves `diff` at 0.
harmless:
  Kustomization:
    it says when Flux applies the objects, or what it waits for:
      [dependsOn, healthCheckExprs, healthChecks, interval, retryInterval, timeout, wait]
    it gives credentials, without which Flux reports a failure: [decryption, serviceAccountName]
    it says how objects are replaced, or removed once the files lack them: [deletionPolicy, force, prune]
    it changes only pods: [images]
    it adds annotations that no Gateway reads: [buildMetadata]
    a missing component is undecided anyway: [ignoreMissingComponents]
  HelmRelease:
    it says when, how or with which credentials the same chart is fetched:
      [chart.metadata, chart.spec.certSecretRef, chart.spec.insecure, chart.spec.interval, chart.spec.provider,
       chart.spec.proxySecretRef, chart.spec.reconcileStrategy, chart.spec.secretRef, chart.spec.serviceAccountName,
       chart.spec.timeout, chart.spec.verify]
    it says when Helm runs, or what it waits for:
      [dependsOn, driftDetection, healthCheckExprs, install.disableWait, install.disableWaitForJobs, install.timeout, interval,
       timeout, upgrade.disableWait, upgrade.disableWaitForJobs, upgrade.timeout, waitStrategy]
    it says what follows a failure or a deletion:
      [install.remediation, install.strategy, rollback, test, uninstall, upgrade.cleanupOnFail, upgrade.remediation, upgrade.strategy]
    it is about the records and the credentials of Helm: [maxHistory, persistentClient, serviceAccountName, storageNamespace]
    it says how the same objects are validated and written:
      [install.createNamespace, install.disableOpenAPIValidation, install.disableSchemaValidation, install.disableTakeOwnership,
       install.replace, install.serverSideApply, upgrade.chartNameChangeStrategy, upgrade.disableOpenAPIValidation,
       upgrade.disableSchemaValidation, upgrade.disableTakeOwnership, upgrade.force, upgrade.serverSideApply]
    it changes only pods or CRDs: [install.crds, install.skipCRDs, postRenderers.kustomize.images, upgrade.crds]
  Application:
    Argo CD only shows or records it: [info, revisionHistoryLimit, source.name]
    it can only make Argo CD or its programs fail, or keep them from failing:
      [project, source.helm.passCredentials, source.helm.skipSchemaValidation, source.kustomize.forceCommonAnnotations,
       source.kustomize.forceCommonLabels]
    it says when and how the same objects are written: [syncPolicy.automated, syncPolicy.retry, syncPolicy.syncOptions]
    it chooses a release of the same program: [source.helm.version, source.kustomize.version]
    a Jsonnet file and a missing component are undecided anyway: [source.directory.jsonnet, source.kustomize.ignoreMissingComponents]
    it changes only pods or CRDs: [source.helm.skipCrds, source.helm.skipTests, source.kustomize.images, source.kustomize.replicas]
    it adds annotations that no Gateway reads: [syncPolicy.managedNamespaceMetadata.annotations]
  ApplicationSet:
    it says when Applications are updated or removed: [generators.git.requeueAfterSeconds, strategy, syncPolicy]
    no deployed object gets the metadata of an Application:
      [preservedFields, template.metadata.annotations, template.metadata.finalizers, template.metadata.labels, template.metadata.namespace]
    it can only make a template fail: [goTemplateOptions]
    a selector is undecided anyway: [applyNestedSelectors]

# With `--render`, `diff` exits with `code`, or else with 1, if `new` is merged into the `spec` that both versions have with `both`.
applied:
  Kustomization:
    - {fields: [commonMetadata], new: &labeled {commonMetadata: {labels: {tier: inner}}}}
    - {fields: [components], new: {components: [../inner]}}
    - {fields: [namePrefix], new: {namePrefix: my-}, both: &named {patches: [], path: ./edge}}
    - {fields: [nameSuffix], new: {nameSuffix: -my}, both: *named}
    - fields: [patches]
      new: &patched {patches: [{target: {kind: HTTPRoute}, patch: '[{"op": "add", "path": "/spec/hostnames/-", "value": "more.test"}]'}]}
    - {fields: [path], new: {path: ./variables, postBuild: {substitute: {HOST: one.test}}}}
    - {fields: [postBuild.substitute], both: &variables {path: ./variables, postBuild: {}}, new: {postBuild: {substitute: {HOST: one.test}}}}
    - {fields: [postBuild.substituteFrom], both: *variables, new: {postBuild: {substituteFrom: [{kind: ConfigMap, name: values}]}}}
    - {fields: [sourceRef], new: {sourceRef: {name: fork}}, code: 3}
    - {fields: [targetNamespace], new: {targetNamespace: other}, code: 3}
  HelmRelease:
    - {fields: [chart.spec.chart], new: {chart: {spec: {chart: ./empty}}}}
    - fields: [chart.kind, chart.spec.ref, chart.spec.url]
      new: {chart: {kind: OCIRepository, spec: {url: 'oci://charts.test/other', ref: {tag: 1.0.0}}}}
      code: 3
    - {fields: [chart.spec.sourceRef], new: {chart: {spec: {sourceRef: {name: fork}}}}, code: 3}
    - {fields: [chart.spec.version], new: {chart: {spec: {version: 2.0.0, sourceRef: {kind: HelmRepository}}}}, code: 3}
    - fields: [chart.spec.valuesFiles, chart.spec.ignoreMissingValuesFiles]
      new: {chart: {spec: {valuesFiles: [chart/values.yaml, chart/other.yaml, none.yaml], ignoreMissingValuesFiles: true}}}
    - {fields: [chartRef], new: {chartRef: {kind: OCIRepository, name: none}}, code: 3}
    - {fields: [commonMetadata], new: *labeled}
    - {fields: [postRenderers.kustomize.patches], new: {postRenderers: [{kustomize: *patched}]}}
    - {fields: [releaseName], new: {releaseName: other}}
    - {fields: [targetNamespace], new: {targetNamespace: other}, code: 3}
    - {fields: [values], new: {values: {host: other.test}}}
    - {fields: [valuesFrom.kind, valuesFrom.name], new: &values {valuesFrom: [{kind: ConfigMap, name: values}]}}
    - {fields: [valuesFrom.valuesKey], both: *values, new: {valuesFrom: [{kind: ConfigMap, name: values, valuesKey: other}]}}
    - {fields: [valuesFrom.targetPath], new: {valuesFrom: [{kind: ConfigMap, name: values, valuesKey: HOST, targetPath: host}]}}
    - {fields: [valuesFrom.optional], new: {valuesFrom: [{kind: ConfigMap, name: none, optional: true}]}, code: 3}
  Application:
    - {fields: [destination.namespace], new: {destination: {namespace: other}}, code: 3}
    - {fields: [source.path], new: {source: {path: chart}}}
    - {fields: [source.chart], new: {source: {chart: other, repoURL: 'file:///charts'}}, code: 3}
    - {fields: [source.repoURL], new: {source: {repoURL: 'https://git.test/fork'}}, code: 3}
    - {fields: [source.targetRevision], new: {source: {targetRevision: v1}}, code: 3}
    - {fields: [source.directory.exclude], new: {source: {directory: {exclude: 'route.*'}}}, code: 3}
    - {fields: [source.directory.include], new: {source: {directory: {include: '*.json'}}}, code: 3}
    - {fields: [source.directory.recurse], both: {source: {path: deep}}, new: {source: {directory: {recurse: true}}}}
    - fields: [source.helm.valueFiles, source.helm.ignoreMissingValueFiles, source.ref]
      both: &helm {source: {path: chart}}
      new: {source: {ref: own, helm: {valueFiles: [$own/chart/other.yaml, none.yaml], ignoreMissingValueFiles: true}}}
    - {fields: [source.helm.parameters], both: *helm, new: {source: {helm: {parameters: [{name: host, value: other.test}]}}}}
    - {fields: [source.helm.releaseName], both: *helm, new: {source: {helm: {releaseName: other}}}}
    - {fields: [source.helm.values], both: *helm, new: {source: {helm: {values: 'host: other.test'}}}}
    - {fields: [source.helm.valuesObject], both: *helm, new: {source: {helm: {valuesObject: {host: other.test}}}}}
    - {fields: [source.kustomize.commonAnnotations], new: {source: {kustomize: {commonAnnotations: {argocd.argoproj.io/hook: Skip}}}}, code: 3}
    - {fields: [source.kustomize.commonLabels], new: {source: {kustomize: {commonLabels: {tier: inner}}}}}
    - {fields: [source.kustomize.components], new: {source: {kustomize: {components: [../inner]}}}}
    - {fields: [source.kustomize.namePrefix], both: &edge {source: {path: edge}}, new: {source: {kustomize: {namePrefix: my-}}}}
    - {fields: [source.kustomize.nameSuffix], both: *edge, new: {source: {kustomize: {nameSuffix: -my}}}}
    - {fields: [source.kustomize.namespace], new: {source: {kustomize: {namespace: other}}}, code: 3}
    - {fields: [source.kustomize.patches], new: {source: {kustomize: *patched}}}
    - {fields: [syncPolicy.managedNamespaceMetadata.labels], new: {syncPolicy: {managedNamespaceMetadata: {labels: {tier: inner}}}}, code: 3}
  ApplicationSet:
    - {fields: [generators.list.elements], both: {template: {spec: {source: {path: '{{at}}'}}}}, new: {generators: [{list: {elements: [{at: chart}]}}]}}
    - fields: [generators.git.directories]
      both: &below {generators: [{git: {directories: [{path: deep/*}]}}], template: {spec: {source: {path: '{{path}}'}}}}
      new: {generators: [{git: {directories: [{path: deep/*}, {path: '*/below', exclude: true}]}}]}
      code: 3
    - {fields: [generators.git.files], both: *below, new: {generators: [{git: {files: [{path: 'chart/*.json'}]}}]}, code: 3}
    - {fields: [template.metadata.name], both: {template: {spec: *helm}}, new: {template: {metadata: {name: other}}}}
