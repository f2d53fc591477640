# Ingresses as a second input.
ingress:
  enabled: true
  default: true
  gateway: { name: public }
  annotations:
    enabled: true
    configMap: ingress-nginx/controller
    defaultBackend: ingress-nginx/pages:8080
    firewall: ingress-nginx/firewall:8080
hosts: { haveOwners: true, crossNamespacePaths: true }
