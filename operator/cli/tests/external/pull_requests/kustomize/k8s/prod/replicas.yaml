apiVersion: apps/v1
kind: Deployment
metadata: {name: storefront, namespace: shop}
spec: {replicas: 6}
