# Values of the chart postern for bare metal with host ports. host-ports.md explains them.
gatewayClass:
  parameters:
    daemonSet: {}
    service:
      type: ClusterIP
