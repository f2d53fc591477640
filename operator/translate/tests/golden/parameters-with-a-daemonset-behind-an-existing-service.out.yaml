configs:
  listed/web:
    listeners:
      database:
        port: 5432
        protocol:
          type: tcp
      http:
        port: 80
        protocol:
          type: http
  unlisted/web:
    listeners:
      database:
        port: 5432
        protocol:
          type: tcp
      http:
        port: 80
        protocol:
          type: http
gatewayClasses:
  listed:
    Accepted: "True/Accepted: The class is served by this controller"
  unlisted:
    Accepted: "True/Accepted: The class is served by this controller"
gateways:
  listed/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      database:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
  unlisted/web:
    addresses: "127.0.0.1"
    conditions:
      Accepted: "True/Accepted: The Gateway and all of its listeners are valid"
      Programmed: "True/Programmed: The data plane is serving the current Gateway spec"
      ResolvedRefs: "True/ResolvedRefs: All references are resolved"
    listeners:
      database:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: TCPRoute
      http:
        attachedRoutes: 0
        conditions:
          Accepted: "True/Accepted: The listener is valid"
          Conflicted: "False/NoConflicts: No conflict with other listeners"
          Programmed: "True/Programmed: The data plane is serving the listener"
          ResolvedRefs: "True/ResolvedRefs: All references are resolved"
        supportedKinds: GRPCRoute, HTTPRoute
workloads:
  listed/web:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: web-listed
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: listed
          gateway.networking.k8s.io/gateway-name: web
        name: web-listed
        namespace: listed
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
          postern.dev/revision: 3c2079179541f746
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: web-listed
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: listed
          gateway.networking.k8s.io/gateway-name: web
        name: web-listed
        namespace: listed
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/managed-by: postern
            gateway.networking.k8s.io/gateway-name: web
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: web-listed
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: old
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: listed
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
                value: "45"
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
              - containerPort: 80
                hostPort: 80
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
            serviceAccountName: web-listed
            terminationGracePeriodSeconds: 57
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: web-listed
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
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: web-listed
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: listed
          gateway.networking.k8s.io/gateway-name: web
        name: web-listed
        namespace: listed
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        - name: tcp-5432
          port: 5432
          protocol: TCP
          targetPort: 5432
        selector:
          app.kubernetes.io/managed-by: postern
          gateway.networking.k8s.io/gateway-name: web
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"daemonSet\":{\"ports\":[80]},\"existingService\":{\"gateway\":\"web\",\"name\":\"old\",\"namespace\":\"listed\",\"selector\":{\"app.kubernetes.io/name\":\"old\"}},\"guards\":{\"class\":\"listed\",\"policyNamespace\":\"listed\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: web-listed
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: listed
          gateway.networking.k8s.io/gateway-name: web
        name: web-listed
        namespace: listed
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
  unlisted/web:
    ca:
      apiVersion: v1
      kind: ConfigMap
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: trust
          app.kubernetes.io/instance: web-unlisted
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: unlisted
          gateway.networking.k8s.io/gateway-name: web
        name: web-unlisted
        namespace: unlisted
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
          postern.dev/revision: 22e2f6df22180e39
        labels:
          app.kubernetes.io/component: data-plane
          app.kubernetes.io/instance: web-unlisted
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: unlisted
          gateway.networking.k8s.io/gateway-name: web
        name: web-unlisted
        namespace: unlisted
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        minReadySeconds: 40
        selector:
          matchLabels:
            app.kubernetes.io/managed-by: postern
            gateway.networking.k8s.io/gateway-name: web
        template:
          metadata:
            annotations:
              postern.dev/controller: postern.dev/gateway-controller
            labels:
              app.kubernetes.io/component: data-plane
              app.kubernetes.io/instance: web-unlisted
              app.kubernetes.io/managed-by: postern
              app.kubernetes.io/name: old
              app.kubernetes.io/part-of: postern
              gateway.networking.k8s.io/gateway-class-name: unlisted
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
            serviceAccountName: web-unlisted
            terminationGracePeriodSeconds: 107
            volumes:
            - configMap:
                items:
                - key: ca.crt
                  path: ca.crt
                name: web-unlisted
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
            maxSurge: 25%
            maxUnavailable: 0
          type: RollingUpdate
    service:
      apiVersion: v1
      kind: Service
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
        labels:
          app.kubernetes.io/component: address
          app.kubernetes.io/instance: web-unlisted
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: unlisted
          gateway.networking.k8s.io/gateway-name: web
        name: web-unlisted
        namespace: unlisted
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
      spec:
        ports:
        - name: tcp-80
          port: 80
          protocol: TCP
          targetPort: 80
        - name: tcp-5432
          port: 5432
          protocol: TCP
          targetPort: 5432
        selector:
          app.kubernetes.io/managed-by: postern
          gateway.networking.k8s.io/gateway-name: web
        type: ClusterIP
    serviceAccount:
      apiVersion: v1
      automountServiceAccountToken: false
      kind: ServiceAccount
      metadata:
        annotations:
          postern.dev/controller: postern.dev/gateway-controller
          postern.dev/listener-limits: "{\"daemonSet\":{\"ports\":null},\"existingService\":{\"gateway\":\"web\",\"name\":\"old\",\"namespace\":\"unlisted\",\"selector\":{\"app.kubernetes.io/name\":\"old\"}},\"guards\":{\"class\":\"unlisted\",\"policyNamespace\":\"unlisted\"}}"
        labels:
          app.kubernetes.io/component: identity
          app.kubernetes.io/instance: web-unlisted
          app.kubernetes.io/managed-by: postern
          app.kubernetes.io/name: postern-dataplane
          app.kubernetes.io/part-of: postern
          gateway.networking.k8s.io/gateway-class-name: unlisted
          gateway.networking.k8s.io/gateway-name: web
        name: web-unlisted
        namespace: unlisted
        ownerReferences:
        - apiVersion: gateway.networking.k8s.io/v1
          controller: true
          kind: Gateway
          name: web
          uid: ""
