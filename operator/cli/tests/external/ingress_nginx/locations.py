"""Writes the locations of a server as the template of ingress-nginx does. The order matters: nginx runs `if`, `return` and `rewrite`
as they are written, and all of them before Lua and before any guard."""

import re
from urllib.parse import parse_qs, urlsplit

from cluster import HEADERS
from controller import DEFAULT_SERVER, DEFAULT_UPSTREAM

CORS_METHODS = "GET, PUT, POST, DELETE, PATCH, OPTIONS"
CORS_HEADERS = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization"
# What an error service learns about the Ingress.
ABOUT_INGRESS = {
    "X-Format": "$http_accept",
    "X-Namespace": "$namespace",
    "X-Ingress-Name": "$ingress_name",
    "X-Service-Name": "$service_name",
    "X-Service-Port": "$service_port",
    "X-Request-ID": "$req_id",
}


class Unloadable(Exception):
    """nginx would refuse the configuration, so ingress-nginx could not serve these Ingresses."""


def quoted(text):
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def set_headers(headers, directive="proxy_set_header"):
    return [f"{directive} {name} {quoted(value)};" for name, value in headers.items()]


def config_map(key):
    return dict(sorted(HEADERS[key.partition("/")[2]].items())) if key else {}


def error_locations(errors):
    lines = []
    for upstream, code in errors:
        headers = {"X-Code": code, "X-Original-URI": "$request_uri", "X-Forwarded-For": "$remote_addr", "Host": "$best_http_host"}
        lines += [f"location @custom_{upstream}_{code} {{", "proxy_intercept_errors off;", *set_headers(headers | ABOUT_INGRESS)]
        # A mirror shares the variables of the request, and can get an error page of its own.
        lines.append(f"set_by_lua_block $page {{ return ngx.var.uri:find('^/_mirror%-') and ngx.var.page or {code} }}")
        lines += [f"set $proxy_upstream_name {upstream};", "rewrite (.*) / break;", "proxy_pass http://upstream_balancer;", "}"]
    return lines


def cors(annotations):
    if not annotations.is_on("enable-cors"):
        return []
    origins = annotations.items("cors-allow-origin") or ["*"]
    if "*" in origins:
        lines = ["set $http_origin *;", "set $cors true;"]
    else:
        valid = [it for it in origins if re.fullmatch(r"[a-z]+://(\*\.)?[A-Za-z0-9.-]*(:\d+)?|null", it)]
        patterns = [origin.replace(".", r"\.").replace("*", r"[A-Za-z0-9\-]+") for origin in valid]
        lines = [f"if ($http_origin ~* ({'|'.join(f'({it})' for it in patterns)})$ ) {{ set $cors true; }}"] if valid else []
    headers = {
        "Allow-Origin": "$http_origin",
        "Allow-Credentials": "true" * annotations.is_on("cors-allow-credentials", True),
        "Allow-Methods": annotations.text("cors-allow-methods", CORS_METHODS),
        "Allow-Headers": annotations.text("cors-allow-headers", CORS_HEADERS),
        "Expose-Headers": annotations.text("cors-expose-headers"),
        "Max-Age": str(annotations.number("cors-max-age", 1728000)),
    }
    setting = [f"more_set_headers 'Access-Control-{name}: {value}';" for name, value in headers.items() if value]
    lines += ["if ($request_method = OPTIONS) { set $cors ${cors}options; }", "if ($cors = true) {", *setting, "}"]
    preflight = ["more_set_headers 'Content-Type: text/plain charset=UTF-8' 'Content-Length: 0';", "return 204;"]
    return lines + ["if ($cors = trueoptions) {", *setting, *preflight, "}"]


class Locations:
    def __init__(self, controller, host, server):
        self.controller, self.settings, self.host, self.server = controller, controller.settings, host, server
        self.has_expressions = any(it.needs_expressions() for it in server.locations)

    def lines(self):
        places = [(it.path, it.is_exact) for it in self.server.locations if not self.has_expressions or self.external(it)]
        if len(set(places)) < len(places):
            raise Unloadable(f"{self.host} has a duplicate location")
        lines = self.mirrors()
        for number, location in enumerate(self.server.locations):
            if root := location.rewriting().text("app-root"):
                lines.append(f"if ($uri = /) {{ return 302 $scheme://$http_host{root}; }}")
            lines += self.authorization_locations(number, location) + self.location(number, location)
        return lines

    def mirrors(self):
        """buildMirrorLocations"""
        lines = []
        for name, annotations in {it.ingress.name: it.annotations for it in self.server.locations if it.ingress}.items():
            if target := annotations.text("mirror-target"):
                host = annotations.text("mirror-host", urlsplit(target.split("$")[0]).hostname)
                lines.append(f"location = /_mirror-{name} {{ internal; proxy_set_header Host {host}; proxy_pass {target}; }}")
        return lines

    def is_listed(self, location, key):
        """isLocationInLocationList"""
        return location.path.startswith(tuple(self.settings.items(key)))

    def external(self, location):
        """Returns the settings of the authorization service and the prefix of their names, or None: shouldApplyGlobalAuth."""
        if location.annotations.text("auth-url"):
            return location.annotations, "auth-"
        if self.settings.text("global-auth-url") and location.annotations.is_on("enable-global-auth", True):
            return self.settings, "global-auth-"
        return None

    def forwarded_for(self):
        is_full = self.settings.is_on("use-forwarded-headers") and self.settings.is_on("compute-full-forwarded-for")
        return "$full_x_forwarded_for" if is_full else "$remote_addr"

    def client_certificate(self):
        if not (client := self.server.client_authentication):
            return {}
        headers = {"ssl-client-cert": "$ssl_client_escaped_cert"} if client.is_on("auth-tls-pass-certificate-to-upstream") else {}
        names = {"ssl-client-subject-dn": "$ssl_client_s_dn", "ssl-client-issuer-dn": "$ssl_client_i_dn"}
        return headers | names | {"ssl-client-verify": "$ssl_client_verify"}

    def authorization_locations(self, number, location):
        if not self.external(location):
            return []
        values, prefix = self.external(location)
        url = values.text(prefix + "url")
        lines = [f"location = /_auth-{number} {{", "internal;", f"set $proxy_upstream_name {location.upstream};"]
        lines += [
            "proxy_intercept_errors off;",
            "proxy_pass_request_body off;",
            "proxy_ssl_server_name on;",
            "proxy_http_version 1.1;",
        ]
        headers = {"Content-Length": "", "X-Forwarded-Proto": "", "X-Request-ID": "$req_id"}
        if method := values.text(prefix + "method"):
            lines.append(f"proxy_method {method};")
            headers |= {"X-Original-URI": "$request_uri", "X-Scheme": "$pass_access_scheme"}
        headers |= {
            "Host": urlsplit(url).hostname,
            "X-Original-URL": "$scheme://$http_host$request_uri",
            "X-Original-Method": "$request_method",
            "X-Sent-From": "nginx-ingress-controller",
            "X-Real-IP": "$remote_addr",
            "X-Forwarded-For": self.forwarded_for(),
            "X-Auth-Request-Redirect": values.text(prefix + "request-redirect", "$request_uri"),
        }
        lines += set_headers(headers | self.client_certificate()) + set_headers(
            config_map(values.text(prefix + "proxy-set-headers"))
        )
        lines += [f"client_max_body_size {location.annotations.text('proxy-body-size')};", values.text(prefix + "snippet")]
        if key := values.text(prefix + "cache-key"):
            lines += ["proxy_cache auth;", f"proxy_cache_key {quoted(f'$server_name {number} {key}')};"]
            lines += [f"proxy_cache_valid {entry};" for entry in values.items(prefix + "cache-duration") or ["200 202 401 5m"]]
        lines += [f"set $target {quoted(url)};", "proxy_pass $target;", "}"]
        if sign_in := values.text(prefix + "signin"):
            # buildAuthSignURL
            parameter = values.text(prefix + "signin-redirect-param", "rd")
            query = urlsplit(sign_in).query
            if parameter not in parse_qs(query):
                sign_in += f"{'&' if query else '?'}{parameter}=$pass_access_scheme://$http_host$escaped_request_uri"
            lines += [f"location @sign_in_{number} {{", "add_header Set-Cookie $auth_cookie;", *cors(location.annotations)]
            lines += [f"return 302 {sign_in};", "}"]
        return lines

    def location(self, number, location):
        annotations = location.annotations
        # buildLocation
        place = f"~* {quoted('^' + location.path)}" if self.has_expressions else "= " * location.is_exact + quoted(location.path)
        lines = [f"location {place} {{", *self.variables(location)]
        if annotations.text("mirror-target"):
            lines += [
                f"mirror /_mirror-{location.ingress.name};",
                f"mirror_request_body {annotations.text('mirror-request-body', 'on')};",
            ]
        custom = config_map(annotations.text("custom-headers"))
        if not set(custom) <= set(self.settings.items("global-allowed-response-headers")):
            return lines + ["return 503;", "}"]
        lines += [f"deny {network};" for network in annotations.items("denylist-source-range")]
        if allowed := annotations.items("allowlist-source-range"):
            lines += [f"allow {network};" for network in allowed] + ["deny all;"]
        lines += cors(annotations)
        setter = "grpc_set_header" if annotations.text("backend-protocol").upper() in ("GRPC", "GRPCS") else "proxy_set_header"
        if not self.is_listed(location, "no-auth-locations"):
            lines += self.authentication(number, location, setter)
        lines += limits(location) + set_headers(self.request_headers(annotations), setter)
        lines += set_headers(config_map(self.settings.text("proxy-set-headers")), setter) + proxy_settings(annotations)
        lines += [annotations.text("configuration-snippet"), self.settings.text("location-snippet")]
        lines += [f"more_set_headers {quoted(f'{name}: {value}')};" for name, value in custom.items()]
        lines += ["absolute_redirect off;"] * location.rewriting().is_on("relative-redirects")
        if location.upstream.startswith("custom-"):
            lines += set_headers({"X-Code": "503"} | ABOUT_INGRESS)
        if annotations.text("satisfy") in ("any", "all"):
            lines.append(f"satisfy {annotations.text('satisfy')};")
        if annotations.items("custom-http-errors") and not annotations.is_on("disable-proxy-intercept-errors"):
            lines.append("proxy_intercept_errors on;")
        lines += [
            f"error_page {code} = @custom_{location.error_upstream}_{code};" for code in annotations.items("custom-http-errors")
        ]
        return lines + redirect(location.rewriting()) + proxy_pass(location, setter) + ["}"]

    def variables(self, location):
        """getIngressInformation and locationConfigForLua"""
        ingress, rewriting = location.ingress, location.rewriting()
        values = dict.fromkeys(["namespace", "ingress_name", "service_name", "service_port"], "")
        if ingress:
            host = "" if self.host == DEFAULT_SERVER else self.host
            backends = [
                (it.service, it.port) for it in ingress.paths if (it.host, it.path) == (host, location.ingress_path or "/")
            ]
            service, port = next(iter(backends), (ingress.default_backend, 80 if ingress.default_backend else ""))
            values = {
                "namespace": ingress.namespace,
                "ingress_name": ingress.name,
                "service_name": service,
                "service_port": str(port),
            }
        values |= {
            "location_path": (location.ingress_path or "/").replace("$", "${literal_dollar}"),
            "owner": f"{ingress.key if ingress else ''}|{'unmatched' * (location.upstream == DEFAULT_UPSTREAM)}|"
            + "no pods" * ("-empty-" in location.upstream),
            "proxy_upstream_name": location.upstream,
            "proxy_host": location.upstream,
            "pass_access_scheme": "$scheme",
            "best_http_host": "$http_host",
            "pass_port": "$server_port",
        }
        flags = {
            "is_forced": rewriting.is_on("force-ssl-redirect"),
            "is_wanted": rewriting.is_on("ssl-redirect"),
            "is_exempt": self.is_listed(location, "no-tls-redirect-locations"),
            "keeps_slash": rewriting.is_on("preserve-trailing-slash"),
            "has_port": location.annotations.is_on("use-port-in-redirects"),
        }
        arguments = ", ".join(f"{name} = {str(value).lower()}" for name, value in flags.items())
        lines = [f"set ${name} {quoted(value)};" for name, value in values.items()]
        lines += [f"rewrite_by_lua_block {{ proxy.rewrite({{ {arguments} }}) }}", "header_filter_by_lua_block { proxy.header() }"]
        # A body that is too large is refused before any `set` runs.
        lines.append(f"log_by_lua_block {{ ngx.var.owner = '{values['owner']}' }}")
        return lines + [f"port_in_redirect {'on' if flags['has_port'] else 'off'};"]

    def authentication(self, number, location, setter):
        lines, annotations = [], location.annotations
        if self.external(location):
            values, prefix = self.external(location)
            lines += [f"auth_request /_auth-{number};", "auth_request_set $auth_cookie $upstream_http_set_cookie;"]
            lines.append(f"add_header Set-Cookie $auth_cookie{' always' * values.is_on(prefix + 'always-set-cookie')};")
            for index, name in enumerate(values.items(prefix + "response-headers")):
                lines.append(f"auth_request_set $authHeader{index} $upstream_http_{name.lower().replace('-', '_')};")
                lines.append(f"{setter} {name} $authHeader{index};")
            if values.text(prefix + "signin"):
                # It stands for set_escape_uri, whose module Debian lacks.
                lines.append("set_by_lua_block $escaped_request_uri { return ngx.escape_uri(ngx.var.request_uri) }")
                lines.append(f"error_page 401 = @sign_in_{number};")
        if annotations.text("auth-type") == "basic":
            file = f"{annotations.text('auth-secret').rpartition('/')[2]}.{annotations.text('auth-secret-type', 'auth-file')}"
            lines += [
                f"auth_basic {quoted(annotations.text('auth-realm'))};",
                f"auth_basic_user_file {file};",
                f'{setter} Authorization "";',
            ]
        return lines

    def request_headers(self, annotations):
        headers = {"Host": annotations.text("upstream-vhost", "$best_http_host")} | self.client_certificate()
        headers |= {
            "Upgrade": "$http_upgrade",
            "Connection": annotations.text("connection-proxy-header", "$connection_upgrade"),
            "X-Request-ID": "$req_id",
            "X-Real-IP": "$remote_addr",
            "X-Forwarded-For": self.forwarded_for(),
            "X-Forwarded-Host": "$best_http_host",
            "X-Forwarded-Port": "$pass_port",
            "X-Forwarded-Proto": "$pass_access_scheme",
            "X-Forwarded-Scheme": "$pass_access_scheme",
            "X-Scheme": "$pass_access_scheme",
            "X-Original-Forwarded-For": "$http_" + self.settings.text("forwarded-for-header").lower().replace("-", "_"),
            "X-Original-Forwarded-Host": "$http_x_forwarded_host",
            "Proxy": "",
        }
        return headers | ({"X-Original-URI": "$request_uri"} if self.settings.is_on("proxy-add-original-uri-header") else {})


def limits(location):
    """buildRateLimit"""
    annotations = location.annotations
    name = location.ingress.key.replace("/", "_").replace("-", "_") if location.ingress else ""
    lines = [f"client_max_body_size {annotations.text('proxy-body-size')};"]
    if count := annotations.number("limit-connections"):
        lines.append(f"limit_conn {name}_connections {count};")
    for key in ("limit-rate", "limit-rate-after"):
        lines += [f"{key.replace('-', '_')} {size}k;" for size in [annotations.number(key)] if size]
    for kind in ("rps", "rpm"):
        if count := annotations.number(f"limit-{kind}"):
            lines.append(f"limit_req zone={name}_{kind} burst={count * annotations.number('limit-burst-multiplier', 5)} nodelay;")
    return lines


def proxy_settings(annotations):
    lines = ["proxy_http_version 1.1;", "proxy_buffering off;"]
    for kind in ("connect", "send", "read"):
        lines += [f"{module}_{kind}_timeout {annotations.number(f'proxy-{kind}-timeout')}s;" for module in ("proxy", "grpc")]
    for name in (
        "request-buffering",
        "cookie-domain",
        "cookie-path",
        "next-upstream",
        "next-upstream-timeout",
        "next-upstream-tries",
    ):
        lines.append(f"proxy_{name.replace('-', '_')} {annotations.text(f'proxy-{name}')};")
    return lines


def redirect(annotations):
    for kind, default, last in (("temporal", 302, 307), ("permanent", 301, 308)):
        if url := annotations.text(f"{kind}-redirect"):
            code = annotations.number(f"{kind}-redirect-code")
            return [f"return {code if 300 <= code <= last else default} {url};"]
    return []


def proxy_pass(location, setter):
    """buildProxyPass, and what follows it."""
    annotations, lines = location.annotations, []
    if location.is_rewritten():
        lines.append(f"rewrite {quoted('(?i)' + location.path)} {annotations.text('rewrite-target')} break;")
        if prefix := annotations.text("x-forwarded-prefix"):
            lines.append(f"{setter} X-Forwarded-Prefix {quoted(prefix)};")
    scheme = "http" if location.upstream == DEFAULT_UPSTREAM else annotations.text("backend-protocol", "http").lower()
    lines.append(
        f"{'grpc' if scheme.startswith('grpc') else 'proxy'}_pass {scheme.replace('auto_http', '$scheme')}://upstream_balancer;"
    )
    old, new = annotations.text("proxy-redirect-from"), annotations.text("proxy-redirect-to")
    if old in ("default", "off"):
        lines.append(f"proxy_redirect {old};")
    elif new != "off":
        lines.append(f"proxy_redirect {old} {new};")
    if annotations.text("proxy-ssl-secret"):
        lines += ["proxy_ssl_trusted_certificate ca.crt;", f"proxy_ssl_verify {annotations.text('proxy-ssl-verify', 'off')};"]
        lines.append(f"proxy_ssl_verify_depth {annotations.number('proxy-ssl-verify-depth') or 1};")
        lines.append(f"proxy_ssl_server_name {annotations.text('proxy-ssl-server-name', 'off')};")
        if name := annotations.text("proxy-ssl-name"):
            lines.append(f"proxy_ssl_name {name};")
        if annotations.text("proxy-ssl-secret").endswith("/client"):
            lines += ["proxy_ssl_certificate client.crt;", "proxy_ssl_certificate_key client.key;"]
    return lines
