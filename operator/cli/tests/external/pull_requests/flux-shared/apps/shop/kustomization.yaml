apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- storefront.yaml
- api.yaml
- reports.yaml
- search.yaml
- admin.yaml
