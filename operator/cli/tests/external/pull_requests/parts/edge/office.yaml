apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: edge}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: public, sectionName: corp}]
  addresses: {allow: [192.0.2.0/24, 198.51.100.0/24]}
