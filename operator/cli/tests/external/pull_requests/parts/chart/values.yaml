host: admin.localhost
tag: 1.4.0
replicas: 1
login:
  enabled: false
