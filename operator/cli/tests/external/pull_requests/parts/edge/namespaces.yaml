apiVersion: v1
kind: Namespace
metadata: {name: edge}
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {gateway-access: "true"}
