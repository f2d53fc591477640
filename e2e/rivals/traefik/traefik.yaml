# One shared Traefik with only the provider for the Gateway API, under the conditions in ../postern/values.yaml. What has no flag
# has its default. `setup` fills in PAUSE.
apiVersion: v1
kind: Namespace
metadata: { name: traefik }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: traefik, namespace: traefik }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: traefik }
rules:
  - { apiGroups: [""], resources: [configmaps, namespaces, secrets, services], verbs: [list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  - { apiGroups: [certificates.k8s.io], resources: [clustertrustbundles], verbs: [list, watch] }
  - { apiGroups: [gateway.networking.k8s.io], resources: ["*"], verbs: [list, watch] }
  - { apiGroups: [gateway.networking.k8s.io], resources: ["*/status"], verbs: [update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: traefik }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik }
subjects: [{ kind: ServiceAccount, name: traefik, namespace: traefik }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: traefik, namespace: traefik }
spec:
  replicas: 1
  selector: { matchLabels: { app.kubernetes.io/name: traefik } }
  template:
    metadata: { labels: { app.kubernetes.io/name: traefik } }
    spec:
      serviceAccountName: traefik
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
        # An entry point must have the port of its listener.
        sysctls: [{ name: net.ipv4.ip_unprivileged_port_start, value: "80" }]
      containers:
        - name: traefik
          image: localhost/traefik:rivals
          imagePullPolicy: IfNotPresent
          args:
            - --global.checknewversion=false
            - --global.sendanonymoususage=false
            - --entrypoints.web.address=:80
            - --entrypoints.websecure.address=:443
            - --entrypoints.traefik.address=:9000
            - --ping=true
            # The default of 200 is less than the connections of the test `traffic`, which has one endpoint.
            - --serverstransport.maxidleconnsperhost=1024
            # The other two record metrics by default, and so does Traefik's chart.
            - --metrics.prometheus=true
            - --providers.providersthrottleduration=PAUSE
            # It builds no configuration while it writes statuses, by default 50 a second.
            - --providers.kubernetesgateway.qps=-1
            - --providers.kubernetesgateway.statusaddress.service.namespace=traefik
            - --providers.kubernetesgateway.statusaddress.service.name=traefik
          env: [{ name: GOMAXPROCS, value: "2" }]
          # This pod is both planes, so it requests as much as two.
          resources: { requests: { cpu: 200m, memory: 512Mi }, limits: { memory: 16Gi } }
          readinessProbe: { httpGet: { path: /ping, port: 9000 }, timeoutSeconds: 5 }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: traefik, namespace: traefik }
spec:
  type: LoadBalancer
  selector: { app.kubernetes.io/name: traefik }
  ports: [{ name: web, port: 80 }, { name: websecure, port: 443 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: traefik }
spec: { controllerName: traefik.io/gateway-controller }
