# The conditions in ../postern/values.yaml, for the data plane.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata: { name: rivals, namespace: envoy-gateway-system }
spec:
  concurrency: 2
  # Otherwise each route has a cluster and connections of its own, and 40,000 routes need as many open files.
  mergeBackends: {}
  telemetry: { accessLog: { disable: true } }
  provider:
    type: Kubernetes
    kubernetes:
      envoyDeployment:
        replicas: 1
        container:
          image: localhost/envoy:rivals
          resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 8Gi } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: envoy-gateway }
spec:
  controllerName: gateway.envoyproxy.io/gatewayclass-controller
  parametersRef: { group: gateway.envoyproxy.io, kind: EnvoyProxy, name: rivals, namespace: envoy-gateway-system }
