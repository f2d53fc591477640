# What is worth waking somebody up for. Each alert has a section in docs/guides/troubleshooting.md that says what to do. Others export metrics
# of the same names, too, so some expressions ask for one or a label that only Postern has.
groups:
  - name: postern
    rules:
      - alert: PosternHasNoLeader
        expr: absent(leader_election_master_status == 1 and on (instance) postern_api_available)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No operator of Postern leads
          description: Gateways serve what they had, and nobody makes changes to pods, addresses and statuses.
      - alert: PosternIsStale
        expr: max by (namespace, pod) (postern_watch_age_seconds) > 120
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'The operator {{ $labels.pod }} has had no news of some kinds for {{ $value | humanizeDuration }}'
          description: Its data planes get no changes of them, so requests may go to pods that are gone.
      - alert: PosternGatewayNotProgrammed
        expr: >-
          max by (namespace) (postern_objects{kind="Gateway",state="accepted"})
          - max by (namespace) (postern_objects{kind="Gateway",state="programmed"}) > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} valid Gateways are not served'
          description: They lack an address or a ready data plane, or their data planes refuse something.
      - alert: PosternAnswersErrors
        expr: >-
          sum by (gateway) (rate(http_server_request_duration_seconds_count{gateway!="",http_response_status_code=~"5..",error_type!=""}[5m]))
          / sum by (gateway) (rate(http_server_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: 'Gateway {{ $labels.gateway }} answers {{ $value | humanizePercentage }} of all requests with errors of its own'
          description: Backends are missing, down or too slow. Errors that backends answer themselves do not count.
      - alert: PosternIsOverloaded
        expr: max by (gateway) (postern_overload_step) >= 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Gateway {{ $labels.gateway }} refuses requests for want of memory'
          description: A data plane has used 90 % of its memory limit.
      - alert: PosternCertificateEnds
        expr: min by (namespace, secret) (postern_certificate_expiry_timestamp_seconds) - time() < 7 * 24 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The certificate in Secret {{ $labels.namespace }}/{{ $labels.secret }} ends in {{ $value | humanizeDuration }}'
          description: Nobody has renewed it in time, and clients will refuse it.
