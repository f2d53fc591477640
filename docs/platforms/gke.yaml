# Values of the chart postern for GKE. gke.md explains them.
gatewayClass:
  parameters:
    service:
      externalTrafficPolicy: Local
      annotations:
        cloud.google.com/l4-rbs: enabled
