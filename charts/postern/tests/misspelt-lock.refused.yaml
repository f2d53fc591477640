# names `service.typ`, which is not a field
gatewayClass:
  parameters: { locked: [replicas, service.typ] }
