"""What installations depend on and upstream does not test. The expectations follow its template, its Lua files and its controller."""

from ..model import (
    ALONE,
    BOB,
    FORWARDED,
    LOGIN,
    OK,
    OUTSIDE,
    PASSTHROUGH,
    PROXIED,
    SNIPPETS,
    Certificate,
    Service,
    Source,
    config,
    get,
    https,
    ingress,
)

case = Source("operation/tls")
case(
    "sni",
    "the host decides, whatever the SNI is",
    ingress().tls(),
    ingress("plain-@host/").named("plain"),
    *(https(url, sni=name).gives(200) for url in ("/", "plain-@host/") for name in ("", "origin.test", "@host")),
)
case(
    "sni-clients",
    "but not around a client certificate",
    ingress(auth_tls_secret="@ns/own").tls(),
    ingress("b.@host/").tls("b.@host").named("open"),
    https(sni="b.@host").gives(421),
    https().gives(400),
)
case(
    "wildcard", "a wildcard has its Secret", ingress("*.@host/").tls("*.@host"), https("a.@host/").gives(200, "certificate = own")
)
case(
    "no-hosts",
    "the Secret that fits",
    Certificate("unfit", ("other.test",)),
    ingress().having(tls=[{"secretName": "unfit"}, {"secretName": "own"}]),
    https().gives(200, "certificate = own"),
)
case(
    "other-hosts",
    "also if it is listed for another host",
    ingress("a.@host/").tls(),
    https("a.@host/").gives(200, "certificate = own"),
)
case(
    "passthrough",
    "needs no listener",
    PASSTHROUGH,
    ingress("/ app:443", ssl_passthrough=True),
    https().gives(200, "certificate = pod"),
)
case("no-passthrough", "but its argument", ingress(ssl_passthrough=True).tls(), https().gives(200, "certificate = own"))
case(
    "identity",
    "the pod learns the true subject",
    FORWARDED,
    ingress(auth_tls_secret="@ns/own").tls(),
    https("/", "ssl-client-subject-dn: CN=admin", has_certificate=True).gives(
        200,
        "backend ssl-client-subject-dn = CN=client",
        "backend ssl-client-issuer-dn = CN=ca",
        "backend ssl-client-verify = SUCCESS",
    ),
)

case = Source("operation/proxies")
case(
    "offloaded",
    "no redirect behind a balancer that ends TLS",
    FORWARDED,
    ingress().tls(),
    get("/", "X-Forwarded-Proto: https").gives(200),
)
case(
    "encrypted",
    "a redirect behind one that encrypts cleartext",
    FORWARDED,
    ingress().tls(),
    ingress("/ next", canary=True, canary_by_header="Try").named("canary"),
    https("/", "X-Forwarded-Proto: http").gives(308),
    https("/", "X-Forwarded-Proto: http", "Try: always").gives(308),
    https().gives(200),
)
case(
    "port",
    "nor for its port 443",
    PROXIED,
    ingress(force_ssl_redirect=True),
    get(proxied=("192.0.2.1", 443)).gives(200),
    get(proxied=("192.0.2.1", 80)).gives(308),
)
case(
    "limits",
    "each client has its limit",
    FORWARDED,
    ingress(limit_rpm=1),
    *(get("/", f"X-Forwarded-For: 192.0.2.{number}").gives(200) for number in range(1, 10)),
    get("/", "X-Forwarded-For: 192.0.2.99", times=8).gives("statuses = 200x6 503x2"),
)
case(
    "chain",
    "only the last untrusted address",
    FORWARDED,
    config(proxy_real_ip_cidr="198.18.0.0/15"),
    ingress(),
    get("/", "X-Forwarded-For: 203.0.113.66, 192.0.2.4").gives(200, "backend x-forwarded-for = 192.0.2.4"),
)
case(
    "health", "the balancer's probe", ingress(), get("127.0.0.1/healthz").gives(200), get("/healthz").gives(200, "service = app")
)

CANARY = ingress("/ next", canary=True, canary_weight=50).named("canary")
MUTUAL = ingress("/ app:443", backend_protocol="HTTPS", proxy_ssl_secret="@ns/client")
case = Source("operation/backends")
case(
    "far-tls",
    "TLS to another namespace",
    Service("@ns-b/real"),
    Service("app", external_name="real.@ns-b.svc.cluster.local"),
    ingress("/ app:443", backend_protocol="HTTPS"),
    get().gives(200, "scheme = https"),
)
case(
    "short-name",
    "NAME.NAMESPACE",
    Service("real"),
    Service("app", external_name="real.@ns"),
    ingress(),
    get().gives(200, "service ~ real"),
)
case(
    "address",
    "an address as ExternalName",
    Service("app", external_name=OUTSIDE),
    ingress(),
    get().gives(200, "service = one.outside.test"),
)
case("empty-canary", "a canary without pods", Service("next", 0), ingress(), CANARY, get(times=20).gives(200, "service = app"))
case(
    "missing-canary",
    "or without a Service",
    ingress(),
    ingress("/ missing:http", canary=True, canary_weight=0).named("canary"),
    OK,
)
case(
    "hanging",
    "the next pod after a timeout",
    Service("app", 2),
    ingress(proxy_read_timeout=2),
    get("/?sleep=9&pod=1", times=2).gives(200, "pods = 1"),
)
case(
    "stand-in",
    "the default backend gets the request",
    Service("app", 0),
    Service("pages"),
    ingress(default_backend="pages"),
    get("/style.css").gives(200, "service = pages", "target = /style.css"),
)
case("client", "a certificate for the pod", Certificate("client", ()), MUTUAL, get().gives(200, "client = CN=client"))
for name, status in {"pod": 200, "other": 502}.items():
    case(
        f"verify-{name}",
        "the Secret's CA verifies the pod",
        Certificate("client", ()),
        MUTUAL.annotated(proxy_ssl_verify="on", proxy_ssl_name=f"{name}.test"),
        get().gives(status),
    )
case(
    "two-protocols",
    "on one port",
    ingress("/ app:443", backend_protocol="HTTPS"),
    ingress("b.@host/ app:443", backend_protocol="GRPCS").named("grpc"),
    get().gives(200, "version = HTTP/1.1"),
    https("b.@host/a.B/C", is_grpc=True).gives(200, "version = HTTP/2.0"),
)
case("vhost", "a host with a port", ingress(upstream_vhost="localhost:8080"), get().gives(200, "backend host = localhost:8080"))
case("version", "HTTP/1.0", ingress(proxy_http_version="1.0"), get().gives(200, "version = HTTP/1.0"))
case(
    "same-site",
    "a cookie for other sites",
    ingress(affinity="cookie", session_cookie_samesite="None").tls(),
    https().gives(200, "response set-cookie ~ SameSite=None"),
)
case(
    "chunks",
    "an upload gets its length",
    ingress(),
    get("/", "Transfer-Encoding: chunked", method="POST", body="x" * 500).gives(200, "backend content-length = 500"),
)
case(
    "headers",
    "the defaults of the template",
    ingress(),
    get("/", "CF-Connecting-IP: 192.0.2.1", "X_Tenant: a", "SOAPAction: b").gives(
        200,
        "backend x-request-id ~ ^[0-9a-f]{32}$",
        "backend cf-connecting-ip = 192.0.2.1",
        "no backend x_tenant",
        "names ~ SOAPAction",
        "no backend via",
        "no response server",
    ),
)

case = Source("operation/namespaces")
TEAM = get("/team").gives(200, "service = team")
case("host", "share a host", ingress(), ingress("/team team").named("@ns-b/main"), OK, TEAM)
case("no-host", "or all hosts", ALONE, ingress("-/"), ingress("-/team team").named("@ns-b/main"), OK, TEAM)
case(
    "wildcard",
    "a host below another's wildcard",
    ingress("*.@host/"),
    ingress("b.@host/ team").named("@ns-b/main"),
    get("a.@host/").gives(200, "service = app"),
    get("b.@host/").gives(200, "service = team"),
)
case(
    "login",
    "another's login",
    Service("@ns-b/sso"),
    ingress(auth_url="http://sso.@ns-b.svc.cluster.local/verify"),
    get().gives(401),
    get("/", BOB).gives(200),
)

case = Source("operation/snippets")
case("main", "a comment", config(main_snippet="# note"), ingress(), OK)
case(
    "http",
    "a separate server",
    config(http_snippet="server { listen 2443; return 308 https://$host$request_uri; }"),
    ingress(),
    OK,
)
case(
    "last",
    "an internal rewrite",
    SNIPPETS,
    ingress(server_snippet="rewrite ^/old /index.php/old last;"),
    get("/old").gives(200, "target = /index.php/old"),
)
case(
    "buffers",
    "large heads",
    SNIPPETS,
    ingress(server_snippet="large_client_header_buffers 4 32k;"),
    get("/", "Token: " + "t" * 20000).gives(200),
)
for name, snippet, *asks in (
    ("grpc", "grpc_set_header X-A b;", get().gives(200, "no backend x-a")),
    ("input", 'more_set_input_headers "X-A: b";', get().gives(200, "backend x-a = b")),
    ("if", "if ($http_user_agent ~* bot) { return 403; }", OK, get("/", "User-Agent: A-Bot").gives(403)),
    ("set", "set $team shop; proxy_set_header X-A $team;", get().gives(200, "backend x-a = shop")),
    ("expires", "expires 1h;", get().gives(200, "response cache-control = max-age=3600")),
    ("pool", 'more_set_headers "Pool: $proxy_host";', get().gives(200, "response pool = @ns-app-80")),
    ("gzip", "gzip off;", OK),
):
    case(name, snippet, SNIPPETS, ingress(configuration_snippet=snippet), *asks)
case(
    "login",
    "a header of the login",
    SNIPPETS,
    LOGIN.annotated(configuration_snippet="auth_request_set $who $upstream_http_remote_user; proxy_set_header X-Who $who;"),
    get("/", BOB, "X-Who: root").gives(200, "backend x-who = bob"),
)
case(
    "lookahead",
    "an excluded path",
    ingress("/(?!internal)(.*) app ImplementationSpecific", use_regex=True),
    OK,
    get("/internal/a").gives(404),
)
case("uri", "a variable in the target", ingress(rewrite_target="/bucket$uri"), get("/a").gives(200, "target = /bucket/a"))
case("rate", "no effect without buffering", ingress(limit_rate=100), OK)
TYPO = ingress("/b", server_snippet="add_heder A b;").named("typo").with_error()
case("typo", "spares the older Ingress", SNIPPETS, ingress(), TYPO, OK, get("/b").gives(500))
case("later-typo", "and its reload waits", SNIPPETS, ingress(), OK, TYPO, OK, get("/b").gives(200, "service = app"))

case = Source("operation/log")
case(
    "line",
    "the default format",
    ingress(),
    get("/a?k=v", "User-Agent: test").gives(
        200, r'log ~ 198.19.254.1 - - \[.*\] "GET /a\?k=v HTTP/1.1" 200 \d+ "-" "test" \d+ [\d.]+ \[@ns-app-80\] \[\] '
    ),
)
case(
    "off",
    "for one Ingress",
    ingress("/quiet", enable_access_log=False),
    ingress().named("loud"),
    get("/quiet").gives(200),
    get("/loud").gives("log ~ /loud", "log !~ /quiet"),
)
