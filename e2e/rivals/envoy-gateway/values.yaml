# The chart's defaults, but for the images and the conditions in ../postern/values.yaml.
global:
  images:
    envoyGateway: { image: localhost/envoy-gateway:rivals, pullPolicy: IfNotPresent }
    envoyProxy: { image: localhost/envoy:rivals, pullPolicy: IfNotPresent }
deployment:
  replicas: 1
  envoyGateway:
    resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 8Gi } }
config:
  envoyGateway:
    # At the level info, each change logs lines for every route.
    logging: { level: { default: warn } }
    # By default, it writes 50 statuses a second.
    provider: { kubernetes: { client: { rateLimit: { qps: 5000, burst: 10000 } } } }
# One node has no zones to tell Envoy about.
topologyInjector: { enabled: false }
