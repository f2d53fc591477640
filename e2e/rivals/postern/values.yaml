# The conditions of all three: one pod for each plane, two workers, no access log, and the same resources for each plane. The
# limit on memory only protects the machine.
operator:
  replicas: 1
  logLevel: warn
  resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 8Gi } }
gatewayClass:
  parameters:
    dataPlane: { workers: 2, accessLog: None }
    pod:
      resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 8Gi } }
