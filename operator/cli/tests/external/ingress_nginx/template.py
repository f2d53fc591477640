"""Writes nginx.conf as the template of ingress-nginx does, without the directives that only tune or log. proxy.lua has the rest."""

import json

from cluster import HEADERS
from controller import DEFAULT_SERVER, DEFAULT_UPSTREAM, Values
from locations import Locations, Unloadable, error_locations, quoted

MODULES = ["ndk_http_module", "ngx_http_lua_module", "ngx_http_headers_more_filter_module", "ngx_stream_module"]
ADDRESS = "127.0.1.1"


def preamble(name):
    """Returns the beginning of the configuration of an nginx that is one process, and keeps its files in its prefix."""
    modules = [f"load_module /usr/lib/nginx/modules/{module}.so;" for module in MODULES]
    folders = [f"{kind}_temp_path {name}-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")]
    main = ["daemon off;", "master_process off;", "user root root;", f"pid {name}.pid;", "events { worker_connections 1000; }"]
    return modules + main + ["http {"] + folders


def configuration(controller):
    lines = preamble("proxy") + http(controller)
    for source, host in controller.www_redirects().items():
        if "*" in source:
            raise Unloadable(f"{source} is no server name")
        lines += ["server {", f"server_name {quoted(source)};", *listeners(controller, source)]
        lines += [f"set_by_lua_block $redirect_to {{ return proxy.www_redirect('{host}') }}"]
        lines += [f"return {controller.settings.text('http-redirect-code')} $redirect_to;", "}"]
    for host, server in sorted(controller.servers.items()):
        lines += server_block(controller, host, server)
    lines += ["server { listen 127.0.0.1:8181; access_log off; return 404; }", "}"]
    return "\n".join(lines + streams(controller)) + "\n"


def http(controller):
    settings = controller.settings
    lines = [
        "init_by_lua_block { proxy = dofile('proxy.lua')(dofile('settings.lua')) }",
        # The comparison learns from the log who was responsible for a request.
        "log_format probes escape=none '$http_x_probe|$page|$server_name|$owner';",
        "access_log proxy.log probes;",
        "proxy_cache_path auth-cache keys_zone=auth:1m use_temp_path=off;",
        "server_names_hash_bucket_size 128; server_names_hash_max_size 4096; map_hash_bucket_size 128;",
        "variables_hash_bucket_size 256; variables_hash_max_size 2048; proxy_headers_hash_bucket_size 128;",
        "uninitialized_variable_warn off; server_name_in_redirect off; port_in_redirect off; default_type text/html;",
        "more_clear_headers Server; resolver 127.0.0.1 ipv6=off;",
        f"limit_req_status {settings.text('limit-req-status-code')};",
        f"limit_conn_status {settings.text('limit-conn-status-code')};",
        'geo $literal_dollar { default "$"; }',
        # Only locations with a login set them, and nginx would not start if all of them are exempt or denied.
        "map $uri $escaped_request_uri { default ''; }",
        "map $uri $auth_cookie { default ''; }",
        "map $uri $page { default ''; }",
        "map $http_upgrade $connection_upgrade { default upgrade; '' ''; }",
        "map $http_x_request_id $req_id { default $http_x_request_id;",
        "'' $request_id; }" if settings.is_on("generate-request-id") else "}",
        "map $http_x_forwarded_for $full_x_forwarded_for {",
        "default '$http_x_forwarded_for, $realip_remote_addr'; '' $realip_remote_addr; }",
        "upstream upstream_balancer { server 127.0.0.1:1; balancer_by_lua_block { proxy.balance() } keepalive 32; }",
        "ssl_protocols TLSv1.2 TLSv1.3; ssl_certificate default.crt; ssl_certificate_key default.key;",
        "ssl_certificate_by_lua_block { proxy.choose_certificate() }",
    ]
    lines += ["underscores_in_headers on;"] * settings.is_on("enable-underscores-in-headers")
    if any(map(settings.is_on, ("use-forwarded-headers", "enable-real-ip", "use-proxy-protocol"))):
        source = "proxy_protocol" if settings.is_on("use-proxy-protocol") else settings.text("forwarded-for-header")
        lines += [f"real_ip_header {source};", "real_ip_recursive on;"]
        lines += [f"set_real_ip_from {network};" for network in settings.items("proxy-real-ip-cidr")]
    added = HEADERS.get(settings.text("add-headers").partition("/")[2], {})
    lines += [f"more_set_headers {quoted(f'{name}: {value}')};" for name, value in sorted(added.items())]
    lines += [f"proxy_hide_header {name};" for name in settings.items("hide-headers")]
    lines += [f"deny {network};" for network in settings.items("block-cidrs")]
    if settings.items("custom-http-errors") and not settings.is_on("disable-proxy-intercept-errors"):
        lines.append("proxy_intercept_errors on;")
    lines += [f"error_page {code} = @custom_{DEFAULT_UPSTREAM}_{code};" for code in settings.items("custom-http-errors")]
    for key, annotations in controller.annotations.items():
        lines += zones(key.replace("/", "_").replace("-", "_"), annotations)
    return lines


def zones(name, annotations):
    """buildRateLimitZones"""
    limits = {kind: annotations.number(f"limit-{kind}") for kind in ("connections", "rps", "rpm")}
    if not any(limits.values()):
        return []
    exempt = "".join(f" {network} 1;" for network in annotations.items("limit-allowlist"))
    lines = [f"geo $remote_addr $exempt_{name} {{ default 0;{exempt} }}"]
    lines.append(f"map $exempt_{name} $limit_{name} {{ 0 $binary_remote_addr; 1 ''; }}")
    if limits["connections"]:
        lines.append(f"limit_conn_zone $limit_{name} zone={name}_connections:64k;")
    rates = [(kind, unit) for kind, unit in (("rps", "s"), ("rpm", "m")) if limits[kind]]
    return lines + [f"limit_req_zone $limit_{name} zone={name}_{kind}:64k rate={limits[kind]}r/{unit};" for kind, unit in rates]


def server_name(host):
    """buildServerName"""
    return r"~^(?<subdomain>[\w-]+)" + host[1:].replace(".", r"\.") + "$" if host.startswith("*") else host


def listeners(controller, host):
    default = " default_server" if host == DEFAULT_SERVER else ""
    default += " proxy_protocol" * controller.settings.is_on("use-proxy-protocol")
    secure = 442 if passed_through(controller) else 443
    return [f"listen {ADDRESS}:80{default};", f"listen {ADDRESS}:{secure} ssl http2{default};"]


def server_block(controller, host, server):
    names = " ".join(quoted(name) for name in [server_name(host), *server.aliases])
    lines = ["server {", f"server_name {names};", *listeners(controller, host), "set $proxy_upstream_name -;"]
    if client := server.client_authentication:
        if name := client.text("auth-tls-match-cn"):
            lines.append(f"if ($ssl_client_s_dn !~ {quoted(name)}) {{ return 403; }}")
        lines += ["ssl_client_certificate ca.crt;", f"ssl_verify_client {client.text('auth-tls-verify-client', 'on')};"]
        lines.append(f"ssl_verify_depth {client.number('auth-tls-verify-depth') or 1};")
        if page := client.text("auth-tls-error-page"):
            lines.append(f"error_page 495 496 = {page};")
    if server.ciphers:
        lines.append(f"ssl_ciphers {server.ciphers};")
    lines.append(server.snippet)
    errors = {(it.error_upstream, code) for it in server.locations for code in it.annotations.items("custom-http-errors")}
    errors |= {(DEFAULT_UPSTREAM, code) for code in controller.settings.items("custom-http-errors")}
    lines += error_locations(sorted(errors)) + Locations(controller, host, server).lines()
    return lines + [controller.settings.text("server-snippet"), "}"]


def passed_through(controller):
    """Returns the pod that gets the TLS connections of each host with ssl-passthrough."""
    servers = [(host, server) for host, server in controller.servers.items() if server.is_passed_through]
    roots = {host: next(it for it in server.locations if it.path == "/") for host, server in servers}
    return {host: controller.upstreams[root.upstream].peers[0] for host, root in roots.items()}


def streams(controller):
    """Returns the TCP and UDP services, and what stands for the controller's own proxy in front of the port 443."""
    lines = []
    if hosts := passed_through(controller):
        peers = "".join(f" {host} {pod}:{port};" for host, (pod, port) in hosts.items())
        lines.append(f"map_hash_bucket_size 128; map $ssl_preread_server_name $peer {{ default {ADDRESS}:442;{peers} }}")
        lines.append(f"server {{ listen {ADDRESS}:443; ssl_preread on; proxy_pass $peer; }}")
    for protocol, services in controller.cluster.streams.items():
        for port, backend in services.items():
            service, number = backend.split(":")
            pod, target = (
                controller.peers(service, int(number))[0] if protocol == "tcp" else (controller.peers(service)[0][0], 5353)
            )
            lines.append(f"server {{ listen {ADDRESS}:{port}{' udp' * (protocol == 'udp')}; proxy_pass {pod}:{target}; }}")
    return ["stream {", *lines, "}"] if lines else []


def hsts(settings: Values) -> str:
    flags = "; includeSubDomains" * settings.is_on("hsts-include-subdomains") + "; preload" * settings.is_on("hsts-preload")
    return f"max-age={settings.text('hsts-max-age')}{flags}"


def lua_configuration(controller):
    settings = controller.settings
    return {
        "hsts": settings.is_on("hsts") and hsts(settings),
        "uses_forwarded_headers": settings.is_on("use-forwarded-headers"),
        "redirect_code": settings.number("http-redirect-code"),
        "certificates": controller.certificates(),
        "upstreams": {name: lua_upstream(upstream) for name, upstream in controller.upstreams.items() if upstream.peers},
    }


def lua_upstream(upstream):
    annotations = upstream.annotations
    made = {"peers": upstream.peers, "alternative": next(iter(upstream.alternatives), False)}
    made["hash_by"] = annotations.text("upstream-hash-by") or False
    made["subset"] = annotations.number("upstream-hash-by-subset-size", 3) if annotations.is_on("upstream-hash-by-subset") else 1
    assert annotations.text("load-balance", "round_robin") == "round_robin", "no other algorithm is modeled"
    if annotations.is_on("service-upstream"):
        # The first pod has the cluster IP.
        made["peers"] = upstream.peers[:1]
    if upstream.is_canary:
        made["canary"] = {
            name: annotations.text(f"canary-by-{name}") for name in ("header", "header-value", "header-pattern", "cookie")
        }
        made["canary"] |= {"weight": annotations.number("canary-weight"), "total": annotations.number("canary-weight-total", 100)}
    if cookie := upstream.affinity:
        made["cookie"] = {
            name: cookie.text(f"session-cookie-{name}") for name in ("path", "domain", "samesite", "expires", "max-age")
        }
        made["cookie"] |= {
            "name": cookie.text("session-cookie-name", "INGRESSCOOKIE"),
            "secure": cookie.is_on("session-cookie-secure"),
            "is_conditional": cookie.is_on("session-cookie-conditional-samesite-none"),
            "moves": cookie.is_on("session-cookie-change-on-failure"),
        }
    return made


def lua(value):
    """Writes a value in Lua."""
    if isinstance(value, dict):
        return "{" + "".join(f"[{lua(key)}] = {lua(item)},\n" for key, item in value.items()) + "}"
    if isinstance(value, list | tuple):
        return "{" + ", ".join(map(lua, value)) + "}"
    return json.dumps(value)
