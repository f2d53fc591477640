---
# Source: postern/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
  policyTypes: [Ingress]
  ingress:
    # Data planes run in the namespaces of their Gateways.
    - from:
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - { key: gateway.networking.k8s.io/gateway-name, operator: Exists }
      ports:
        - { port: channel }
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - { port: admin }
---
# Source: postern/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  minAvailable: 50%
  # A pod that never gets ready must not keep a node from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
---
# Source: postern/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gatekeeper
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
  annotations:
    example.com/role: gate
automountServiceAccountToken: false
---
# Source: postern/templates/extraobjects.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: 'gate-extra'
---
# Source: postern/templates/grafanadashboards.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: gate-dashboard-gateways
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    grafana_dashboard: "1"
    helm.sh/chart: postern-0.4.0
    team: edge
  annotations:
    grafana_folder: Postern
data:
  postern-gateways.json: |
    {"panels":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":0},"id":1,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (route) (rate(http_server_request_duration_seconds_count{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{route}}","refId":"A"}],"title":"Requests by route","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":0},"id":2,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (route) (rate(http_server_request_duration_seconds_count{gateway=~\"$gateway\",http_response_status_code=~\"5..\"}[$__rate_interval])) / sum by (route) (rate(http_server_request_duration_seconds_count{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{route}}","refId":"A"}],"title":"5xx error rate by route","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":8},"id":3,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.5, sum by (le) (rate(http_server_request_duration_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"p50","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.99, sum by (le) (rate(http_server_request_duration_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"p99","refId":"B"}],"title":"Request duration","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":8},"id":4,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.99, sum by (route, le) (rate(http_server_request_duration_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"{{route}}","refId":"A"}],"title":"Request duration by route (p99)","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":16},"id":5,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (error_type) (rate(http_server_request_duration_seconds_count{gateway=~\"$gateway\",error_type!=\"\"}[$__rate_interval]))","legendFormat":"{{error_type}}","refId":"A"}],"title":"Errors generated by the Gateway, by reason","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":16},"id":6,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (http_response_status_code) (rate(http_server_request_duration_seconds_count{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{http_response_status_code}}","refId":"A"}],"title":"Responses by status","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":24},"id":7,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.99, sum by (backend, le) (rate(http_client_request_duration_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"{{backend}}","refId":"A"}],"title":"Time to response headers by backend (p99)","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":24},"id":8,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_endpoint_tls_handshakes_failed_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"failed TLS handshakes","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_endpoint_connects_failed_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"failed connections","refId":"B"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (backend) (rate(postern_retries_total{gateway=~\"$gateway\"}[$__rate_interval])) \u003e 0","legendFormat":"retries to {{backend}}","refId":"C"}],"title":"Backend retries and connection failures","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":32},"id":9,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"1 - sum by (route) (rate(postern_cache_requests_total{gateway=~\"$gateway\",result=~\"miss|bypass\"}[$__rate_interval])) / sum by (route) (rate(postern_cache_requests_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{route}}","refId":"A"}],"title":"Cache hit ratio by route","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":32},"id":10,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (result, reason) (rate(postern_cache_requests_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{result}} {{reason}}","refId":"A"}],"title":"Cache results, and why responses were not stored","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"bytes"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":40},"id":11,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(postern_cache_limit_bytes{gateway=~\"$gateway\"})","legendFormat":"limit","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (route_namespace) (postern_cache_bytes{gateway=~\"$gateway\"})","legendFormat":"{{route_namespace}}","refId":"B"}],"title":"Cache memory by namespace","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":40},"id":12,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(http_server_request_body_bytes_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"requests","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(http_server_response_body_bytes_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"responses","refId":"B"}],"title":"Body throughput","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":48},"id":13,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(postern_udp_sessions{gateway=~\"$gateway\"})","legendFormat":"UDP sessions","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(http_client_open_connections{gateway=~\"$gateway\"})","legendFormat":"backend connections","refId":"B"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(postern_connections{gateway=~\"$gateway\"})","legendFormat":"client connections","refId":"C"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(http_server_active_requests{gateway=~\"$gateway\"})","legendFormat":"requests","refId":"D"}],"title":"Active requests and connections","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":48},"id":14,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (reason) (rate(postern_connections_refused_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"connections, {{reason}}","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (reason) (rate(postern_datagrams_dropped_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"datagrams, {{reason}}","refId":"B"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_tls_handshakes_failed_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"failed TLS handshakes","refId":"C"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (reason) (rate(postern_requests_malformed_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"malformed requests, {{reason}}","refId":"D"}],"title":"Refused traffic","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":56},"id":15,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (route) (rate(postern_layer4_connection_duration_seconds_count{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{route}}","refId":"A"}],"title":"TCP and TLS connections by route","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"Bps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":56},"id":16,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_layer4_received_bytes_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"from clients","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_layer4_sent_bytes_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"to clients","refId":"B"}],"title":"Layer 4 throughput","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":64},"id":17,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (gateway) (postern_overload_step{gateway=~\"$gateway\"})","legendFormat":"{{gateway}}","refId":"A"}],"title":"Memory overload step (1: no keep-alive, 2: requests refused, 3: connections refused)","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":64},"id":18,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.9, sum by (backend, le) (rate(postern_model_first_byte_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"{{backend}}","refId":"A"}],"title":"Model servers: time to the first byte (p90)","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":72},"id":19,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.9, sum by (backend, le) (rate(postern_model_queue_seconds_bucket{gateway=~\"$gateway\"}[$__rate_interval])))","legendFormat":"{{backend}}","refId":"A"}],"title":"Model servers: time in the queue (p90)","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"percentunit"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":72},"id":20,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (backend) (rate(postern_model_matched_bytes_total{gateway=~\"$gateway\"}[$__rate_interval])) / sum by (backend) (rate(postern_model_prompt_bytes_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{backend}}","refId":"A"}],"title":"Model servers: matched prefixes","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":80},"id":21,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (backend) (rate(postern_picker_failures_total{gateway=~\"$gateway\"}[$__rate_interval]))","legendFormat":"{{backend}}","refId":"A"}],"title":"Model servers: failures of pickers","type":"timeseries"}],"refresh":"30s","schemaVersion":39,"tags":["postern"],"templating":{"list":[{"label":"Data source","name":"datasource","query":"prometheus","type":"datasource"},{"current":{"text":"All","value":"$__all"},"datasource":{"type":"prometheus","uid":"${datasource}"},"definition":"label_values(postern_connections, gateway)","includeAll":true,"label":"Gateway","multi":true,"name":"gateway","query":{"query":"label_values(postern_connections, gateway)","refId":"gateway"},"refresh":2,"sort":1,"type":"query"}]},"time":{"from":"now-3h","to":"now"},"title":"Postern Gateways and routes","uid":"postern-gateways"}
---
# Source: postern/templates/grafanadashboards.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: gate-dashboard-operator
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    grafana_dashboard: "1"
    helm.sh/chart: postern-0.4.0
    team: edge
  annotations:
    grafana_folder: Postern
data:
  postern-operator.json: |
    {"panels":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":0},"id":1,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.5, sum by (le) (rate(postern_config_propagation_seconds_bucket[$__rate_interval])))","legendFormat":"p50","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.99, sum by (le) (rate(postern_config_propagation_seconds_bucket[$__rate_interval])))","legendFormat":"p99","refId":"B"}],"title":"Configuration propagation time","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":0},"id":2,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max(postern_objects{kind=\"Gateway\",state=\"accepted\"})","legendFormat":"accepted","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max(postern_objects{kind=\"Gateway\",state=\"programmed\"})","legendFormat":"programmed","refId":"B"}],"title":"Gateways","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":8},"id":3,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (kind) (postern_objects{state=\"refused\"}) \u003e 0","legendFormat":"{{kind}}","refId":"A"}],"title":"Rejected objects","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":8},"id":4,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"bottomk(10, min by (namespace, secret) (postern_certificate_expiry_timestamp_seconds) - time())","legendFormat":"{{namespace}}/{{secret}}","refId":"A"}],"title":"Time until certificates expire","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":16},"id":5,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (pod) (postern_connected_dataplanes)","legendFormat":"{{pod}}","refId":"A"}],"title":"Connected data planes","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":16},"id":6,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_config_rejects_total[$__rate_interval]))","legendFormat":"rejected resources","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(rate(postern_config_pushes_total[$__rate_interval]))","legendFormat":"updates","refId":"B"}],"title":"Configuration sent to data planes","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":24},"id":7,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (pod) (leader_election_master_status and on (instance) postern_api_available)","legendFormat":"{{pod}}","refId":"A"}],"title":"Leader replica","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":24},"id":8,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (pod) (postern_api_available)","legendFormat":"{{pod}}","refId":"A"}],"title":"Replicas that reach the API server","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"reqps"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":32},"id":9,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (method, code) (rate(rest_client_requests_total[$__rate_interval]) and on (instance) postern_api_available)","legendFormat":"{{method}} {{code}}","refId":"A"}],"title":"Requests to the API server by status","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"ops"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":32},"id":10,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (kind, result) (rate(postern_status_writes_total[$__rate_interval]))","legendFormat":"status of {{kind}}, {{result}}","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum by (kind, result) (rate(postern_workload_writes_total[$__rate_interval]))","legendFormat":"{{kind}}, {{result}}","refId":"B"}],"title":"Writes to the cluster","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"s"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":0,"y":40},"id":11,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.5, sum by (le) (rate(postern_translation_seconds_bucket[$__rate_interval])))","legendFormat":"p50","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"histogram_quantile(0.99, sum by (le) (rate(postern_translation_seconds_bucket[$__rate_interval])))","legendFormat":"p99","refId":"B"}],"title":"Translation duration","type":"timeseries"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"fieldConfig":{"defaults":{"unit":"short"},"overrides":[]},"gridPos":{"h":8,"w":12,"x":12,"y":40},"id":12,"options":{"tooltip":{"mode":"multi","sort":"desc"}},"targets":[{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (kind) (postern_forbidden_kinds)","legendFormat":"no RBAC permission for {{kind}}","refId":"A"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"sum(increase(postern_translation_panics_total[$__rate_interval]))","legendFormat":"translation panics","refId":"B"},{"datasource":{"type":"prometheus","uid":"${datasource}"},"expr":"max by (kind) (postern_contended_objects) \u003e 0","legendFormat":"{{kind}} reverted by another controller","refId":"C"}],"title":"Operator problems","type":"timeseries"}],"refresh":"30s","schemaVersion":39,"tags":["postern"],"templating":{"list":[{"label":"Data source","name":"datasource","query":"prometheus","type":"datasource"}]},"time":{"from":"now-3h","to":"now"},"title":"Postern operator","uid":"postern-operator"}
---
# Source: postern/templates/rbac/authenticator.yaml
# Verifies the tokens that data planes present.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate:authenticator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
---
# Source: postern/templates/rbac/deployer.yaml
# Manages data planes, in all namespaces or only in those of rbac.gatewayNamespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate:deployer
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [apps]
    resources: [daemonsets, deployments]
    verbs: [create, patch, delete]
  # ConfigMaps hold the CA bundle that data planes trust.
  - apiGroups: [""]
    resources: [configmaps, serviceaccounts, services]
    verbs: [create, patch, delete]
  # Where PosternParameters or networkPolicy.dataPlanes ask for them.
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch, delete]
---
# Source: postern/templates/rbac/reader.yaml
# Reads the objects that configuration is made of. With watchNamespaces, only those that have no namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate:reader
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [""]
    resources: [configmaps, services]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  - apiGroups: [agentgateway.dev]
    resources: [agentgatewaypolicies]
    verbs: [list, watch]
  - apiGroups: [alb.networking.azure.io]
    resources: [frontendtlspolicies, webapplicationfirewallpolicy]
    verbs: [list, watch]
  - apiGroups: [apisix.apache.org]
    resources: [httproutepolicies]
    verbs: [list, watch]
  - apiGroups: [application-networking.k8s.aws]
    resources: [iamauthpolicies]
    verbs: [list, watch]
  - apiGroups: [certificates.k8s.io]
    resources: [clustertrustbundles]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [extensions.istio.io]
    resources: [wasmplugins]
    verbs: [list, watch]
  - apiGroups: [gateway.envoyproxy.io]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.kgateway.dev]
    resources: [httplistenerpolicies, listenerpolicies, trafficpolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, listenersets, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [referencegrants]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.nginx.org]
    resources: [clientsettingspolicies, ratelimitpolicies, snippetspolicies, wafpolicies]
    verbs: [list, watch]
  - apiGroups: [gateway.solo.io]
    resources: [httplisteneroptions, listeneroptions, routeoptions, virtualhostoptions]
    verbs: [list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [kuadrant.io]
    resources: [authpolicies, ratelimitpolicies, tokenratelimitpolicies]
    verbs: [list, watch]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [serviceimports]
    verbs: [list, watch]
  - apiGroups: [networking.gke.io]
    resources: [gcpauthzpolicies, gcpbackendpolicies, gcpgatewaypolicies, gcptrafficextensions]
    verbs: [list, watch]
  - apiGroups: [networking.istio.io]
    resources: [envoyfilters]
    verbs: [list, watch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
  - apiGroups: [postern.dev]
    resources: [posternparameters]
    verbs: [list, watch]
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies, requestauthentications]
    verbs: [list, watch]
  # The current state of the data planes. Their Services and ConfigMaps are among the kinds above.
  - apiGroups: [apps]
    resources: [daemonsets, deployments]
    verbs: [get, list, watch]
  # The pods of its DaemonSets, whose nodes are the addresses of their Gateways.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
  # A CRD says whether its kind is installed, and its annotations name the release and the channel of the Gateway API.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [accesspolicies.postern.dev, agentgatewaypolicies.agentgateway.dev, authorizationpolicies.security.istio.io, authpolicies.kuadrant.io, backendpolicies.postern.dev, backendtlspolicies.gateway.networking.k8s.io, backendtrafficpolicies.gateway.envoyproxy.io, clientsettingspolicies.gateway.nginx.org, clienttrafficpolicies.gateway.envoyproxy.io, envoyextensionpolicies.gateway.envoyproxy.io, envoyfilters.networking.istio.io, envoypatchpolicies.gateway.envoyproxy.io, frontendtlspolicies.alb.networking.azure.io, gatewayclasses.gateway.networking.k8s.io, gateways.gateway.networking.k8s.io, gcpauthzpolicies.networking.gke.io, gcpbackendpolicies.networking.gke.io, gcpgatewaypolicies.networking.gke.io, gcptrafficextensions.networking.gke.io, grpcroutes.gateway.networking.k8s.io, httpfilters.postern.dev, httplisteneroptions.gateway.solo.io, httplistenerpolicies.gateway.kgateway.dev, httproutepolicies.apisix.apache.org, httproutes.gateway.networking.k8s.io, iamauthpolicies.application-networking.k8s.aws, inferencepools.inference.networking.k8s.io, listeneroptions.gateway.solo.io, listenerpolicies.gateway.kgateway.dev, listenersets.gateway.networking.k8s.io, posternparameters.postern.dev, ratelimitpolicies.gateway.nginx.org, ratelimitpolicies.kuadrant.io, ratelimitpolicies.postern.dev, referencegrants.gateway.networking.k8s.io, requestauthentications.security.istio.io, routeoptions.gateway.solo.io, securitypolicies.gateway.envoyproxy.io, serviceimports.multicluster.x-k8s.io, snippetspolicies.gateway.nginx.org, tcproutes.gateway.networking.k8s.io, tlsroutes.gateway.networking.k8s.io, tokenratelimitpolicies.kuadrant.io, trafficpolicies.gateway.kgateway.dev, trafficpolicies.postern.dev, udproutes.gateway.networking.k8s.io, virtualhostoptions.gateway.solo.io, wafpolicies.gateway.nginx.org, wasmplugins.extensions.istio.io, webapplicationfirewallpolicy.alb.networking.azure.io, xbackends.gateway.networking.x-k8s.io, xbackendtrafficpolicies.gateway.networking.x-k8s.io, xtelemetrypolicies.gateway.networking.x-k8s.io]
    verbs: [get]
---
# Source: postern/templates/rbac/status.yaml
# Writes the status of objects, and Events about them. Of their other fields it needs one: the finalizer that keeps a GatewayClass
# from being deleted while Gateways use it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate:status
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies/status, gatewayclasses/status, gateways/status, grpcroutes/status, httproutes/status, listenersets/status, tcproutes/status, tlsroutes/status, udproutes/status]
    verbs: [patch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends/status, xbackendtrafficpolicies/status, xtelemetrypolicies/status]
    verbs: [patch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools/status]
    verbs: [patch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies/status, backendpolicies/status, httpfilters/status, ratelimitpolicies/status, trafficpolicies/status]
    verbs: [patch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses]
    verbs: [patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
# Source: postern/templates/rbac/teams.yaml
# Writes routes and the policies of their Services, but nothing that could change a Gateway or its guards.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate-route-author
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, grpcroutes, httproutes, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackendtrafficpolicies]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, listenersets, referencegrants]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, posternparameters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/teams.yaml
# Writes all kinds of the Gateway API and of Postern that have a namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate-gateway-owner
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gateways, grpcroutes, httproutes, listenersets, referencegrants, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [postern.dev]
    resources: [accesspolicies, backendpolicies, httpfilters, posternparameters, ratelimitpolicies, trafficpolicies]
    verbs: [get, list, watch, create, update, patch, delete]
---
# Source: postern/templates/rbac/teams.yaml
# Extends the role view, and so edit and admin, to the Gateway API. The chart postern-crds does that for Postern's own kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: postern-system:gate-viewer
  labels:
    app.kubernetes.io/component: team-role
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    team: edge
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses, gateways, grpcroutes, httproutes, listenersets, referencegrants, tcproutes, tlsroutes, udproutes]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xbackends, xbackendtrafficpolicies, xtelemetrypolicies]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
---
# Source: postern/templates/rbac/authenticator.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:gate:authenticator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:gate:authenticator
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/reader.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:gate:reader
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:gate:reader
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/status.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: postern-system:gate:status
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:gate:status
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/own.yaml
# The operator's own objects in its own namespace: the Lease of the leader, and the Secret with its CA.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  # RBAC cannot restrict creation by name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [gate]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [gate-authority]
    verbs: [get, update]
---
# Source: postern/templates/rbac/secrets.yaml
# Reads the Secrets that rbac.secrets leaves to the operator in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:gate:secrets
  namespace: "bakery"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["web"]
    verbs: [list, watch]
---
# Source: postern/templates/rbac/secrets.yaml
# Reads the Secrets that rbac.secrets leaves to the operator in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: postern-system:gate:secrets
  namespace: "cafe"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["web","admin"]
    verbs: [list, watch]
---
# Source: postern/templates/rbac/deployer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:gate:deployer
  namespace: "cafe"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:gate:deployer
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/deployer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:gate:deployer
  namespace: "bakery"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: postern-system:gate:deployer
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/own.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gate
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/secrets.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:gate:secrets
  namespace: "bakery"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: postern-system:gate:secrets
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/rbac/secrets.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: postern-system:gate:secrets
  namespace: "cafe"
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: postern-system:gate:secrets
subjects:
  - kind: ServiceAccount
    name: gatekeeper
    namespace: postern-system
---
# Source: postern/templates/service.yaml
# The channel from which data planes get their configuration.
apiVersion: v1
kind: Service
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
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
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  replicas: 3
  revisionHistoryLimit: 2
  minReadySeconds: 40
  strategy:
    type: Recreate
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
        sidecar.istio.io/inject: "true"
        team: edge
        tier: control
      annotations:
        example.com/scrape: "yes"
    spec:
      serviceAccountName: gatekeeper
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      imagePullSecrets:
        - name: mirror
      priorityClassName: system-cluster-critical
      nodeSelector:
        example.com/pool: system
        kubernetes.io/os: linux
      affinity:
        nodeAffinity: {}
      tolerations:
      - key: control
        operator: Exists
      - key: node.kubernetes.io/not-ready
        operator: Exists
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
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
      containers:
        - name: operator
          image: registry.example.com/mirror/postern@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          args:
            - operator
            - --controller-name=example.com/gate
            - --image=registry.example.com/mirror/postern@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
            - --image-pull-policy=Always
            - --image-pull-secret=mirror
            - --service-type=ClusterIP
            - --concurrent-rollouts=20
            - --expressions-per-namespace=500
            - --listeners-per-namespace=100
            - --routes-per-namespace=1000
            - --rules-per-namespace=2000000
            - --secret-bytes-per-namespace=67108864
            - --total-secret-bytes=134217728
            - --secrets=cafe/web
            - --secrets=cafe/admin
            - --secrets=bakery/web
            - "--metrics-from=[{\"namespaceSelector\":{\"matchLabels\":{\"kubernetes.io/metadata.name\":\"monitoring\"}}}]"
            - --channel-address=[::]:15010
            - --channel-service=gate.postern-system.svc:15010
            - --admin=[::]:9021
            - --leader-election=true
            - --log-format=json
            - --tracing-endpoint=http://collector.telemetry:4317
            - --tracing-sampling-rate=10
            - --extra
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: RUST_LOG
              value: "debug"
            - name: EXTRA
              value: "1"
          ports:
            - { name: channel, containerPort: 15010 }
            - { name: admin, containerPort: 9021 }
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
              cpu: 1
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - mountPath: /extra
              name: extra
      volumes:
        - emptyDir: {}
          name: extra
---
# Source: postern/templates/gatewayclass.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: gate
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
    tier: public
  annotations:
    example.com/owner: edge
    helm.sh/resource-policy: keep
    meta.helm.sh/release-namespace: postern-system
spec:
  controllerName: example.com/gate
  description: A data plane of its own for every Gateway, by Postern
  parametersRef:
    group: postern.dev
    kind: PosternParameters
    name: gate
    namespace: edge
---
# Source: postern/templates/podmonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    prometheus: main
    team: edge
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: postern
      app.kubernetes.io/instance: postern
      app.kubernetes.io/component: operator
  podMetricsEndpoints:
    - port: admin
      # The namespace of a certificate is not that of the operator.
      honorLabels: true
---
# Source: postern/templates/podmonitor.yaml
# For the data planes of all Gateways, in all namespaces.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: gate-gateways
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    prometheus: main
    team: edge
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: postern
  podTargetLabels:
    - gateway.networking.k8s.io/gateway-name
    - gateway.networking.k8s.io/gateway-class-name
  podMetricsEndpoints:
    - port: admin
      # NAMESPACE/NAME, as `postern serve` has it.
      relabelings:
        - sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_gateway_networking_k8s_io_gateway_name]
          separator: /
          targetLabel: gateway
---
# Source: postern/templates/prometheusrule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: gate
  namespace: postern-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    prometheus: main
    team: edge
spec:
  # The chart's alerts. docs/guides/troubleshooting.md says what to do about each. Other programs export metrics with the same names,
  # so some expressions also require a metric or a label that only Postern has.
  groups:
    - name: postern
      rules:
        - alert: PosternHasNoLeader
          expr: absent(leader_election_master_status == 1 and on (instance) postern_api_available)
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: The Postern operator has no leader
            description: Gateways keep serving traffic, but their Deployments, Services and statuses are not updated.
        - alert: PosternIsStale
          expr: max by (namespace, pod) (postern_watch_age_seconds) > 120
          for: 3m
          labels: { severity: critical }
          annotations:
            summary: 'The operator {{ $labels.pod }} has had no watch updates from the API server for {{ $value | humanizeDuration }}'
            description: Its view of at least one resource kind is stale, so data planes may send requests to pods that no longer exist.
        - alert: PosternChangesAreWaiting
          expr: max by (namespace, pod) (postern_waiting_change_age_seconds) > 120
          for: 3m
          labels: { severity: critical }
          annotations:
            summary: 'A change has been waiting in the operator {{ $labels.pod }} for {{ $value | humanizeDuration }}'
            description: New and edited objects are not served until the operator can read all resource kinds that may affect them.
        - alert: PosternPodIsCutOff
          expr: max by (gateway, namespace, pod) (postern_config_disconnected_seconds) > 20
          labels: { severity: critical }
          annotations:
            summary: 'The data plane {{ $labels.pod }} has not heard from the operator for {{ $value | humanizeDuration }}'
            description: It keeps serving its last routes, policies, endpoints and certificates.
        - alert: PosternGatewayNotProgrammed
          expr: >-
            max by (namespace) (postern_objects{kind="Gateway",state="accepted"})
            - max by (namespace) (postern_objects{kind="Gateway",state="programmed"}) > 0
          for: 15m
          labels: { severity: critical }
          annotations:
            summary: '{{ $value }} accepted Gateways are not programmed'
            description: They have no address or no ready pod, or their data plane rejected part of the configuration.
        - alert: PosternAnswersErrors
          expr: >-
            sum by (gateway) (rate(http_server_request_duration_seconds_count{gateway!="",http_response_status_code=~"5..",error_type!=""}[5m]))
            / sum by (gateway) (rate(http_server_request_duration_seconds_count[5m])) > 0.05
          for: 10m
          labels: { severity: critical }
          annotations:
            summary: 'Gateway {{ $labels.gateway }} generates 5xx errors for {{ $value | humanizePercentage }} of its requests'
            description: Backends are missing, down or too slow. Errors returned by the backends themselves are not counted.
        - alert: PosternIsOverloaded
          expr: max by (gateway) (postern_overload_step) >= 2
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: 'Gateway {{ $labels.gateway }} refuses requests because it is low on memory'
            description: A data plane pod uses at least 90% of its memory limit. Raise the limit or add replicas.
        - alert: PosternCertificateEnds
          expr: min by (namespace, secret) (postern_certificate_expiry_timestamp_seconds) - time() < 7 * 24 * 3600
          for: 1h
          labels: { severity: warning }
          annotations:
            summary: 'The certificate in Secret {{ $labels.namespace }}/{{ $labels.secret }} expires in {{ $value | humanizeDuration }}'
            description: Renew the certificate. Clients will reject it once it has expired.
---
# Source: postern/templates/admissionpolicy.yaml
# The operator writes only what belongs to a Gateway, an XBackend or an InferencePool.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.gate.workloads
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: ["", apps, autoscaling, networking.k8s.io, policy]
        apiVersions: ["*"]
        resources: [configmaps, daemonsets, deployments, horizontalpodautoscalers, networkpolicies, poddisruptionbudgets, serviceaccounts, services]
        operations: [CREATE, UPDATE, DELETE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:gatekeeper'
  validations:
    # An object without an owner may be adopted if it has the marks of this installation, by the Gateway that its label names. The
    # label has a hash in place of the end of a long name.
    - expression: >-
        oldObject == null || has(oldObject.metadata.ownerReferences) && oldObject.metadata.ownerReferences.exists(owner,
        owner.kind in ['Gateway', 'XBackend'] && owner.apiVersion.startsWith('gateway.networking.')
        || owner.kind == 'InferencePool' && owner.apiVersion.startsWith('inference.networking.k8s.io/'))
        || object != null && !has(oldObject.metadata.ownerReferences)
        && has(oldObject.metadata.annotations) && 'postern.dev/controller' in oldObject.metadata.annotations
        && oldObject.metadata.annotations['postern.dev/controller'] == "example.com/gate"
        && has(oldObject.metadata.labels) && 'app.kubernetes.io/managed-by' in oldObject.metadata.labels
        && oldObject.metadata.labels['app.kubernetes.io/managed-by'] == 'postern'
        && has(object.metadata.ownerReferences) && object.metadata.ownerReferences.all(owner,
        'gateway.networking.k8s.io/gateway-name' in oldObject.metadata.labels
        ? owner.kind == 'Gateway'
        && (owner.name == oldObject.metadata.labels['gateway.networking.k8s.io/gateway-name'] || size(owner.name) > 63)
        : owner.kind == 'XBackend' && oldObject.metadata.name.startsWith('xbackend-')
        || owner.kind == 'InferencePool' && oldObject.metadata.name.startsWith('inferencepool-'))
      message: the Postern operator may change or delete only an object that belongs to a Gateway, an XBackend or an InferencePool
    - expression: >-
        object == null || has(object.metadata.ownerReferences) && object.metadata.ownerReferences.exists(owner,
        owner.kind in ['Gateway', 'XBackend'] && owner.apiVersion.startsWith('gateway.networking.')
        || owner.kind == 'InferencePool' && owner.apiVersion.startsWith('inference.networking.k8s.io/'))
      message: the Postern operator may create only an object that belongs to a Gateway, an XBackend or an InferencePool
    # A pod gets the cloud identity of the ServiceAccount that it is named after, and the most powerful ones are in these namespaces.
    # An existing object cannot change its name, so it may still be updated and deleted.
    - expression: >-
        oldObject != null || !(request.namespace in ["kube-system","kube-public","kube-node-lease"])
      message: >-
        the Postern operator may not create objects in a system namespace; move the Gateway or backend to another namespace,
        or remove this one from the chart value admissionPolicy.systemNamespaces
    # Nodes send the traffic for an external IP to the Service that names it, whoever has the address (CVE-2020-8554).
    - expression: >-
        object == null || !has(object.spec) || !has(object.spec.externalIPs) || object.spec.externalIPs.all(address,
        address in []
        || oldObject != null && has(oldObject.spec.externalIPs) && address in oldObject.spec.externalIPs)
      message: this external IP is not allowed for the Postern operator; add it to the chart value admissionPolicy.externalIPs
---
# Source: postern/templates/admissionpolicy.yaml
# The operator's pods run the data plane and nothing else: with the image of this release, without a token for the API server, and
# without Secrets. What an object has already may stay, such as its image until its rollout, or what somebody else has added.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.gate.pods
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: ["*"]
        resources: [daemonsets, deployments]
        operations: [CREATE, UPDATE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:gatekeeper'
  variables:
    - name: pod
      expression: object.spec.template.spec
    # The data plane's container, as a list of one.
    - name: own
      expression: variables.pod.containers.filter(it, it.name == 'postern')
    # That container and its pod before an update. Both lists are empty for a new object, and for one that ran no data plane.
    - name: earlier
      expression: "oldObject == null ? [] : oldObject.spec.template.spec.containers.filter(it, it.name == 'postern')"
    - name: before
      expression: variables.earlier.map(it, oldObject.spec.template.spec)
  validations:
    - expression: has(variables.pod.serviceAccountName) && variables.pod.serviceAccountName == object.metadata.name
      message: data planes must run as the ServiceAccount that has the name of their Deployment or DaemonSet
    - expression: has(variables.pod.automountServiceAccountToken) && !variables.pod.automountServiceAccountToken
      message: data planes must have no token for the API server (automountServiceAccountToken must be false)
    - expression: >-
        !(has(variables.pod.hostNetwork) && variables.pod.hostNetwork)
        && !(has(variables.pod.hostPID) && variables.pod.hostPID)
        && !(has(variables.pod.hostIPC) && variables.pod.hostIPC)
        && !(has(variables.pod.volumes) && variables.pod.volumes.exists(it, has(it.hostPath)))
      message: data planes must not use hostNetwork, hostPID, hostIPC or hostPath volumes
    - expression: >-
        variables.own.all(it, !has(it.ports) || it.ports.all(port, !has(port.hostPort)
        || request.resource.resource == 'daemonsets' && port.hostPort in [53]
        || variables.earlier.exists(old, has(old.ports) && port in old.ports)))
      message: only DaemonSets may use host ports, and each port must be listed in the chart value admissionPolicy.hostPorts
    - expression: >-
        !has(variables.pod.initContainers) && size(variables.own) == 1
        && variables.pod.containers.all(it, it.name == 'postern' || variables.before.exists(old, it in old.containers))
      message: data planes must have exactly one container, named postern, and no init containers
    - expression: >-
        variables.own.all(it, it.image == "registry.example.com/mirror/postern@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
        || it.image.startsWith("mirror.example.com/postern@")
        || variables.earlier.exists(old, old.image == it.image))
      message: >-
        data planes must run the image registry.example.com/mirror/postern@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef, or keep their current image.
        If a webhook rewrites images, set the chart value admissionPolicy.imagePrefixes
    - expression: >-
        variables.own.all(it, has(it.command) && it.command == ['/postern-dataplane']
        && (!has(it.args) || variables.earlier.exists(old, has(old.args) && old.args == it.args)))
      message: data planes must run the command /postern-dataplane without arguments
    - expression: >-
        variables.own.all(it, true
        && !(has(it.livenessProbe) && (has(it.livenessProbe.exec)
        || has(it.livenessProbe.httpGet) && has(it.livenessProbe.httpGet.host)
        || has(it.livenessProbe.tcpSocket) && has(it.livenessProbe.tcpSocket.host)))
        && !(has(it.readinessProbe) && (has(it.readinessProbe.exec)
        || has(it.readinessProbe.httpGet) && has(it.readinessProbe.httpGet.host)
        || has(it.readinessProbe.tcpSocket) && has(it.readinessProbe.tcpSocket.host)))
        && !(has(it.startupProbe) && (has(it.startupProbe.exec)
        || has(it.startupProbe.httpGet) && has(it.startupProbe.httpGet.host)
        || has(it.startupProbe.tcpSocket) && has(it.startupProbe.tcpSocket.host)))
        && !(has(it.lifecycle) && has(it.lifecycle.postStart) && (has(it.lifecycle.postStart.exec)
        || has(it.lifecycle.postStart.httpGet) && has(it.lifecycle.postStart.httpGet.host)
        || has(it.lifecycle.postStart.tcpSocket) && has(it.lifecycle.postStart.tcpSocket.host)))
        && !(has(it.lifecycle) && has(it.lifecycle.preStop) && (has(it.lifecycle.preStop.exec)
        || has(it.lifecycle.preStop.httpGet) && has(it.lifecycle.preStop.httpGet.host)
        || has(it.lifecycle.preStop.tcpSocket) && has(it.lifecycle.preStop.tcpSocket.host))))
      message: probes and lifecycle hooks of data planes must not use exec or set a host
    - expression: >-
        !has(variables.pod.volumes) || variables.pod.volumes.all(it,
        it.name == 'ca' && has(it.configMap) && it.configMap.name == object.metadata.name
        && has(it.configMap.items) && it.configMap.items.all(item, item.key == 'ca.crt')
        || it.name == 'token' && has(it.projected) && it.projected.sources.all(source, has(source.serviceAccountToken)
        && has(source.serviceAccountToken.audience) && source.serviceAccountToken.audience == 'postern')
        || it.name in ['state', 'uploads'] && has(it.emptyDir)
        || variables.before.exists(old, has(old.volumes) && it in old.volumes))
      message: the volumes of data planes are limited to their CA bundle, a token for the audience postern, and emptyDirs
    # A ConfigMap that is mounted over the program would replace it.
    - expression: >-
        variables.own.all(it, !has(it.volumeDevices) && (!has(it.volumeMounts) || it.volumeMounts.all(mount,
        mount.name + ':' + mount.mountPath in ['ca:/etc/postern', 'token:/var/run/secrets/postern', 'state:/var/lib/postern',
        'uploads:/tmp']
        || variables.earlier.exists(old, has(old.volumeMounts) && mount in old.volumeMounts))))
      message: data planes must mount their volumes at the default paths
    # A data plane sends the file that POSTERN_TOKEN names to its operator.
    - expression: >-
        variables.own.all(it,
        (!has(it.envFrom) || variables.earlier.exists(old, has(old.envFrom) && old.envFrom == it.envFrom))
        && (!has(it.env) || it.env.all(entry,
        (entry.name != 'POSTERN_TOKEN' || has(entry.value) && entry.value == '/var/run/secrets/postern/token')
        && (!has(entry.valueFrom) || has(entry.valueFrom.fieldRef) || has(entry.valueFrom.resourceFieldRef)
        || variables.earlier.exists(old, has(old.env) && entry in old.env)))))
      message: the environment of data planes must take nothing from Secrets or ConfigMaps, and must not change POSTERN_TOKEN
    - expression: >-
        variables.pod.containers.all(it, has(it.securityContext)
        && has(it.securityContext.allowPrivilegeEscalation) && !it.securityContext.allowPrivilegeEscalation)
        && variables.own.all(it, !(has(it.securityContext.privileged) && it.securityContext.privileged)
        && has(it.securityContext.capabilities) && !has(it.securityContext.capabilities.add)
        && has(it.securityContext.capabilities.drop) && 'ALL' in it.securityContext.capabilities.drop
        && !has(it.securityContext.procMount))
      message: data planes must drop all capabilities, and must not be privileged or able to gain privileges
    - expression: >-
        has(variables.pod.securityContext) && has(variables.pod.securityContext.runAsNonRoot)
        && has(variables.pod.securityContext.seccompProfile)
        && ((!has(variables.pod.securityContext.runAsNonRoot) || variables.pod.securityContext.runAsNonRoot)
        && !(has(variables.pod.securityContext.seccompProfile) && variables.pod.securityContext.seccompProfile.type == 'Unconfined')
        && !(has(variables.pod.securityContext.appArmorProfile) && variables.pod.securityContext.appArmorProfile.type == 'Unconfined')
        && !(has(variables.pod.securityContext.seLinuxOptions) && (has(variables.pod.securityContext.seLinuxOptions.type)
        || has(variables.pod.securityContext.seLinuxOptions.user) || has(variables.pod.securityContext.seLinuxOptions.role))))
        && variables.own.all(it, !has(it.securityContext) || (!has(it.securityContext.runAsNonRoot) || it.securityContext.runAsNonRoot)
        && !(has(it.securityContext.seccompProfile) && it.securityContext.seccompProfile.type == 'Unconfined')
        && !(has(it.securityContext.appArmorProfile) && it.securityContext.appArmorProfile.type == 'Unconfined')
        && !(has(it.securityContext.seLinuxOptions) && (has(it.securityContext.seLinuxOptions.type)
        || has(it.securityContext.seLinuxOptions.user) || has(it.securityContext.seLinuxOptions.role))))
        && !(has(object.spec.template.metadata.annotations) && object.spec.template.metadata.annotations.exists(key,
        key.startsWith('container.apparmor.security.beta.kubernetes.io/')
        && object.spec.template.metadata.annotations[key] == 'unconfined'))
      message: data planes must run neither as root nor unconfined (seccomp, AppArmor, SELinux)
---
# Source: postern/templates/admissionpolicy.yaml
# The operator writes the status and the finalizer of GatewayClasses, and never what they say.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: postern-system.gate.classes
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups: [gateway.networking.k8s.io]
        apiVersions: ["*"]
        resources: [gatewayclasses]
        operations: [UPDATE]
        scope: "*"
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:postern-system:gatekeeper'
  validations:
    - expression: object.spec == oldObject.spec
      message: the Postern operator may not change the spec of a GatewayClass
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.gate.workloads
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  policyName: postern-system.gate.workloads
  validationActions: [Deny]
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.gate.pods
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  policyName: postern-system.gate.pods
  validationActions: [Deny]
---
# Source: postern/templates/admissionpolicy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: postern-system.gate.classes
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: postern
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: postern
    app.kubernetes.io/part-of: postern
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: postern-0.4.0
    team: edge
spec:
  policyName: postern-system.gate.classes
  validationActions: [Deny]
