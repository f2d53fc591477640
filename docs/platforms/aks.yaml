# Values of the chart postern for AKS. aks.md explains them.
gatewayClass:
  parameters:
    service:
      externalTrafficPolicy: Local
      annotations:
        service.beta.kubernetes.io/azure-load-balancer-tcp-idle-timeout: "30"
