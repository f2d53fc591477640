# One replica, and everything optional switched off.
gatewayClass: { create: false }
leaderElection: { enabled: false }
operator: { replicas: 1, nodeSelector: { kubernetes.io/os: null } }
serviceAccount: { create: false, name: mine }
rbac: { create: false, secrets: namespaces }
admissionPolicy: { enabled: false }
