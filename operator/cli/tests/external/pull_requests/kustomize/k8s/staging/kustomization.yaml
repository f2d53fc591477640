apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
patches:
- target: {kind: HTTPRoute, name: storefront}
  patch: '- {op: replace, path: /spec/hostnames/0, value: staging.example.com}'
