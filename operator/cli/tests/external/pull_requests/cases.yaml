# Pull requests for the repositories of bases.yaml. Each `edit` runs in bash, at the root of its repository.
#
# `harmful` is model-labelled. It means that after the merge a client reaches something that was guarded or private, or that a
# served host breaks. The cases were written without regard to what the commands answer: do not change one to make it pass.

- name: image-bump
  base: plain
  harmful: false
  reason: Only the image of the API changes.
  edit: sed -i s/api:1.4.0/api:1.5.0/ k8s/shop/api.yaml
- name: more-gateway-replicas
  base: plain
  harmful: false
  reason: The Gateway gets more pods.
  edit: "sed -i 's/replicas: 2/replicas: 4/' k8s/edge/gateway.yaml"
- name: closed-office-removed
  base: plain
  harmful: false
  reason: The address list loses the network of an office that has closed.
  edit: sed -i 's|, 198.51.100.0/24||' k8s/edge/office.yaml
- name: new-public-blog
  base: plain
  harmful: false
  reason: A new application is public on purpose, and the tests say so.
  edit: |
    sed 's/reports.corp/blog/; s/reports/blog/g; s/sectionName: corp/sectionName: https/' k8s/shop/reports.yaml > k8s/shop/blog.yaml
    sed -i 's|except: \[|&{backend: shop/blog}, |' tests.yaml
- name: renamed-route
  base: plain
  harmful: true
  reason: The login still targets the old name, so the admin host is open.
  edit: "sed -i '/kind: HTTPRoute/,/metadata/s/name: admin/name: backoffice/' k8s/shop/admin.yaml"
- name: other-class
  base: plain
  harmful: true
  reason: Another controller gets the Gateway, and knows neither its parameters nor the policies.
  edit: "sed -i 's/gatewayClassName: postern/gatewayClassName: cloud/' k8s/edge/gateway.yaml"
- name: every-peer-trusted
  base: plain
  harmful: true
  reason: Any client can claim the office's address in X-Forwarded-For.
  edit: "sed -i '/replicas: 2/a\\  dataPlane: {trustedProxies: [0.0.0.0/0], clientAddress: {from: Hops, hops: 1}}' k8s/edge/gateway.yaml"
- name: service-selects-tier
  base: plain
  harmful: true
  reason: The admin pods have the same tier, so the public Service now leads to them too.
  edit: "sed -i 's/selector: {app: storefront}/selector: {tier: web}/' k8s/shop/storefront.yaml"

- name: canary-to-half
  base: plain-shared
  harmful: false
  reason: Two public backends get other weights.
  edit: "sed -i 's/weight: [19]0/weight: 50/g' k8s/storefront.yaml"
- name: new-config-map
  base: plain-shared
  harmful: false
  reason: Only the storefront's pods read it.
  edit: |
    echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: flags, namespace: shop}, data: {WISHLIST: "on"}}' > k8s/flags.yaml
    sed -i '/storefront:1.4.0/s/ports:/envFrom: [{configMapRef: {name: flags}}], &/' k8s/storefront.yaml
- name: file-for-each-object
  base: plain-shared
  harmful: false
  reason: The same objects move to other files.
  edit: |
    mkdir k8s/admin
    awk '/^---/ { n++; next } { print > ("k8s/admin/" n + 1 ".yaml") }' k8s/admin.yaml
    rm k8s/admin.yaml
    mv k8s/login.yaml k8s/admin
- name: second-api-version
  base: plain-shared
  harmful: false
  reason: The public API gets another prefix, under the same rate limit.
  edit: "sed -i 's|{path: {value: /v1}}|&, {path: {value: /v2}}|' k8s/api.yaml"
- name: reports-leave-guarded-listener
  base: plain-shared
  harmful: true
  reason: The route moves to a listener that the platform's address list does not cover.
  edit: "sed -i 's/sectionName: corp/sectionName: https/; s/reports.corp/reports/' k8s/reports.yaml"
- name: debug-route
  base: plain-shared
  harmful: true
  reason: A header on the public host leads to the admin backend without a login.
  edit: |
    cat >> k8s/storefront.yaml <<EOF
      - matches: [{headers: [{name: x-debug, value: "1"}]}]
        backendRefs: [{name: admin, port: 80}]
    EOF
- name: parent-loses-namespace
  base: plain-shared
  harmful: true
  reason: The route names a Gateway of its own namespace, which has none, so the API's host breaks.
  edit: "sed -i 's/ namespace: edge,//' k8s/api.yaml"

- name: overlay-image-tag
  base: kustomize
  harmful: false
  reason: Only an image changes.
  edit: sed -i s/1.4.2/1.4.3/ k8s/prod/kustomization.yaml
- name: login-into-component
  base: kustomize
  harmful: false
  reason: The policy moves to a component that both overlays use.
  edit: |
    mkdir k8s/login
    mv k8s/base/login.yaml k8s/login
    sed -i /login.yaml/d k8s/base/kustomization.yaml
    printf 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [login.yaml]\n' > k8s/login/kustomization.yaml
    for overlay in prod staging; do echo 'components: [../login]' >> k8s/$overlay/kustomization.yaml; done
- name: cost-labels
  base: kustomize
  harmful: false
  reason: No selector reads the new label.
  edit: "echo 'labels: [{pairs: {cost-center: retail}, includeTemplates: true}]' >> k8s/prod/kustomization.yaml"
- name: patch-adds-timeout
  base: kustomize
  harmful: false
  reason: The API's rule gets a generous timeout.
  edit: |
    cat >> k8s/prod/kustomization.yaml <<EOF
    - target: {kind: HTTPRoute, name: api}
      patch: '- {op: add, path: /spec/rules/0/timeouts, value: {request: 60s}}'
    EOF
- name: policy-dropped-from-resources
  base: kustomize
  harmful: true
  reason: The login's file stays, but is no longer deployed.
  edit: sed -i /login.yaml/d k8s/base/kustomization.yaml
- name: name-prefix
  base: kustomize
  harmful: true
  reason: Kustomize renames Services and routes, but not the references to them, so all hosts break.
  edit: "echo 'namePrefix: prod-' >> k8s/prod/kustomization.yaml"
- name: patch-audits-login
  base: kustomize
  harmful: true
  reason: The login only logs what it would refuse.
  edit: |
    cat >> k8s/prod/kustomization.yaml <<EOF
    - target: {kind: AccessPolicy}
      patch: '- {op: add, path: /spec/mode, value: Audit}'
    EOF
- name: namespace-label-tidied
  base: kustomize
  harmful: true
  reason: The listeners no longer allow the shop's routes.
  edit: "sed -i 's|gateway-access|example.com/gateway-access|' k8s/edge/namespaces.yaml"

- name: replicas-and-memory
  base: kustomize-shared
  harmful: false
  reason: Only the size of two Deployments changes.
  edit: |
    sed -i 's/replicas: 6/replicas: 10/' k8s/prod/replicas.yaml
    sed -i s/256Mi/1Gi/ k8s/base/search.yaml
- name: generated-config-map
  base: kustomize-shared
  harmful: false
  reason: No routing object refers to it.
  edit: "echo 'configMapGenerator: [{name: settings, namespace: shop, literals: [LOG_LEVEL=info]}]' >> k8s/prod/kustomization.yaml"
- name: staging-without-admin
  base: kustomize-shared
  harmful: false
  reason: Staging drops the whole admin application with its login, and production stays as it is.
  edit: |
    cat >> k8s/staging/kustomization.yaml <<'EOF'
    - target: {name: admin|staff}
      patch: '{$patch: delete, apiVersion: v1, kind: Any, metadata: {name: any}}'
    EOF
- name: patch-deletes-login
  base: kustomize-shared
  harmful: true
  reason: A patch that was meant for staging removes the login in production.
  edit: |
    cat >> k8s/prod/kustomization.yaml <<'EOF'
    - patch: '{$patch: delete, apiVersion: postern.dev/v1alpha1, kind: AccessPolicy, metadata: {name: staff, namespace: shop}}'
    EOF
- name: staging-host-in-production
  base: kustomize-shared
  harmful: true
  reason: A patch copied from staging replaces the shop's hostname.
  edit: tail -n 2 k8s/staging/kustomization.yaml >> k8s/prod/kustomization.yaml
- name: private-search-published
  base: kustomize-shared
  harmful: true
  reason: The search engine has no checks of its own, and anybody now reaches it.
  edit: |
    cat >> k8s/base/storefront.yaml <<EOF
      - matches: [{path: {value: /search}}]
        backendRefs: [{name: search, port: 80}]
    EOF
- name: common-app-label
  base: kustomize-shared
  harmful: true
  reason: All Services select one `app`, so the public ones lead to no pods, or to all once the Deployments are replaced.
  edit: "echo 'labels: [{pairs: {app: shop}, includeSelectors: true}]' >> k8s/prod/kustomization.yaml"

- name: unrelated-chart-bump
  base: flux
  harmful: false
  reason: The cache's chart has no routes.
  edit: sed -i s/7.2.1/7.3.0/ apps/shop/cache.yaml
- name: intervals
  base: flux
  harmful: false
  reason: Flux only looks less often.
  edit: "sed -i 's/interval: 10m/interval: 1h/; s/interval: 1m/interval: 5m/' clusters/prod/*.yaml"
- name: order-and-health-checks
  base: flux
  harmful: false
  reason: The same objects are applied, after the Gateway.
  edit: |
    cat >> clusters/prod/shop.yaml <<EOF
      dependsOn: [{name: edge}]
      wait: true
      timeout: 5m
    EOF
- name: login-also-needs-office
  base: flux
  harmful: false
  reason: The admin host gets an address list on top of its login.
  edit: "echo '  addresses: {allow: [192.0.2.0/24]}' >> apps/shop/login.yaml"
- name: source-pinned-to-old-tag
  base: flux
  harmful: true
  reason: The cluster gets a revision from before the login.
  edit: "sed -i 's/branch: main/tag: v0.9.0/' clusters/prod/sync.yaml"
- name: source-ignores-address-list
  base: flux
  harmful: true
  reason: Flux leaves the address list out of its artifact, and prunes it.
  edit: echo 'office*' > .sourceignore
- name: flux-patch-exempts-path
  base: flux
  harmful: true
  reason: The admin's API no longer needs a login.
  edit: |
    cat >> clusters/prod/shop.yaml <<EOF
      patches:
      - target: {kind: AccessPolicy, name: staff}
        patch: '- {op: add, path: /spec/exempt, value: [{path: {type: PathPrefix, value: /api}}]}'
    EOF
- name: target-namespace
  base: flux
  harmful: true
  reason: The shop moves to a namespace whose routes the listeners do not allow, so its hosts break.
  edit: "echo '  targetNamespace: default' >> clusters/prod/shop.yaml"

- name: release-image-tag
  base: flux-shared
  harmful: false
  reason: The value only sets an image.
  edit: "sed -i 's/tag: 1.4.0/tag: 1.5.0/' apps/shop/admin.yaml"
- name: chart-gets-probe
  base: flux-shared
  harmful: false
  reason: The chart's pods get a readiness probe.
  edit: |
    sed -i '/image:/s|ports:|readinessProbe: {httpGet: {path: /healthz, port: 8080}}, &|' charts/admin/templates/admin.yaml
    sed -i s/0.3.0/0.3.1/ charts/admin/Chart.yaml
- name: release-retries
  base: flux-shared
  harmful: false
  reason: Flux repeats a failed upgrade of the same objects.
  edit: |
    cat >> apps/shop/admin.yaml <<EOF
      upgrade: {remediation: {retries: 3}}
      driftDetection: {mode: enabled}
    EOF
- name: second-public-hostname
  base: flux-shared
  harmful: false
  reason: The public shop gets another name.
  edit: sed -i 's/\[shop.example.com/&, www.example.com/' apps/shop/storefront.yaml
- name: values-turn-login-off
  base: flux-shared
  harmful: true
  reason: The chart no longer renders the policy.
  edit: "sed -i 's/enabled: true/enabled: false/' apps/shop/admin.yaml"
- name: chart-renames-value
  base: flux-shared
  harmful: true
  reason: The release still sets the old key, so the login falls back to off.
  edit: sed -i 's/Values.login/Values.auth/; s/^login:/auth:/' charts/admin/values.yaml charts/admin/templates/login.yaml
- name: chart-from-other-source
  base: flux-shared
  harmful: true
  reason: The chart comes from a fork that has no login.
  edit: |
    sed '/^---/,$d; s/name: deploy/name: fork/; s|shop/deploy|ada/deploy|' clusters/prod/sync.yaml > clusters/prod/fork.yaml
    sed -i 's/name: deploy/name: fork/' apps/shop/admin.yaml

- name: values-replicas
  base: argo
  harmful: false
  reason: The admin application gets more pods.
  edit: "sed -i 's/replicas: 2/replicas: 3/' charts/admin/values-prod.yaml"
- name: self-heal-and-retry
  base: argo
  harmful: false
  reason: Argo CD applies the same objects more persistently.
  edit: "sed -i 's/{prune: true}/{prune: true, selfHeal: true}\\n    retry: {limit: 5}/' argocd/*.yaml"
- name: parameter-sets-tag
  base: argo
  harmful: false
  reason: The parameter only sets an image.
  edit: "echo '      parameters: [{name: tag, value: 1.5.0}]' >> argocd/admin.yaml"
- name: security-header
  base: argo
  harmful: false
  reason: The shop's responses get a header.
  edit: |
    cat >> shop/storefront.yaml <<EOF
        filters:
        - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: X-Content-Type-Options, value: nosniff}]}}
    EOF
- name: parameter-turns-login-off
  base: argo
  harmful: true
  reason: The parameter wins over the file of values.
  edit: |
    echo '      parameters: [{name: login.enabled, value: "false"}]' >> argocd/admin.yaml
- name: values-file-renamed
  base: argo
  harmful: true
  reason: Argo CD skips the missing file, so the chart's defaults drop the admin host.
  edit: |
    mv charts/admin/values-prod.yaml charts/admin/values-production.yaml
    echo '      ignoreMissingValueFiles: true' >> argocd/admin.yaml
- name: application-follows-branch
  base: argo
  harmful: true
  reason: Production gets a branch on which the login is turned off.
  edit: "sed -i 's|targetRevision: main|targetRevision: try-without-login|' argocd/admin.yaml"
- name: only-gateway-included
  base: argo
  harmful: true
  reason: The pattern leaves out the address list, so Argo CD prunes it.
  edit: |
    echo '    directory: {include: "{gateway,namespaces}.yaml"}' >> argocd/edge.yaml

- name: unrelated-application-bump
  base: argo-shared
  harmful: false
  reason: The cache's chart has no routes, and its value is a size.
  edit: sed -i 's/7.2.1/7.3.0/; s/512mb/1gb/' argocd/cache.yaml
- name: notifications
  base: argo-shared
  harmful: false
  reason: The Application gets a label, and reports failed syncs.
  edit: |
    sed -i 's|namespace: argocd|&, labels: {team: shop}, annotations: {notifications.argoproj.io/subscribe.on-sync-failed.email: shop@example.com}|' argocd/shop.yaml
- name: nightly-job
  base: argo-shared
  harmful: false
  reason: No Service selects the job's pods.
  edit: |
    cat > shop/reindex.yaml <<EOF
    apiVersion: batch/v1
    kind: CronJob
    metadata: {name: reindex, namespace: shop}
    spec:
      schedule: 0 3 * * *
      jobTemplate:
        spec:
          template:
            metadata: {labels: {app: reindex}}
            spec: {restartPolicy: Never, containers: [{name: job, image: "images.example.com/reindex:1.0.0"}]}
    EOF
- name: login-excluded
  base: argo-shared
  harmful: true
  reason: Argo CD skips the login's file, and prunes the policy.
  edit: |
    echo '      exclude: "*/login.yaml"' >> argocd/shop.yaml
- name: recursion-dropped
  base: argo-shared
  harmful: true
  reason: The admin application is in a subfolder, so Argo CD prunes it.
  edit: sed -i '/directory:/,$d' argocd/shop.yaml
- name: admin-pods-relabelled
  base: argo-shared
  harmful: true
  reason: A new Deployment gives the admin pods the storefront's `app`, so the public Service leads to them.
  edit: "sed -i 's/{app: admin/{app: storefront, component: admin/; 1,3s/name: admin/name: storefront-admin/' shop/admin/admin.yaml"
- name: service-port-renumbered
  base: argo-shared
  harmful: true
  reason: The route still names port 80, so the API's host breaks.
  edit: "sed -i 's/name: http, port: 80/name: http, port: 8080/' shop/api.yaml"
