apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../base
images:
- {name: images.example.com/storefront, newTag: 1.4.2}
patches:
- path: replicas.yaml
