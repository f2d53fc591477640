configs:
  edge/behind:
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane: {}
    listeners:
      a:
        port: 443
        protocol:
          certificates:
          - edge/tls
          type: https
      b:
        port: 444
        protocol:
          certificates:
          - edge/tls
          type: https
      c:
        port: 8443
        protocol:
          certificates:
          - edge/tls
          type: https
      d:
        alpn:
        - http/1.1
        port: 8444
        protocol:
          certificates:
          - edge/tls
          type: https
  edge/web:
    certificates:
      edge/tls:
        chain: "[1 certificate]"
        key: "[redacted]"
    http3:
      data-plane: {}
    listeners:
      a:
        port: 443
        protocol:
          certificates:
          - edge/tls
          type: https
      b:
        port: 444
        protocol:
          certificates:
          - edge/tls
          type: https
      c:
        port: 445
        protocol:
          certificates:
          - edge/tls
          type: https
      d:
        port: 446
        protocol:
          certificates:
          - edge/tls
          type: https
      udp:
        port: 445/udp
        protocol:
          type: udp
expiries:
  edge/tls: 2082758400
gatewayClasses:
  nodes:
    Accepted: "True/Accepted: The class is served by this controller"
  shared:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  edge/behind:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid. Warning: port 443 of Service `edge/old` leads to UDP port 8444, where the Gateway does not offer HTTP/3: set `dataPlane.http3` and see the status of the listener, or remove the port; Service `edge/old` does not forward HTTP/3: add a port with `protocol: UDP` and `targetPort: 443`; Service `edge/old` has HTTP/3 on port 445, but clients are sent to port 8443: set `dataPlane.http3.advertisedPort`"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      a:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      b:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      c:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      d:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because the listener's ALPN protocols allow only HTTP/1"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
  edge/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      a:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      b:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      c:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener. Warning: HTTP/3 is not offered, because a UDP listener has the same port"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      d:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener, also over HTTP/3"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved; `edge/tls` is valid until 2036-01-01T00:00:00Z"
        supportedKinds: GRPCRoute, HTTPRoute
      udp:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: UDPRoute
workloads:
  edge/behind:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: behind-shared
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: shared
          gateway.networking.k8s.io/gateway-name: behind
        name: behind-shared
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: behind
          uid: ""
    defaultBudget:
      maxUnavailable: 1
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: postern
          gateway.networking.k8s.io/gateway-name: behind
      unhealthyPodEvictionPolicy: AlwaysAllow
    deployment:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: b65e87d2c1c01dec
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: behind-shared
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: shared
          gateway.networking.k8s.io/gateway-name: behind
        name: behind-shared
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: behind
          uid: ""
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/managed-by: postern
            gateway.networking.k8s.io/gateway-name: behind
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
              app: old
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: behind-shared
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: shared
              gateway.networking.k8s.io/gateway-name: behind
              sidecar.istio.io/inject: "false"
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - podAffinityTerm:
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/managed-by: postern
                        gateway.networking.k8s.io/gateway-name: behind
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
              - containerPort: 80
                name: http
                protocol: TCP
              - containerPort: 443
                name: https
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
            serviceAccountName: behind-shared
            terminationGracePeriodSeconds: 107
            topologySpreadConstraints:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/managed-by: postern
                  gateway.networking.k8s.io/gateway-name: behind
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
                name: behind-shared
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
          app.kubernetes.io/instance: behind-shared
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: shared
          gateway.networking.k8s.io/gateway-name: behind
        name: behind-shared
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: behind
          uid: ""
      spec:
        ingress:
        - ports:
          - port: 443
            protocol: TCP
          - port: 443
            protocol: UDP
          - port: 444
            protocol: TCP
          - port: 444
            protocol: UDP
          - port: 8443
            protocol: TCP
          - port: 8443
            protocol: UDP
          - port: 8444
            protocol: TCP
        podSelector:
          matchLabels:
            app.kubernetes.io/managed-by: postern
            gateway.networking.k8s.io/gateway-name: behind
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
          app.kubernetes.io/instance: behind-shared
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: shared
          gateway.networking.k8s.io/gateway-name: behind
        name: behind-shared
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: behind
          uid: ""
      spec:
        ports:
        - name: tcp-443
          port: 443
          protocol: TCP
          targetPort: 443
        - name: udp-443
          port: 443
          protocol: UDP
          targetPort: 443
        - name: tcp-444
          port: 444
          protocol: TCP
          targetPort: 444
        - name: udp-444
          port: 444
          protocol: UDP
          targetPort: 444
        - name: tcp-8443
          port: 8443
          protocol: TCP
          targetPort: 8443
        - name: udp-8443
          port: 8443
          protocol: UDP
          targetPort: 8443
        - name: tcp-8444
          port: 8444
          protocol: TCP
          targetPort: 8444
        selector:
          app.kubernetes.io/managed-by: postern
          gateway.networking.k8s.io/gateway-name: behind
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"dataPlane\":{\"http3\":{}},\"existingService\":{\"gateway\":\"behind\",\"name\":\"old\",\"namespace\":\"edge\",\"selector\":{\"app\":\"old\"}},\"guards\":{\"class\":\"shared\",\"policyNamespace\":\"edge\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: behind-shared
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: shared
          gateway.networking.k8s.io/gateway-name: behind
        name: behind-shared
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: behind
          uid: ""
  edge/web:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: nodes
          gateway.networking.k8s.io/gateway-name: web
        name: web-nodes
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
    daemonSet:
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/revision: dd398072d65bb73b
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: nodes
          gateway.networking.k8s.io/gateway-name: web
        name: web-nodes
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        selector:
          matchLabels:
            app.kubernetes.io/instance: web-nodes
            app.kubernetes.io/name: postern-dataplane
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: web-nodes
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: postern-dataplane
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: nodes
              gateway.networking.k8s.io/gateway-name: web
              sidecar.istio.io/inject: "false"
          spec:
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
              - containerPort: 443
                hostPort: 443
                name: tcp-443
                protocol: TCP
              - containerPort: 443
                hostPort: 443
                name: udp-443
                protocol: UDP
              - containerPort: 444
                hostPort: 444
                name: tcp-444
                protocol: TCP
              - containerPort: 444
                hostPort: 444
                name: udp-444
                protocol: UDP
              - containerPort: 445
                hostPort: 445
                name: tcp-445
                protocol: TCP
              - containerPort: 445
                hostPort: 445
                name: udp-445
                protocol: UDP
              - containerPort: 446
                hostPort: 446
                name: tcp-446
                protocol: TCP
              - containerPort: 446
                hostPort: 446
                name: udp-446
                protocol: UDP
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
            serviceAccountName: web-nodes
            terminationGracePeriodSeconds: 15
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: web-nodes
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
        updateStrategy:
          rollingUpdate:
            maxSurge: 0
            maxUnavailable: 1
          type: RollingUpdate
    networkPolicy:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: network
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: nodes
          gateway.networking.k8s.io/gateway-name: web
        name: web-nodes
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        ingress:
        - ports:
          - port: 443
            protocol: TCP
          - port: 443
            protocol: UDP
          - port: 444
            protocol: TCP
          - port: 444
            protocol: UDP
          - port: 445
            protocol: TCP
          - port: 445
            protocol: UDP
          - port: 446
            protocol: TCP
          - port: 446
            protocol: UDP
        podSelector:
          matchLabels:
            app.kubernetes.io/instance: web-nodes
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
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: nodes
          gateway.networking.k8s.io/gateway-name: web
        name: web-nodes
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        ports:
        - name: https
          nodePort: 30443
          port: 443
          protocol: TCP
          targetPort: 443
        - name: udp-443
          nodePort: 30443
          port: 443
          protocol: UDP
          targetPort: 443
        - name: tcp-444
          nodePort: 30444
          port: 444
          protocol: TCP
          targetPort: 444
        - name: udp-444
          nodePort: 31444
          port: 444
          protocol: UDP
          targetPort: 444
        - name: tcp-445
          nodePort: 30445
          port: 445
          protocol: TCP
          targetPort: 445
        - name: udp-445
          port: 445
          protocol: UDP
          targetPort: 445
        - name: tcp-446
          nodePort: 31444
          port: 446
          protocol: TCP
          targetPort: 446
        - name: udp-446
          port: 446
          protocol: UDP
          targetPort: 446
        selector:
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/name: postern-dataplane
        type: NodePort
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"daemonSet\":{\"ports\":[443,444,445,446]},\"dataPlane\":{\"http3\":{}},\"guards\":{\"class\":\"nodes\",\"hiddenClients\":{\"ofConnections\":[443,444,445,\"445/udp\",446],\"ofRequests\":[443,444,445,446]},\"policyNamespace\":\"edge\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: web-nodes
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: nodes
          gateway.networking.k8s.io/gateway-name: web
        name: web-nodes
        namespace: edge
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
