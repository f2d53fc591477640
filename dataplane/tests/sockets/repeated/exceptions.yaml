# The tests that are not repeated over HTTP/3, by the reason. An entry is the name of a test, or its beginning.

they open their own ports, or use HTTP/3 already:
  ["forwarding::", "http3_streams::", "limits::waves::", "plane::", "quic::", "repeated::", "tls_settings::"]

HTTP/3 has no upgrades:
  - auth::cookies::cookies_of_the_service_come_with_a_fault_and_with_an_upgrade
  - auth::envoy::client_cannot_hide_a_part_
  - capacity::requests::websocket_
  - guards::evasion::websocket_
  - guards::limits::concurrency::permit_lasts_as_long_as_a_websocket
  - http::sessions::websocket_
  - http::websocket
  - identity::request_id::local_replies_upgrades_
  - limits::tunnels
  - limits::backends::tunnel_
  - messages::intermediary::route_header_is_on_the_response_to_an_upgrade
  - messages::intermediary::upgrade_
  - multiplexing::upgrades
  - traffic::buffering::upgrades_
  - traffic::defaults::longer_or_disabled_idle_
  - traffic::defaults::shorter_idle_
  - traffic::response_headers::headers_of_a_policy_are_on_all_
  - traffic::streams::websocket_

they are about the framing or the connections of HTTP/1, which end at the relay:
  - auth::external_auth::body_over_the_maximum_size_is_rejected
  - bodies::receive_buffers
  - endpoints::collectors::several_exports_
  - guards::rules::header_that_is_repeated_
  - http::drain
  - http::early::early_response_passes_while_the_backend_reads_nothing
  - http::http1::expect_continue_is_decided_by_the_backend
  - http::http1::hop_by_hop_
  - http::http1::http_1_0_
  - http::http1::interim_responses_do_not_pass_to_http_1_0
  - http::http1::redirect_of_an_http_1_0_
  - http::http1::response_framing
  - http::http1::truncated_response_is_not_completed
  - http::responses::trailers_pass_to_clients_that_take_them
  - http::sanitize::backend_gets_no_forged_host_for_an_http_1_0_
  - http::timeouts::idle_request_body_is_408
  - http::validation::ambiguous_requests_
  - http::validation::idle_timeout_
  - http::validation::invalid_chunks_
  - http::validation::request_head_
  - http::validation::requests_per_connection_limit
  - http::validation::unusual_but_valid_requests_
  - limits::clients::client_that_leaves_behind_unread_data_
  - limits::clients::keep_alive_
  - limits::clients::short_keep_alive_
  - limits::sizes::what_no_head_size_
  - messages::header_case
  - messages::intermediary::announced_trailers_
  - messages::intermediary::headers_that_connection_names_
  - messages::intermediary::http2_backend_gets_te_
  - messages::intermediary::request_of_http_1_0_
  - messages::intermediary::unknown_methods_
  - messages::tolerance::response_head_with_harmless_
  - traffic::body_limit::announced_body_over_
  - traffic::body_limit::client_that_reads_only_after_
  - traffic::cache::storing::miss_streams_while_
  - traffic::error_service::refused_head_
  - traffic::streams::each_event_arrives_

they are about the frames or the windows of HTTP/2, which end at the relay:
  - bodies::upload_window
  - compression::headers::not_modified_has_the_tag_
  - endings::resets
  - http::grpc::grpc_call_is_reset_with_the_code_of_its_backend
  - http::http2::client_that_resets_most_streams_
  - http::http2::header_list_and_concurrent_stream_limits
  - http::http2::malformed_requests_
  - http::http2::response_framing
  - http::http2_floods
  - http::http2_frames
  - http::responses::interim_responses_pass_to_http2_
  - multiplexing::lifetime
  - traffic::body_limit::limit_applies_to_each_message_

they expect cleartext, or the version that their client speaks:
  - auth::external_auth_grpc::grpc_service_gets_attributes_and_changes_the_request
  - auth::external_auth_grpc::redirect_has_the_query_that_an_earlier_grpc_service_has_left
  - guards::auth_request::sign_in_page_gets_the_scheme_that_a_trusted_proxy_reports
  - guards::refusals::only_a_template_for_the_same_url_in_https_
  - guards::refusals::redirect_to_https_
  - http::filters::request_redirect_changes_
  - http::filters::request_redirect_uses_the_listener_port
  - http::http1::request_and_response_pass_with_forwarding_headers_added
  - http::sanitize::via_names_every_proxy_on_the_way
  - http::sessions::cookie_attributes
  - http::validation::forwarding_headers_are_kept_from_trusted_proxies_only
  - identity::behind_proxy
  - identity::client_address::forwarded_client_reaches_
  - login::domains::one_callback_never_leads_out_of_its_domain_or_to_cleartext
  - login::flow::only_a_trusted_proxy_
  - observability::traces::request_has_a_server_span_
  - own_filters::headers::templates_replace_
  - own_filters::regex::template_keeps_the_spelling_
  - traffic::client_protocol
  - traffic::error_pages::redirect_does_not_loop_
  - traffic::error_pages::redirect_replaces_an_error_

a port with the PROXY protocol has no HTTP/3:
  - identity::optional_proxy_protocol
  - traffic::cache::keys::backend_with_the_proxy_protocol_

their targets have raw bytes, which are refused over HTTP/3:
  - messages::raw_targets
  - own_filters::regex::rewrite_matches_the_normalized_path_

their client may leave before the relay has finished its handshake:
  - balancing::standby::standby_gets_no_request_whose_client_has_left
  - http::http1::client_disconnect_cancels_the_upstream_request

the relay cannot send an invalid host, or a body without waiting for 100 Continue:
  - guards::spellings::no_spelling_of_a_host_
  - http::http2::http2_request_to_an_http1_backend
