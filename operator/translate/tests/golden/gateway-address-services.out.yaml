configs:
  shop/web:
    listeners:
      http:
        port: 80
        protocol:
          type: http
gateways:
  shop/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: `addresses[1]` is reachable only in the cluster, and tools such as external-dns publish it together with the public address: set the public address as their target explicitly, or use a second Gateway"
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
  shop/web:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: web
        name: web-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: 7c9a0a5e-0000-4000-8000-000000000001
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/name: postern-dataplane
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: 88095293d6910265
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: web
        name: web-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: 7c9a0a5e-0000-4000-8000-000000000001
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/instance: web-postern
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
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: web-postern
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: postern
              gateway.networking.k8s.io/gateway-name: web
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/instance: web-postern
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
            serviceAccountName: web-postern
            terminationGracePeriodSeconds: 107
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: web-postern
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
                name: web-postern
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
    otherServices:
      web-postern-84320ebf:
        apiVersion: v1
        kind: Service
        metadata:
          annotations:
            example.com/budget: "7"
            postern.dev/controller: postern.dev/gateway-controller
          labels:
            app.kubernetes.io/component: address
            app.kubernetes.io/instance: web-postern
            app.kubernetes.io/managed-by: postern
            app.kubernetes.io/name: postern-dataplane
            app.kubernetes.io/part-of: postern
            gateway.networking.k8s.io/gateway-class-name: postern
            gateway.networking.k8s.io/gateway-name: web
          name: web-postern-84320ebf
          namespace: shop
          ownerReferences:
          - apiVersion: gateway.networking.k8s.io/v1
            controller: true
            kind: Gateway
            name: web
            uid: 7c9a0a5e-0000-4000-8000-000000000001
        spec:
          clusterIP: "10.96.0.9"
          ports:
          - name: tcp-80
            port: 80
            protocol: TCP
            targetPort: 80
          selector:
            app.kubernetes.io/instance: web-postern
            app.kubernetes.io/name: postern-dataplane
          type: ClusterIP
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: web
        name: web-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: 7c9a0a5e-0000-4000-8000-000000000001
      spec:
        externalTrafficPolicy: Local
        loadBalancerIP: "192.0.2.9"
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        selector:
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/name: postern-dataplane
        type: LoadBalancer
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          example.com/budget: "7"
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"guards\":{\"class\":\"postern\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: web-postern
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: postern
          gateway.networking.k8s.io/gateway-name: web
        name: web-postern
        namespace: shop
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: 7c9a0a5e-0000-4000-8000-000000000001
