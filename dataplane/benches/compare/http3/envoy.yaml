# ../envoy.yaml has the reasons for the tuning. Envoy uses segmentation offload for QUIC by default.
stats_config: { stats_matcher: { reject_all: true } }
static_resources:
  listeners:
  - name: plain
    address: { socket_address: { address: 127.0.0.1, port_value: $plain } }
    filter_chains:
    - filters: &filters
      - name: http
        typed_config:
          "@type": &manager type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          route_config: &routes
            virtual_hosts:
            - name: all
              domains: ["*"]
              request_headers_to_add: [{ header: { key: X-Bench, value: "yes" } }]
              routes: [{ match: { prefix: / }, route: { cluster: backend } }]
          http_filters: &router
          - name: router
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
              dynamic_stats: false
              suppress_envoy_headers: true
  - name: tls
    address: { socket_address: { address: 127.0.0.1, port_value: $tls } }
    filter_chains:
    - filters: *filters
      transport_socket:
        name: tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context: &context
            tls_certificates: [{ certificate_chain: { filename: $keys/server.pem }, private_key: { filename: $keys/server.key } }]
  - name: quic
    address: { socket_address: { protocol: UDP, address: 127.0.0.1, port_value: $tls } }
    udp_listener_config: { quic_options: {}, downstream_socket_config: { prefer_gro: true } }
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": *manager
          stat_prefix: quic
          codec_type: HTTP3
          generate_request_id: false
          route_config: *routes
          http_filters: *router
      transport_socket:
        name: quic
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.quic.v3.QuicDownstreamTransport
          downstream_tls_context: { common_tls_context: *context }
  clusters:
  - name: backend
    circuit_breakers: { thresholds: [{ max_connections: 1000000, max_pending_requests: 1000000, max_requests: 1000000 }] }
    load_assignment:
      cluster_name: backend
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: $backend } } } }] }]
