# Secrets in other namespaces, Secrets with an entry for each user, and networks that need no password.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: granted, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  trustedAddresses: [10.0.0.0/8, "::1"]
  authentication: {anyOf: [{basic: {secretRef: {name: staff, namespace: platform}}}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: not-granted, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authentication: {anyOf: [{basic: {secretRef: {name: admins, namespace: platform}}}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: entries, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authentication: {anyOf: [{basic: {secretRef: {name: entries, entryPerUser: true}}}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: no-entry, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authentication: {anyOf: [{basic: {secretRef: {name: file, entryPerUser: true}}}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: bad-network, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  trustedAddresses: [10.0.0.1/8]
  authentication: {anyOf: [{basic: {secretRef: {name: file}}}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: platform}
spec:
  from: [{group: postern.dev, kind: AccessPolicy, namespace: shop}]
  to: [{group: "", kind: Secret, name: staff}]
---
apiVersion: v1
kind: Secret
metadata: {name: staff, namespace: platform}
stringData: {auth: "ada:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="}
---
apiVersion: v1
kind: Secret
metadata: {name: admins, namespace: platform}
stringData: {auth: "bob:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="}
---
apiVersion: v1
kind: Secret
metadata: {name: entries, namespace: shop}
stringData: {ada: "{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=\n", bob: cleartext}
---
apiVersion: v1
kind: Secret
metadata: {name: file, namespace: shop}
stringData: {auth: "ada:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="}
