# Addresses, exemptions, passwords, keys and rules.
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  mode: Enforce
  replaceable: false
  additive: false
  exempt:
    - path: {type: Exact, value: /health}
      method: GET
      headers: [{type: Exact, name: x-probe, value: kubelet}]
      queryParams: [{type: Exact, name: deep, value: all}]
  addresses: {allow: [192.0.2.0/24], deny: [192.0.2.7]}
  trustedAddresses: [192.0.2.8]
  csrf: {trustedOrigins: ["https://app.test"]}
  authentication:
    anyOf:
      - basic:
          secretRef: {name: values, namespace: shop, key: auth, entryPerUser: false}
          realm: staff
          header: x-user
          forwardCredential: false
      - apiKey:
          secretRefs: [{name: keys}]
          from: [{header: x-key, prefix: key-}, {cookie: key}]
          header: x-client
          forwardCredential: false
  authorization:
    allow: [{claims: [{name: sub, anyOf: [ada]}], methods: [GET], paths: [{type: PathPrefix, value: /api}]}]
    deny: [{claims: [{name: sub, anyOf: [eve]}], methods: [PUT], paths: [{type: Exact, value: /api/keys}]}]
