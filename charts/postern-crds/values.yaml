rbac:
  # -- Add permissions for Postern's custom resources to the built-in ClusterRoles view, edit and admin
  aggregate: true
