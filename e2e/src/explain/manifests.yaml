# A route with a backend that answers and one that does not exist, a grant that nobody needs, and two accounts that have no rights
# outside of this namespace.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: app }
spec:
  parentRefs: [{ name: web }]
  hostnames: [explain.example.com]
  rules:
    - matches: [{ path: { value: /menu } }]
      backendRefs: [{ name: menu, port: 8080 }]
    - matches: [{ path: { value: /gone } }]
      backendRefs: [{ name: gone, port: 8080 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: { name: unused }
spec:
  from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: elsewhere }]
  to: [{ group: "", kind: Service }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: viewer }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: viewer }
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, httproutes]
    verbs: [list]
  - apiGroups: [""]
    resources: [services]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: viewer }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: viewer }
subjects: [{ kind: ServiceAccount, name: viewer, namespace: postern-explain }]
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: administrator }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: administrator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: admin }
subjects: [{ kind: ServiceAccount, name: administrator, namespace: postern-explain }]
---
# The role `admin` does not cover the Gateway API.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: routing }
rules:
  - apiGroups: [gateway.networking.k8s.io, gateway.networking.x-k8s.io, postern.dev]
    resources: ["*"]
    verbs: ["*"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: routing }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: routing }
subjects: [{ kind: ServiceAccount, name: administrator, namespace: postern-explain }]
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: logged }
spec: { telemetry: { accessLog: { requestHeaders: [x-tenant, x-other, cookie] } } }
