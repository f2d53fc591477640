# ../envoy.yaml has the reasons for the tuning.
stats_config: { stats_matcher: { reject_all: true } }
static_resources:
  listeners:
  - name: plain
    address: { socket_address: { address: 127.0.0.1, port_value: $plain } }
    max_connections_to_accept_per_socket_event: 1
    filter_chains:
    - filters:
      - name: tcp
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          stat_prefix: plain
          cluster: plain
  - name: tls
    address: { socket_address: { address: 127.0.0.1, port_value: $tls } }
    max_connections_to_accept_per_socket_event: 1
    listener_filters:
    - name: inspector
      typed_config: { "@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector }
    filter_chains:
    - filter_chain_match: { server_names: [localhost] }
      filters:
      - name: tcp
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          stat_prefix: secure
          cluster: secure
  - name: datagrams
    address: { socket_address: { protocol: UDP, address: 127.0.0.1, port_value: $plain } }
    listener_filters:
    - name: udp
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.filters.udp.udp_proxy.v3.UdpProxyConfig
        stat_prefix: datagrams
        matcher:
          on_no_match:
            action:
              name: route
              typed_config: { "@type": type.googleapis.com/envoy.extensions.filters.udp.udp_proxy.v3.Route, cluster: plain }
  clusters:
  - name: plain
    circuit_breakers: &unlimited { thresholds: [{ max_connections: 1000000, max_pending_requests: 1000000 }] }
    load_assignment:
      cluster_name: plain
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: $backend } } } }] }]
  - name: secure
    circuit_breakers: *unlimited
    load_assignment:
      cluster_name: secure
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.3, port_value: $backend } } } }] }]
