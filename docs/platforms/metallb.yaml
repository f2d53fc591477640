# Values of the chart postern for bare metal with MetalLB. metallb.md explains them.
gatewayClass:
  parameters:
    service:
      externalTrafficPolicy: Local
