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
