---
# Source: postern/templates/service.yaml
# The channel from which data planes get their configuration.
apiVersion: v1
kind: Service
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  type: ClusterIP
  # Headless, since a data plane reports to every replica.
  clusterIP: None
  selector:
    app.kubernetes.io/name: postern
    app.kubernetes.io/instance: postern
    app.kubernetes.io/component: operator
  ports:
    - { name: channel, port: 15010, targetPort: channel }
---
# Source: postern/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: postern
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
spec:
  replicas: 1
  revisionHistoryLimit: 10
  minReadySeconds: 40
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: postern
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: postern
        app.kubernetes.io/part-of: postern
        app.kubernetes.io/version: 0.4.0
        helm.sh/chart: postern-0.4.0
        # Istio's sidecar listens on port 15021, too.
        sidecar.istio.io/inject: "false"
    spec:
      serviceAccountName: mine
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: operator
                  app.kubernetes.io/instance: postern
                  app.kubernetes.io/name: postern
              matchLabelKeys:
              - pod-template-hash
              topologyKey: topology.kubernetes.io/zone
            weight: 100
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 30
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: operator
            app.kubernetes.io/instance: postern
            app.kubernetes.io/name: postern
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: operator
          image: localhost/postern:0.4.0
          imagePullPolicy: IfNotPresent
          args:
            - operator
            - --controller-name=postern.dev/gateway-controller
            - --image=localhost/postern:0.4.0
            - --image-pull-policy=IfNotPresent
            - --service-type=LoadBalancer
            - --concurrent-rollouts=5
            - --expressions-per-namespace=10000
            - --listeners-per-namespace=5000
            - --routes-per-namespace=25000
            - --rules-per-namespace=50000
            - --secret-bytes-per-namespace=67108864
            - --secrets
            - --channel-address=[::]:15010
            - --channel-service=postern.postern-system.svc:15010
            - --admin=[::]:15021
            - --leader-election=false
            - --log-format=text
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: RUST_LOG
              value: "info"
          ports:
            - { name: channel, containerPort: 15010 }
            - { name: admin, containerPort: 15021 }
          # A slow start must not cause a restart.
          startupProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 10
            failureThreshold: 3
          # Ready to serve configuration, which every replica does. Only the leader writes.
          readinessProbe:
            httpGet: { path: /readyz, port: admin }
            periodSeconds: 2
            failureThreshold: 2
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
