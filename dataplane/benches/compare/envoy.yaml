static_resources:
  listeners:
  - name: plain
    address: { socket_address: { address: 127.0.0.1, port_value: $plain } }
    filter_chains:
    - filters: &filters
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          codec_type: AUTO
          $manager
          route_config:
            virtual_hosts:
            - name: all
              domains: ["*"]
              request_headers_to_add:
              - header: { key: X-Bench, value: "yes" }
              routes:
              - match: { prefix: / }
                route: { cluster: backend }
            $hosts
          http_filters:
          $filters
          - name: router
            typed_config: { "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router }
  - name: tls
    address: { socket_address: { address: 127.0.0.1, port_value: $tls } }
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
            - certificate_chain: { filename: $folder/server.pem }
              private_key: { filename: $folder/server.key }
  clusters:
  - name: backend
    connect_timeout: 5s
    type: STATIC
    load_assignment:
      cluster_name: backend
      endpoints:
      - lb_endpoints:
        - endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: $backend } } }
