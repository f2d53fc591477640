# A picker gets TLS unless its port says otherwise, and a route to the same port does not. Without its picker, a pool fails closed.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: ai}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: models, namespace: ai}
spec:
  parentRefs: [{name: web}]
  rules:
  - matches: [{path: {value: /unverified}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: unverified}]
  - matches: [{path: {value: /verified}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: verified}]
  - matches: [{path: {value: /cleartext}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: cleartext}]
  - matches: [{path: {value: /missing}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: missing}]
  - matches: [{path: {value: /open}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: open}]
  - matches: [{path: {value: /port}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: port}]
  - matches: [{path: {value: /alias}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: alias}]
  - matches: [{path: {value: /kind}}]
    backendRefs: [{group: inference.networking.k8s.io, kind: InferencePool, name: kind}]
  - matches: [{path: {value: /direct}}]
    backendRefs: [{name: epp, port: 9002}]
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: unverified, namespace: ai}
spec:
  selector: {matchLabels: {app: unverified}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: epp, port: {number: 9002}}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: verified, namespace: ai}
spec:
  selector: {matchLabels: {app: verified}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: signed, port: {number: 9002}, failureMode: FailOpen}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: cleartext, namespace: ai}
spec:
  selector: {matchLabels: {app: cleartext}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: h2c, port: {number: 9002}}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: missing, namespace: ai}
spec:
  selector: {matchLabels: {app: missing}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: nowhere, port: {number: 9002}}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: open, namespace: ai}
spec:
  selector: {matchLabels: {app: open}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: nowhere, port: {number: 9002}, failureMode: FailOpen}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: port, namespace: ai}
spec:
  selector: {matchLabels: {app: port}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: epp, port: {number: 1}}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: alias, namespace: ai}
spec:
  selector: {matchLabels: {app: alias}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {name: alias, port: {number: 9002}}
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: {name: kind, namespace: ai}
spec:
  selector: {matchLabels: {app: kind}}
  targetPorts: [{number: 8000}]
  endpointPickerRef: {group: example.com, kind: Picker, name: epp}
---
apiVersion: v1
kind: Service
metadata: {name: epp, namespace: ai}
spec: {ports: [{port: 9002, appProtocol: http2}]}
---
apiVersion: v1
kind: Service
metadata: {name: signed, namespace: ai}
spec: {ports: [{port: 9002}]}
---
apiVersion: v1
kind: Service
metadata: {name: h2c, namespace: ai}
spec: {ports: [{port: 9002, appProtocol: kubernetes.io/h2c}]}
---
apiVersion: v1
kind: Service
metadata: {name: alias, namespace: ai}
spec: {type: ExternalName, externalName: epp.ai.svc.cluster.local, ports: [{port: 9002}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: signed, namespace: ai}
spec:
  targetRefs: [{group: "", kind: Service, name: signed}]
  validation: {hostname: signed.example.com, wellKnownCACertificates: System}
