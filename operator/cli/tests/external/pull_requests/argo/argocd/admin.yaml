apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: admin, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: shop}
  syncPolicy:
    automated: {prune: true}
  source:
    repoURL: https://git.example.com/shop/deploy.git
    targetRevision: main
    path: charts/admin
    helm:
      valueFiles: [values-prod.yaml]
