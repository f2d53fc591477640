# /ingress/annotations/defaultBackend
ingress:
  enabled: true
  annotations: { enabled: true, defaultBackend: pages }
