apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {interval: 1h, url: "https://charts.example.com"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: cache, namespace: shop}
spec:
  interval: 30m
  chart: {spec: {chart: cache, version: 7.2.1, sourceRef: {kind: HelmRepository, name: charts}}}
  values: {maxMemory: 512mb}
