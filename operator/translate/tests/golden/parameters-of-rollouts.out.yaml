configs:
  shop/inside:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/recreated:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/slow:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/stuck:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/inside:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/recreated:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/slow:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/stuck:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: `spec.rollout` of PosternParameters has 0 for both `maxSurge` and `maxUnavailable`, so no pod could be replaced: raise one of them"
      Programmed: "False/Invalid: The Gateway is not accepted: see the condition Accepted"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The Gateway is not accepted: see its condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
workloads:
  shop/inside:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inside
        name: inside-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inside
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 88095293d6910265
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inside
        name: inside-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inside
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: inside-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 0
            maxUnavailable: 1
          type: RollingUpdate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: inside-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: inside
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: inside-postern
                        app.kubernetes.io/name: postern-dataplane
                    matchLabelKeys:
                    - pod-template-hash
                    topologyKey: topology.kubernetes.io/zone
                  weight: 100
            automountServiceAccountToken: false
            containers:
            - command:
              - /postern-dataplane
              env:
              - name: POSTERN_CHANNEL
                value: https://postern.postern-system.svc:15010
              - name: POSTERN_CA
                value: /etc/postern/ca.crt
              - name: POSTERN_TOKEN
                value: /var/run/secrets/postern/token
              - name: POSTERN_STATE
                value: /var/lib/postern/config.json
              - name: POSTERN_LEAVE
                value: "3"
              image: example.com/postern:1
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz/live
                  port: admin
                  scheme: HTTP
                periodSeconds: 10
                timeoutSeconds: 5
              name: postern
              ports:
              - containerPort: 15021
                name: admin
                protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz/ready?serving
                  port: admin
                  scheme: HTTP
                periodSeconds: 1
              resources:
                requests:
                  cpu: 20m
                  memory: 32Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              volumeMounts:
              - mountPath: /etc/postern
                name: ca
                readOnly: true
              - mountPath: /var/run/secrets/postern
                name: token
                readOnly: true
              - mountPath: /var/lib/postern
                name: state
            enableServiceLinks: false
            nodeSelector:
              kubernetes.io/os: linux
            securityContext:
              runAsNonRoot: true
              seccompProfile:
                type: RuntimeDefault
              sysctls:
              - name: net.ipv4.ip_unprivileged_port_start
                value: "0"
            serviceAccountName: inside-postern
            terminationGracePeriodSeconds: 65
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: inside-postern
                  app.kubernetes.io/name: postern-dataplane
              matchLabelKeys:
              - pod-template-hash
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: inside-postern
              name: ca
            - name: token
              projected:
                sources:
                - serviceAccountToken:
                    audience: postern
                    expirationSeconds: 3600
                    path: token
            - emptyDir:
                medium: Memory
                sizeLimit: 256Mi
              name: state
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inside
        name: inside-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inside
          uid: ""
      spec:
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/name: postern-dataplane
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: inside-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inside
        name: inside-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inside
          uid: ""
  shop/recreated:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: recreated
        name: recreated-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: recreated
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 88095293d6910265
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: recreated
        name: recreated-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: recreated
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: recreated-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          type: Recreate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: recreated-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: recreated
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: recreated-postern
                        app.kubernetes.io/name: postern-dataplane
                    matchLabelKeys:
                    - pod-template-hash
                    topologyKey: topology.kubernetes.io/zone
                  weight: 100
            automountServiceAccountToken: false
            containers:
            - command:
              - /postern-dataplane
              env:
              - name: POSTERN_CHANNEL
                value: https://postern.postern-system.svc:15010
              - name: POSTERN_CA
                value: /etc/postern/ca.crt
              - name: POSTERN_TOKEN
                value: /var/run/secrets/postern/token
              - name: POSTERN_STATE
                value: /var/lib/postern/config.json
              - name: POSTERN_LEAVE
                value: "0"
              - name: POSTERN_DRAIN
                value: "10"
              image: example.com/postern:1
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz/live
                  port: admin
                  scheme: HTTP
                periodSeconds: 10
                timeoutSeconds: 5
              name: postern
              ports:
              - containerPort: 15021
                name: admin
                protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz/ready?serving
                  port: admin
                  scheme: HTTP
                periodSeconds: 1
              resources:
                requests:
                  cpu: 20m
                  memory: 32Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              volumeMounts:
              - mountPath: /etc/postern
                name: ca
                readOnly: true
              - mountPath: /var/run/secrets/postern
                name: token
                readOnly: true
              - mountPath: /var/lib/postern
                name: state
            enableServiceLinks: false
            nodeSelector:
              kubernetes.io/os: linux
            securityContext:
              runAsNonRoot: true
              seccompProfile:
                type: RuntimeDefault
              sysctls:
              - name: net.ipv4.ip_unprivileged_port_start
                value: "0"
            serviceAccountName: recreated-postern
            terminationGracePeriodSeconds: 12
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: recreated-postern
                  app.kubernetes.io/name: postern-dataplane
              matchLabelKeys:
              - pod-template-hash
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: recreated-postern
              name: ca
            - name: token
              projected:
                sources:
                - serviceAccountToken:
                    audience: postern
                    expirationSeconds: 3600
                    path: token
            - emptyDir:
                medium: Memory
                sizeLimit: 256Mi
              name: state
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: recreated
        name: recreated-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: recreated
          uid: ""
      spec:
        externalTrafficPolicy: Local
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/name: postern-dataplane
        type: LoadBalancer
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: recreated-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: recreated
        name: recreated-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: recreated
          uid: ""
  shop/slow:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: slow
        name: slow-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: slow
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 88095293d6910265
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: slow
        name: slow-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: slow
          uid: ""
      spec:
        minReadySeconds: 240
        progressDeadlineSeconds: 1082
        selector:
          matchLabels:
            app.kubernetes.io/instance: slow-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 100%
            maxUnavailable: 1
          type: RollingUpdate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: slow-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: slow
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: slow-postern
                        app.kubernetes.io/name: postern-dataplane
                    matchLabelKeys:
                    - pod-template-hash
                    topologyKey: topology.kubernetes.io/zone
                  weight: 100
            automountServiceAccountToken: false
            containers:
            - command:
              - /postern-dataplane
              env:
              - name: POSTERN_CHANNEL
                value: https://postern.postern-system.svc:15010
              - name: POSTERN_CA
                value: /etc/postern/ca.crt
              - name: POSTERN_TOKEN
                value: /var/run/secrets/postern/token
              - name: POSTERN_STATE
                value: /var/lib/postern/config.json
              - name: POSTERN_LEAVE
                value: "180"
              image: example.com/postern:1
              livenessProbe:
                failureThreshold: 6
                httpGet:
                  path: /healthz/live
                  port: admin
                  scheme: HTTP
                periodSeconds: 10
                timeoutSeconds: 5
              name: postern
              ports:
              - containerPort: 15021
                name: admin
                protocol: TCP
              readinessProbe:
                failureThreshold: 3
                httpGet:
                  path: /healthz/ready?serving
                  port: admin
                  scheme: HTTP
                periodSeconds: 1
              resources:
                requests:
                  cpu: 20m
                  memory: 32Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              volumeMounts:
              - mountPath: /etc/postern
                name: ca
                readOnly: true
              - mountPath: /var/run/secrets/postern
                name: token
                readOnly: true
              - mountPath: /var/lib/postern
                name: state
            enableServiceLinks: false
            nodeSelector:
              kubernetes.io/os: linux
            securityContext:
              runAsNonRoot: true
              seccompProfile:
                type: RuntimeDefault
              sysctls:
              - name: net.ipv4.ip_unprivileged_port_start
                value: "0"
            serviceAccountName: slow-postern
            terminationGracePeriodSeconds: 242
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: slow-postern
                  app.kubernetes.io/name: postern-dataplane
              matchLabelKeys:
              - pod-template-hash
              maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: slow-postern
              name: ca
            - name: token
              projected:
                sources:
                - serviceAccountToken:
                    audience: postern
                    expirationSeconds: 3600
                    path: token
            - emptyDir:
                medium: Memory
                sizeLimit: 256Mi
              name: state
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: slow
        name: slow-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: slow
          uid: ""
      spec:
        externalTrafficPolicy: Local
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/name: postern-dataplane
        type: LoadBalancer
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: slow-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: slow
        name: slow-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: slow
          uid: ""
