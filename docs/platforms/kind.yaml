# Values of the chart postern for kind without a load balancer. kind.md explains them.
operator:
  replicas: 1
dataPlane:
  serviceType: ClusterIP
