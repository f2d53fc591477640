apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: admin, namespace: shop}
spec:
  interval: 30m
  chart:
    spec:
      chart: ./charts/admin
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: deploy, namespace: flux-system}
  values:
    host: admin.example.com
    tag: 1.4.0
    login: {enabled: true}
