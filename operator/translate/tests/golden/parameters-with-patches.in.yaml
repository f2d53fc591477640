# Patches merge lists by their keys and delete with null. A port that the Gateway does not have is added only if it has a name.
given:
  image: example.com/postern:1
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: postern}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: postern, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: postern, namespace: infra}
spec:
  patches:
    deployment:
      metadata: {annotations: {example.com/owner: edge}}
      spec:
        revisionHistoryLimit: 2
        template:
          spec:
            enableServiceLinks: null
            securityContext: {runAsUser: 1234}
            topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, $patch: delete}]
            containers:
            - name: postern
              env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
              readinessProbe: {periodSeconds: 5}
    service:
      spec:
        sessionAffinity: ClientIP
        ports: [{port: 80, appProtocol: http}, {port: 443, appProtocol: https}, {port: 15021, name: health}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {generation: 1, name: web, namespace: shop}
spec:
  gatewayClassName: postern
  listeners:
  - {name: http-80, port: 80, protocol: HTTP}
