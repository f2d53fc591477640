# Envoy as a peer, set up as its makers advise for benchmarks: no statistics, no request IDs, and no circuit breaker in reach.
stats_config: { stats_matcher: { reject_all: true } }
static_resources:
  listeners:
  - name: plain
    address: { socket_address: { address: 127.0.0.1, port_value: $plain } }
    # As Envoy Gateway sets it. Otherwise connected clients wait for a whole wave of new ones.
    max_connections_to_accept_per_socket_event: 1
    filter_chains:
    - filters: &filters
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          codec_type: AUTO
          generate_request_id: false
          upgrade_configs: [{ upgrade_type: websocket }]
          $manager
          route_config:
            virtual_hosts:
            - name: all
              domains: ["*"]
              request_headers_to_add:
              - header: { key: X-Bench, value: "yes" }
              routes:
              - { match: { prefix: /bench.Calls/ }, route: { cluster: calls } }
              - { match: { prefix: /socket }, route: { cluster: sockets } }
              - { match: { prefix: / }, route: { cluster: backend } }
            $hosts
          http_filters:
          $filters
          - name: router
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
              dynamic_stats: false
              suppress_envoy_headers: true
  - name: tls
    address: { socket_address: { address: 127.0.0.1, port_value: $tls } }
    max_connections_to_accept_per_socket_event: 1
    filter_chains:
    - filters: *filters
      transport_socket:
        name: tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context:
            # BoringSSL has no setting for the ciphers of TLS 1.3, and follows the client.
            tls_params: { tls_minimum_protocol_version: TLSv1_3, ecdh_curves: [X25519MLKEM768, X25519] }
            alpn_protocols: [h2, http/1.1]
            tls_certificates:
            - certificate_chain: { filename: $keys/server.pem }
              private_key: { filename: $keys/server.key }
  clusters:
  - name: backend
    circuit_breakers: &unlimited
      thresholds: [{ max_connections: 1000000, max_pending_requests: 1000000, max_requests: 1000000 }]
    load_assignment:
      cluster_name: backend
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: $backend } } } }] }]
  - name: calls
    circuit_breakers: *unlimited
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: { http2_protocol_options: {} }
    load_assignment:
      cluster_name: calls
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.6, port_value: $backend } } } }] }]
  - name: sockets
    circuit_breakers: *unlimited
    load_assignment:
      cluster_name: sockets
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.7, port_value: $backend } } } }] }]
