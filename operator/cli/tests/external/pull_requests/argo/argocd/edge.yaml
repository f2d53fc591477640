apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: edge, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: edge}
  syncPolicy:
    automated: {prune: true}
  source:
    repoURL: https://git.example.com/shop/deploy.git
    targetRevision: main
    path: edge
