configs:
  shop/plain:
    listeners:
      http:
        port: 80
        protocol:
          type: http
  shop/special:
    listeners:
      http:
        port: 80
        protocol:
          type: http
    logLevel:
      data-plane: debug
gatewayClasses:
  postern:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  shop/plain:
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
  shop/special:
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
workloads:
  shop/plain:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          container.apparmor.security.beta.kubernetes.io/postern: unconfined
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: plain
          team: shop
        name: plain-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: plain
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          container.apparmor.security.beta.kubernetes.io/postern: unconfined
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 21870191e3dca3a1
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: plain
          team: shop
        name: plain-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: plain
          uid: ""
      spec:
        minReadySeconds: 40
        replicas: 2
        selector:
          matchLabels:
            app.kubernetes.io/instance: plain-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
        template:
          metadata:
            annotations:
              example.com/budget: "7"
              example.com/note: of the class
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: plain-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: plain
              sidecar.istio.io/inject: "false"
              team: shop
              tier: edge
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution: []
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
              - name: POSTERN_WORKERS
                value: "2"
              - name: POSTERN_LEAVE
                value: "45"
              - name: POSTERN_TRUSTED_PROXIES
                value: 10.0.0.0/8
              - name: POSTERN_PROXY_PROTOCOL
                value: all
              - name: POSTERN_NO_ACCESS_LOG
                value: "true"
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
                  cpu: "1"
                  memory: 64Mi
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
              example.com/pool: edge
              kubernetes.io/os: linux
            priorityClassName: edge
            securityContext:
              runAsNonRoot: true
              seccompProfile:
                type: RuntimeDefault
              sysctls:
              - name: net.ipv4.ip_unprivileged_port_start
                value: "0"
            serviceAccountName: plain-postern
            terminationGracePeriodSeconds: 107
            tolerations:
            - key: edge
              operator: Exists
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: plain-postern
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
                name: plain-postern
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
          container.apparmor.security.beta.kubernetes.io/postern: unconfined
          example.com/budget: "7"
          example.com/pool: public
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: plain
          team: shop
        name: plain-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: plain
          uid: ""
      spec:
        externalTrafficPolicy: Local
        ipFamilies:
        - IPv6
        - IPv4
        ipFamilyPolicy: PreferDualStack
        loadBalancerClass: example.com/public
        loadBalancerSourceRanges:
        - 203.0.113.0/24
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/name: postern-dataplane
        type: LoadBalancer
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          container.apparmor.security.beta.kubernetes.io/postern: unconfined
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\",\"policyNamespace\":\"infra\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: plain-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: plain
          team: shop
        name: plain-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: plain
          uid: ""
  shop/special:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: special-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: special
        name: special-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: special
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: special-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 21870191e3dca3a1
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: special-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: special
        name: special-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: special
          uid: ""
      spec:
        replicas: 3
        selector:
          matchLabels:
            app.kubernetes.io/instance: special-postern
            app.kubernetes.io/name: postern-dataplane
        strategy:
          rollingUpdate:
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
        template:
          metadata:
            annotations:
              example.com/note: of the class
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: special-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: special
              sidecar.istio.io/inject: "false"
              team: platform
              tier: inner
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution: []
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
              - name: POSTERN_WORKERS
                value: "2"
              - name: POSTERN_LEAVE
                value: "3"
              - name: POSTERN_DRAIN
                value: "30"
              - name: POSTERN_CONNECTIONS
                value: "1000"
              - name: POSTERN_CONNECTIONS_PER_CLIENT
                value: "100"
              - name: POSTERN_TRUSTED_PROXIES
                value: 192.0.2.0/24,2001:db8::/32
              - name: POSTERN_PROXY_PROTOCOL
                value: 80,443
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
                limits:
                  memory: 128Mi
                requests:
                  cpu: "1"
                  memory: 64Mi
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
              example.com/pool: edge
              kubernetes.io/os: linux
            priorityClassName: edge
            securityContext:
              runAsNonRoot: true
              seccompProfile:
                type: RuntimeDefault
              sysctls:
              - name: net.ipv4.ip_unprivileged_port_start
                value: "0"
            serviceAccountName: special-postern
            terminationGracePeriodSeconds: 35
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: special-postern
                  app.kubernetes.io/name: postern-dataplane
              matchLabelKeys:
              - pod-template-hash
              maxSkew: 1
              topologyKey: topology.kubernetes.io/zone
              whenUnsatisfiable: DoNotSchedule
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: special-postern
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
          example.com/budget: "1"
          example.com/pool: public
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: special-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: special
        name: special-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: special
          uid: ""
      spec:
        clusterIP: None
        ipFamilies:
        - IPv6
        - IPv4
        ipFamilyPolicy: PreferDualStack
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: special-postern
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
          app.kubernetes.io/instance: special-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: special
        name: special-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: special
          uid: ""
