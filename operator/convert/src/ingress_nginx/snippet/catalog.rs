//! The nginx directives that Postern drops and that refuse no request. Any other unsupported directive may restrict access.

use postern_api::nearest::is_typo_of;

use super::Level;

/// Directives that tune nginx, or that only configure another directive.
const HARMLESS: &str = "access_log aio aio_write brotli_buffers brotli_comp_level brotli_min_length brotli_static brotli_types \
    brotli_window charset_types chunked_transfer_encoding client_body_buffer_size client_body_in_file_only \
    client_body_in_single_buffer client_body_temp_path client_header_buffer_size connection_pool_size directio directio_alignment \
    error_log etag fastcgi_buffer_size fastcgi_buffers fastcgi_busy_buffers_size fastcgi_connect_timeout fastcgi_hide_header \
    fastcgi_read_timeout fastcgi_send_timeout grpc_buffer_size grpc_socket_keepalive grpc_ssl_session_reuse gzip_buffers \
    gzip_comp_level gzip_http_version gzip_proxied gzip_static gzip_vary http2_body_preread_size http2_chunk_size \
    http2_idle_timeout http2_max_concurrent_streams http2_max_field_size http2_max_header_size http2_max_requests http2_push \
    http2_push_preload http2_recv_timeout if_modified_since index keepalive_disable keepalive_requests keepalive_time \
    keepalive_timeout limit_conn_log_level limit_req_log_level lingering_close lingering_time lingering_timeout log_not_found \
    log_subrequest msie_padding open_file_cache open_file_cache_errors open_file_cache_min_uses open_file_cache_valid \
    open_log_file_cache output_buffers postpone_output proxy_buffer_size proxy_buffering proxy_buffers proxy_busy_buffers_size \
    proxy_cache_background_update proxy_cache_bypass proxy_cache_convert_head proxy_cache_key proxy_cache_lock \
    proxy_cache_lock_age proxy_cache_lock_timeout proxy_cache_methods proxy_cache_min_uses proxy_cache_revalidate \
    proxy_cache_use_stale proxy_cache_valid proxy_headers_hash_bucket_size proxy_headers_hash_max_size proxy_http_version \
    proxy_ignore_headers proxy_max_temp_file_size proxy_no_cache proxy_request_buffering proxy_socket_keepalive \
    proxy_ssl_session_reuse proxy_temp_file_write_size proxy_temp_path read_ahead recursive_error_pages request_pool_size \
    reset_timedout_connection resolver resolver_timeout rewrite_log send_lowat sendfile sendfile_max_chunk ssl_buffer_size \
    ssl_prefer_server_ciphers ssl_session_cache ssl_session_tickets ssl_session_timeout ssl_stapling_verify \
    sub_filter_last_modified sub_filter_once sub_filter_types subrequest_output_buffer_size tcp_nodelay tcp_nopush \
    types_hash_bucket_size types_hash_max_size uninitialized_variable_warn fastcgi_buffering fastcgi_intercept_errors \
    fastcgi_keep_conn proxy_cache_max_range_offset ssl_dhparam ssl_session_ticket_key ssl_stapling_file ssl_stapling_responder \
    uwsgi_buffer_size uwsgi_buffering uwsgi_buffers uwsgi_connect_timeout uwsgi_read_timeout uwsgi_send_timeout";

/// Directives that, with the value `off`, ask for what Postern does anyway.
const HARMLESS_IF_OFF: &str = "autoindex charset gunzip modsecurity opentelemetry opentracing port_in_redirect proxy_cache \
    proxy_force_ranges proxy_ignore_client_abort proxy_redirect proxy_ssl_verify grpc_ssl_verify proxy_store \
    server_name_in_redirect server_tokens ssi ssl_early_data ssl_stapling ssl_verify_client auth_basic auth_request";

/// Directives that, with the value `on`, ask for what Postern does anyway.
const HARMLESS_IF_ON: &str =
    "absolute_redirect http2 merge_slashes proxy_pass_request_body proxy_pass_request_headers";

/// Directives that ingress-nginx writes into every location, so that they have no effect at the level of a server.
const OVERRIDDEN: &str = "client_max_body_size grpc_connect_timeout grpc_read_timeout grpc_send_timeout grpc_set_header \
    port_in_redirect proxy_connect_timeout proxy_cookie_domain proxy_cookie_path proxy_next_upstream proxy_next_upstream_timeout \
    proxy_next_upstream_tries proxy_read_timeout proxy_redirect proxy_send_timeout proxy_set_header";

/// Directives that declare something in an `http-snippet`, which has an effect only where another directive uses it.
const DECLARATIONS: &str = "charset_map fastcgi_cache_path geo geoip2 geoip_city geoip_country js_import js_path limit_conn_zone \
    limit_req_zone log_format lua_package_cpath lua_package_path lua_shared_dict lua_ssl_trusted_certificate lua_ssl_verify_depth \
    map map_hash_bucket_size map_hash_max_size proxy_cache_path server_names_hash_bucket_size server_names_hash_max_size \
    split_clients types upstream variables_hash_bucket_size variables_hash_max_size";

/// Directives that set up the processes of nginx in a `main-snippet`.
const OF_PROCESSES: &str = "env error_log load_module lock_file pcre_jit thread_pool timer_resolution worker_cpu_affinity \
    worker_priority worker_processes worker_rlimit_core worker_rlimit_nofile worker_shutdown_timeout working_directory";

/// Directives that choose the expected name in a backend's certificate. They protect requests if that certificate is verified.
const OF_BACKEND_NAMES: &str = "grpc_ssl_name grpc_ssl_server_name proxy_ssl_name proxy_ssl_server_name";

/// Directives that are left out although that changes requests, each group with a text that says what applies instead.
const CHANGED: [(&str, &str); 13] = [
    (
        "client_body_timeout client_header_timeout large_client_header_buffers send_timeout ignore_invalid_headers \
         underscores_in_headers http2",
        "the Gateway's settings for clients apply",
    ),
    (
        "grpc_connect_timeout grpc_read_timeout grpc_send_timeout proxy_connect_timeout proxy_read_timeout proxy_send_timeout \
         grpc_next_upstream grpc_next_upstream_timeout grpc_next_upstream_tries proxy_next_upstream proxy_next_upstream_timeout \
         proxy_next_upstream_tries proxy_cookie_domain proxy_cookie_path proxy_redirect",
        "use the annotation for this setting",
    ),
    ("proxy_cache proxy_store slice", "responses are not cached unless a TrafficPolicy has `cache`"),
    ("brotli gunzip gzip_disable", "the compression of the ConfigMap applies"),
    (
        "add_trailer charset grpc_pass_header max_ranges override_charset proxy_cookie_flags proxy_force_ranges proxy_pass_header \
         server_tokens source_charset",
        "responses do not get this change",
    ),
    ("absolute_redirect port_in_redirect server_name_in_redirect", "redirects name the requested host"),
    (
        "ssl_ciphers ssl_early_data ssl_ecdh_curve ssl_protocols ssl_stapling",
        "the Gateway's TLS settings apply",
    ),
    (
        "grpc_ssl_ciphers grpc_ssl_protocols proxy_ssl_ciphers proxy_ssl_protocols",
        "Postern's TLS settings apply",
    ),
    (OF_BACKEND_NAMES, "use the annotations proxy-ssl-name and proxy-ssl-server-name"),
    ("limit_conn_status limit_req_status", "the status in the ConfigMap applies"),
    ("proxy_ignore_client_abort", "a request ends when its client leaves"),
    ("merge_slashes", "repeated slashes count as one in matches"),
    (
        "opentelemetry opentelemetry_attribute opentelemetry_operation_name opentelemetry_propagate opentracing \
         opentelemetry_trust_incoming_spans opentracing_operation_name opentracing_propagate_context opentracing_tag \
         opentracing_trace_locations log_by_lua_block",
        "the Gateway's logs and traces apply",
    ),
];

/// The commands of `ssl_conf_command`, in lower case, that choose algorithms or tune OpenSSL. Others can ask for certificates.
const TLS_COMMANDS: &str = "cipherstring ciphersuites curves ecdhparameters groups numtickets options recordpadding \
    signaturealgorithms";

/// The directives that refuse requests. After a forgotten semicolon, such a directive would be parsed as an argument.
const GUARDS: &str = "allow auth_basic auth_request deny internal limit_conn limit_req return rewrite";

/// The effect of leaving a directive out.
pub(super) enum Effect {
    Nothing,
    /// Leaving the directive out changes how requests are handled. The text says what applies instead.
    Changed(&'static str),
}

/// Returns whether a space-separated list contains a name.
pub(super) fn lists(list: &str, name: &str) -> bool {
    list.split_ascii_whitespace().any(|known| known == name)
}

/// Returns the effect of leaving a directive out; `None` if it may restrict access.
pub(super) fn effect(
    name: &str,
    arguments: &[&str],
    level: Level,
    verifies_backends: bool,
) -> Option<Effect> {
    if level == Level::Main {
        return lists(OF_PROCESSES, name).then_some(Effect::Nothing);
    }
    if swallows_guard(arguments) || (verifies_backends && lists(OF_BACKEND_NAMES, name)) {
        return None;
    }
    let is_harmless = lists(HARMLESS, name)
        || (arguments == ["off"] && lists(HARMLESS_IF_OFF, name))
        || (arguments == ["on"] && lists(HARMLESS_IF_ON, name))
        || (name == "satisfy" && arguments == ["all"])
        || (level != Level::Location && lists(OVERRIDDEN, name))
        || (level == Level::Http && is_declaration(name));
    if is_harmless {
        return Some(Effect::Nothing);
    }
    if let ("ssl_conf_command", [command, _]) = (name, arguments) {
        let instead = Effect::Changed("the Gateway's TLS settings apply");
        return lists(TLS_COMMANDS, &command.to_ascii_lowercase()).then_some(instead);
    }
    CHANGED.iter().find(|(names, _)| lists(names, name)).map(|(_, instead)| Effect::Changed(instead))
}

/// Returns whether a directive only declares something.
pub(super) fn is_declaration(name: &str) -> bool {
    lists(DECLARATIONS, name)
}

/// Returns whether arguments contain a directive that refuses requests, such as `deny`, as after a forgotten semicolon.
pub(super) fn swallows_guard(arguments: &[&str]) -> bool {
    arguments.iter().any(|argument| lists(GUARDS, argument))
}

/// Returns the harmless directive of which an unknown name is probably a misspelling.
pub(super) fn misspelled(name: &str) -> Option<&'static str> {
    let mut known = ["add_header", "more_set_headers"].into_iter().chain(HARMLESS.split_ascii_whitespace());
    known.find(|known| known.len() >= 8 && is_typo_of(name, known)).filter(|known| *known != name)
}
