configs:
  infra/malformed:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/own:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  infra/private:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/captures:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/inherits:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  infra/malformed:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: PosternParameters `infra/malformed` is malformed: `spec.service.externalIPs[0]`: `203.0.113` is not an IP address"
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
  infra/own:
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
  infra/private:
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
  shop/captures:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "False/InvalidParameters: `spec.service.externalIPs` of PosternParameters is allowed only for Gateways in the same namespace as the parameters of their GatewayClass: remove it"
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
  shop/inherits:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `service.externalIPs` of the GatewayClass is ignored, because it applies only to Gateways in the same namespace as the parameters of the class"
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
workloads:
  infra/own:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: own
        name: own-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: own
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 17775d61618cae26
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: own
        name: own-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: own
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: own-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: own-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: own
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: own-postern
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
            serviceAccountName: own-postern
            terminationGracePeriodSeconds: 65
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: own-postern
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
                name: own-postern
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
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: own
        name: own-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: own
          uid: ""
      spec:
        externalIPs:
        - 2001:db8::8
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/name: postern-dataplane
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\",\"hiddenClients\":{\"ofConnections\":[80],\"ofRequests\":[80]},\"policyNamespace\":\"infra\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: own-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: own
        name: own-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: own
          uid: ""
  infra/private:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: private
        name: private-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: private
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 17775d61618cae26
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: private
        name: private-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: private
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: private-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: private-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: private
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: private-postern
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
            serviceAccountName: private-postern
            terminationGracePeriodSeconds: 65
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: private-postern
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
                name: private-postern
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
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: private
        name: private-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: private
          uid: ""
      spec:
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/name: postern-dataplane
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\",\"policyNamespace\":\"infra\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: private-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: private
        name: private-postern
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: private
          uid: ""
  shop/inherits:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inherits
        name: inherits-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inherits
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 17775d61618cae26
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inherits
        name: inherits-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inherits
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: inherits-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: inherits-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: inherits
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: inherits-postern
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
            serviceAccountName: inherits-postern
            terminationGracePeriodSeconds: 65
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: inherits-postern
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
                name: inherits-postern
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
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inherits
        name: inherits-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inherits
          uid: ""
      spec:
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/name: postern-dataplane
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\",\"policyNamespace\":\"infra\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: inherits-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: inherits
        name: inherits-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: inherits
          uid: ""
