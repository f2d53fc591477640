apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: traced, namespace: bench}
spec:
  telemetry:
    tracing:
      mode: $mode
      provider: {backendRef: {name: collector, port: 80}, protocol: $protocol}
      samplingRate: {numerator: $percent}
---
apiVersion: v1
kind: Service
metadata: {name: collector, namespace: bench}
spec: {ports: [{port: 80}]}
