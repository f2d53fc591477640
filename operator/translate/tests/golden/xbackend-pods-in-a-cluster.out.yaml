configs:
  infra/web:
    backends:
      "XBackend/infra/denied:8080":
        endpoints: []
      "XBackend/infra/host:443":
        endpoints: []
        externalHostname:
          hostname: api.example.com
          port: 443
      "XBackend/infra/taken:8080":
        endpoints: []
        fault:
          message: "This XBackend needs to create Service `infra/xbackend-taken-544a4366` to select its pods, but a Service of that name already exists and does not belong to this XBackend: delete it"
          reason: Invalid
      "XBackend/infra/tls:8443":
        endpoints: []
        fault:
          message: "There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
          reason: NoValidCACertificate
    listeners:
      http:
        port: 80
        protocol:
          type: http
    routes:
      HTTPRoute/infra/app:
        attachments:
        - listener: http
        created: 0
        rules:
        - action:
            backends:
            - protocol: http1
              target:
                backend: XBackend/infra/denied:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/host:443
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/taken:8080
              weight: 1
            - protocol: http1
              target:
                backend: XBackend/infra/tls:8443
              weight: 1
            timeouts: {}
            type: forward
          index: 0
          matches:
          - path:
              type: PathPrefix
              value: /
gateways:
  infra/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      http:
        attachedRoutes: 1
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
httpRoutes:
  infra/app:
  - conditions:
      Accepted: "True/Accepted: The route is attached"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    parent: Gateway infra/web
podSelectors:
  XBackend infra/denied:
    apiVersion: v1
    kind: Service
    metadata:
      annotations:
        postern.dev/controller: postern.dev/gateway-controller
      labels:
        app.kubernetes.io/component: pod-selector
        app.kubernetes.io/managed-by: postern
        app.kubernetes.io/part-of: postern
      name: xbackend-denied-6648b1cb
      namespace: infra
      ownerReferences:
      - apiVersion: gateway.networking.x-k8s.io/v1alpha1
        controller: true
        kind: XBackend
        name: denied
        uid: "2"
    spec:
      clusterIP: None
      ports:
      - port: 8080
        protocol: TCP
        targetPort: 8080
      selector:
        app: web
        tier: front
  XBackend infra/tls:
    apiVersion: v1
    kind: Service
    metadata:
      annotations:
        postern.dev/controller: postern.dev/gateway-controller
      labels:
        app.kubernetes.io/component: pod-selector
        app.kubernetes.io/managed-by: postern
        app.kubernetes.io/part-of: postern
      name: xbackend-tls-1a66406f
      namespace: infra
      ownerReferences:
      - apiVersion: gateway.networking.x-k8s.io/v1alpha1
        controller: true
        kind: XBackend
        name: tls
        uid: "5"
    spec:
      clusterIP: None
      ports:
      - port: 8443
        protocol: TCP
        targetPort: 8443
      selector:
        app: web
policies:
  XBackend infra/denied:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Invalid: The API server rejects Service `infra/x`: exceeded quota"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/host:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "True/Accepted: The backend is valid"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/taken:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/Invalid: This XBackend needs to create Service `infra/xbackend-taken-544a4366` to select its pods, but a Service of that name already exists and does not belong to this XBackend: delete it"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
  XBackend infra/tls:
  - ancestor: Gateway infra/web
    conditions:
      Accepted: "False/NoValidCACertificate: There is no usable CA certificate: ConfigMap `infra/missing` does not exist: create it"
      ResolvedRefs: "False/InvalidCACertificateRef: ConfigMap `infra/missing` does not exist: create it"
workloads:
  infra/web:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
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
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: "1"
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
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: "1"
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
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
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
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: "1"
      spec:
        externalTrafficPolicy: Local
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
        namespace: infra
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: "1"
