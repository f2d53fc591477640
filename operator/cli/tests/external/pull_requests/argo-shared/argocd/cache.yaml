apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: cache, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: shop}
  syncPolicy:
    automated: {prune: true}
  source:
    repoURL: https://charts.example.com
    chart: cache
    targetRevision: 7.2.1
    helm: {valuesObject: {maxMemory: 512mb}}
