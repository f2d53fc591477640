# Values of the chart postern for k3s with ServiceLB. k3s.md explains them.
dataPlane:
  serviceType: LoadBalancer
