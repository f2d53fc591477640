# Two pools of the same pods with the same picker, one for each failure mode. `outage` fills in the images.
apiVersion: apps/v1
kind: Deployment
metadata: {name: servers}
spec:
  replicas: 2
  selector: {matchLabels: {app: servers}}
  template:
    metadata: {labels: {app: servers}}
    spec:
      containers: [{name: echo, image: "ECHO_IMAGE", readinessProbe: {tcpSocket: {port: 3000}, periodSeconds: 1}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: picker}
spec:
  selector: {matchLabels: {app: picker}}
  template:
    metadata: {labels: {app: picker}}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: picker
        image: "PICKER_IMAGE"
        args: [--pool-name=open, --pool-namespace=picker-outage]
        readinessProbe: {grpc: {port: 9003, service: inference-extension}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: picker}
spec:
  selector: {app: picker}
  ports: [{port: 9002, appProtocol: http2}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: picker}
rules:
- {apiGroups: [inference.networking.k8s.io], resources: [inferencepools], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: picker}
subjects: [{kind: ServiceAccount, name: default, namespace: picker-outage}]
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: picker}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: open}
spec:
  selector: {matchLabels: {app: servers}}
  targetPorts: [{number: 3000}]
  endpointPickerRef: {name: picker, port: {number: 9002}, failureMode: FailOpen}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: close}
spec:
  selector: {matchLabels: {app: servers}}
  targetPorts: [{number: 3000}]
  endpointPickerRef: {name: picker, port: {number: 9002}, failureMode: FailClose}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: models}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models}
spec:
  parentRefs: [{name: models}]
  rules:
  - matches: [{path: {value: /open}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: open}]
  - matches: [{path: {value: /close}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: close}]
