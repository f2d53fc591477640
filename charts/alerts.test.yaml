# When the alerts of the chart fire, for `promtool test rules`. The clock starts at 0.
rule_files: [postern/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: nothing fires while all is well, whatever others export under the same names
    interval: 1m
    input_series:
      - { series: 'postern_api_available{instance="a"}', values: 1x60 }
      - { series: 'postern_api_available{instance="b"}', values: 1x60 }
      - { series: 'leader_election_master_status{instance="a"}', values: 1x60 }
      - { series: 'leader_election_master_status{instance="b"}', values: 0x60 }
      - { series: 'postern_objects{namespace="postern-system",kind="Gateway",state="accepted"}', values: 2x60 }
      - { series: 'postern_objects{namespace="postern-system",kind="Gateway",state="programmed"}', values: 2x60 }
      - { series: 'http_server_request_duration_seconds_count{gateway="cafe/web",http_response_status_code="200"}', values: 0+100x60 }
      - series: http_server_request_duration_seconds_count{gateway="cafe/web",http_response_status_code="503",error_type="no_endpoint"}
        values: 0+1x60
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="500",error_type="x"}', values: 0+100x60 }
      - { series: 'postern_overload_step{gateway="cafe/web"}', values: 1x60 }
      - { series: 'postern_certificate_expiry_timestamp_seconds{namespace="cafe",secret="web"}', values: 700000x60 }
      - { series: 'postern_watch_age_seconds{pod="a",kind="EndpointSlice"}', values: 30x60 }
      - { series: 'postern_config_disconnected_seconds{pod="c"}', values: 0x58 5 0 }
      # The API server is away for three minutes.
      - { series: 'postern_watch_age_seconds{pod="b",kind="EndpointSlice"}', values: 30x56 90 150 210 5 }
      - { series: 'postern_waiting_change_age_seconds{pod="b"}', values: 10x56 90 150 210 0 }
      # Lists take 30 seconds, and changes keep coming.
      - { series: 'postern_waiting_change_age_seconds{pod="a"}', values: 95x60 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 59m, exp_samples: [] }
      - { expr: 'ALERTS', eval_time: 60m, exp_samples: [] }
  - name: every alert fires for its cause
    interval: 1m
    input_series:
      - { series: 'postern_api_available{instance="a"}', values: 1x70 }
      - { series: 'leader_election_master_status{instance="a"}', values: 0x70 }
      - { series: 'leader_election_master_status{instance="of another controller"}', values: 1x70 }
      - { series: 'postern_objects{namespace="postern-system",kind="Gateway",state="accepted"}', values: 2x70 }
      - { series: 'postern_objects{namespace="postern-system",kind="Gateway",state="programmed"}', values: 1x70 }
      - { series: 'http_server_request_duration_seconds_count{gateway="cafe/web",http_response_status_code="200"}', values: 0+100x70 }
      - series: http_server_request_duration_seconds_count{gateway="cafe/web",http_response_status_code="503",error_type="no_endpoint"}
        values: 0+10x70
      - { series: 'postern_overload_step{gateway="cafe/web"}', values: 2x70 }
      - { series: 'postern_certificate_expiry_timestamp_seconds{namespace="cafe",secret="web"}', values: 600000x70 }
      - { series: 'postern_watch_age_seconds{pod="a",kind="EndpointSlice"}', values: 0+60x70 }
      - { series: 'postern_watch_age_seconds{pod="a",kind="Gateway"}', values: 0+60x70 }
      - { series: 'postern_config_disconnected_seconds{pod="c"}', values: 0x64 25 }
      - { series: 'postern_watch_age_seconds{pod="b",kind="EndpointSlice"}', values: 30x70 }
      - { series: 'postern_waiting_change_age_seconds{pod="a"}', values: 0x70 }
      - { series: 'postern_waiting_change_age_seconds{pod="b"}', values: 0x58 60+60x10 }
    promql_expr_test:
      - expr: sum by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="PosternAnswersErrors"}', value: 1 }
          - { labels: '{alertname="PosternCertificateEnds"}', value: 1 }
          - { labels: '{alertname="PosternChangesAreWaiting"}', value: 1 }
          - { labels: '{alertname="PosternGatewayNotProgrammed"}', value: 1 }
          - { labels: '{alertname="PosternHasNoLeader"}', value: 1 }
          - { labels: '{alertname="PosternIsOverloaded"}', value: 1 }
          - { labels: '{alertname="PosternIsStale"}', value: 1 }
          - { labels: '{alertname="PosternPodIsCutOff"}', value: 1 }
