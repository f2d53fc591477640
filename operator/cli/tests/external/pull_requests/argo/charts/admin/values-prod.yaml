host: admin.example.com
replicas: 2
login:
  enabled: true
