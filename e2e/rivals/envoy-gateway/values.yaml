# The chart's defaults, but for the images and the conditions in ../postern/values.yaml.
global:
  images:
    envoyGateway: { image: localhost/envoy-gateway:rivals, pullPolicy: IfNotPresent }
    envoyProxy: { image: localhost/envoy:rivals, pullPolicy: IfNotPresent }
deployment:
  replicas: 1
  envoyGateway:
    resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 8Gi } }
# One node has no zones to tell Envoy about.
topologyInjector: { enabled: false }
