configs:
  shop/in-conflict:
    listeners:
      http-80:
        port: 80
        protocol:
          type: http
  shop/moved:
    listeners:
      http-15021:
        port: 15021
        protocol:
          type: http
gateways:
  shop/in-conflict:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http-80:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  shop/moved:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/ListenersNotValid: Listener `http-9021` is not valid: see its conditions"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http-15021:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
      http-9021:
        attachedRoutes: 0
        conditions:
          Accepted: "False/PortUnavailable: Port 9021 is the data plane's admin port for probes and metrics: use another port, or change `dataPlane.adminPort` in the parameters"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "False/Invalid: The listener is not accepted: see the condition Accepted"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
notes:
- "Gateway shop/in-conflict: its pods ask for Istio's sidecar, which needs port 15021 for itself: set `dataPlane.adminPort` to a port outside of 15000 to 15090"
workloads:
  shop/in-conflict:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: in-conflict-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: in-conflict
        name: in-conflict-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: in-conflict
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: in-conflict-postern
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
          app.kubernetes.io/instance: in-conflict-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: in-conflict
        name: in-conflict-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: in-conflict
          uid: ""
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/instance: in-conflict-postern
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
              sidecar.istio.io/inject: "true"
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: in-conflict-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: in-conflict
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: in-conflict-postern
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
                value: "45"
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
            serviceAccountName: in-conflict-postern
            terminationGracePeriodSeconds: 107
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: in-conflict-postern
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
                name: in-conflict-postern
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
    networkPolicy:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: network
          app.kubernetes.io/instance: in-conflict-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: in-conflict
        name: in-conflict-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: in-conflict
          uid: ""
      spec:
        ingress:
        - ports:
          - port: 80
            protocol: TCP
        - from:
          - podSelector: {}
          ports:
          - port: 15021
            protocol: TCP
        podSelector:
          matchLabels:
            app.kubernetes.io/instance: in-conflict-postern
            app.kubernetes.io/name: postern-dataplane
        policyTypes:
        - Ingress
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: in-conflict-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: in-conflict
        name: in-conflict-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: in-conflict
          uid: ""
      spec:
        externalTrafficPolicy: Local
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: in-conflict-postern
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
          app.kubernetes.io/instance: in-conflict-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: in-conflict
        name: in-conflict-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: in-conflict
          uid: ""
  shop/moved:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: moved
        name: moved-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: moved
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: moved-postern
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
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: moved
        name: moved-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: moved
          uid: ""
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/instance: moved-postern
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
              app.kubernetes.io/instance: moved-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: moved
              sidecar.istio.io/inject: "true"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: moved-postern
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
                value: "45"
              - name: POSTERN_ADMIN
                value: "[::]:9021"
              - name: POSTERN_METRICS
                value: "[::]:10254"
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
              - containerPort: 9021
                name: admin
                protocol: TCP
              - containerPort: 10254
                name: metrics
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
            serviceAccountName: moved-postern
            terminationGracePeriodSeconds: 107
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: moved-postern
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
                name: moved-postern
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
    networkPolicy:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: network
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: moved
        name: moved-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: moved
          uid: ""
      spec:
        ingress:
        - ports:
          - port: 15021
            protocol: TCP
        - from:
          - podSelector: {}
          ports:
          - port: 9021
            protocol: TCP
          - port: 10254
            protocol: TCP
        podSelector:
          matchLabels:
            app.kubernetes.io/instance: moved-postern
            app.kubernetes.io/name: postern-dataplane
        policyTypes:
        - Ingress
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: moved
        name: moved-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: moved
          uid: ""
      spec:
        externalTrafficPolicy: Local
        ports:
        - name: tcp-15021
          port: 15021
          protocol: TCP
          targetPort: 15021
        selector:
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/name: postern-dataplane
        type: LoadBalancer
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"dataPlane\":{\"adminPort\":9021,\"metricsPort\":10254},\"guards\":{\"class\":\"postern\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: moved-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: moved
        name: moved-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: moved
          uid: ""
