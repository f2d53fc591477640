"""Upstream's tests of CORS, snippets, forwarding headers, compression and the access log."""

from ..model import (
    BOB,
    FORWARDED,
    LOGIN,
    NO_SNIPPETS,
    OK,
    PROXIED,
    SNIPPETS,
    Ask,
    Data,
    Source,
    arguments,
    config,
    get,
    https,
    ingress,
)

ALLOWED = "response access-control-allow-origin"
WILD, PORTED = "http://*.a.test, http://*.b.test:8080", "http://a.test:8080, http://*.b.test:8080"
case = Source("annotations/cors")
case(1, "requests are served", ingress(enable_cors=True), OK)
for number, title, origins, admitted, refused in (
    (5, "one origin", "https://a.test:8080", "https://a.test:8080", ""),
    (8, "one of two", "https://a.test:8080, https://b.test", "https://a.test:8080", ""),
    (9, "neither of two", "http://a.test, https://b.test", "", "http://x.b.test"),
    (
        10,
        "an entry without a scheme",
        "a.test:8080, https://b.test, https://c.test",
        "https://b.test https://c.test",
        "a.test:8080",
    ),
    (14, "a dot is a dot", "https://a.b.test", "", "https://axb.test"),
    (15, "the same port", "http://a.test:8080, http://b.test:8080", "http://b.test:8080", ""),
    (16, "an extra port", "https://a.test, http://b.test", "", "http://b.test:8080"),
    (17, "a missing port", "http://a.test:8080, http://b.test:8080", "", "http://b.test"),
    (18, "a wildcard is one label", WILD, "http://x.a.test http://x-y.a.test", ""),
    (19, "not two", WILD, "", "http://x.y.a.test"),
    (20, "a wildcard with its port", PORTED, "http://x.b.test:8080", ""),
    (21, "and without it", PORTED, "", "http://x.b.test"),
    (22, "a wildcard is not empty", PORTED, "http://x.b.test:8080", "http://b.test:8080"),
    (24, "empty entries", "https://a.test:81, ,https://b.test:81,", "https://a.test:81 https://b.test:81", "https://c.test:81"),
    (25, "other schemes", "app://localhost, shell://localhost:3000", "app://localhost shell://localhost:3000", ""),
):
    case(
        number,
        title,
        ingress(enable_cors=True, cors_allow_origin=origins),
        *(get("/", f"Origin: {origin}").gives(200, f"{ALLOWED} = {origin}") for origin in admitted.split()),
        *(get("/", f"Origin: {origin}").gives(200, f"no {ALLOWED}") for origin in refused.split()),
    )
ANY = (200, f"{ALLOWED} = *")
case(11, "a star", ingress(enable_cors=True, cors_allow_origin="*"), get().gives(*ANY))
case(12, "is the default", ingress(enable_cors=True), get().gives(*ANY))
case(13, "and wins in a list", ingress(enable_cors=True, cors_allow_origin="*, a.test"), get().gives(*ANY))
case(
    23,
    "a blank list",
    ingress(enable_cors=True, cors_allow_origin="   "),
    *(get("/", f"Origin: {origin}").gives(*ANY) for origin in ("http://a.test", "http://x.a.test", "a.test")),
)

Source("annotations/connection")(
    1,
    "the pod gets the header",
    ingress(connection_proxy_header="keep-alive"),
    get().gives(200, "backend connection = keep-alive"),
)
case = Source("annotations/customheaders")
case(1, "none by default", ingress(), get().gives(200, "backend host = @host"))
case(
    2,
    "the ConfigMap is missing",
    ingress(custom_headers="@ns/extra"),
    get().gives(503, "body ~ 503 Service Temporarily Unavailable"),
)
case(
    3,
    "values are literal",
    config(global_allowed_response_headers="Team,Price"),
    ingress(custom_headers="@ns/extra"),
    Data("ConfigMap", "extra", {"Team": "7", "Price": "$remote_addr"}),
    get().gives(200, "response team = 7", "response price = $remote_addr"),
)
for number, added in {1: {"X-One": "a"}, 2: {"X-One": "Good day!", "X-Two": "And good night!"}}.items():
    Source("settings/custom_header")(
        number,
        "headers for all",
        config(add_headers="@ns/extra"),
        Data("ConfigMap", "extra", added),
        ingress(),
        get().gives(200, *(f"response {name.lower()} = {value}" for name, value in added.items())),
    )
case = Source("annotations/xforwardedprefix")
case(
    1, "a prefix", ingress(x_forwarded_prefix="/a/b", rewrite_target="/c"), get().gives(200, "backend x-forwarded-prefix = /a/b")
)
case(2, "an empty one", ingress(x_forwarded_prefix="", rewrite_target="/c"), get().gives(200, "no backend x-forwarded-prefix"))

SETTING = '\n  more_set_headers "One: a";\n  more_set_headers "Two: b";'
SET, UNSET = (200, "response one = a", "response two = b"), (200, "no response one", "no response two")
for number, title, permission, claims in (
    (1, "a snippet sets headers", SNIPPETS, SET),
    (2, "a forbidden one is dropped", NO_SNIPPETS, UNSET),
):
    Source("annotations/serversnippet")(number, title, permission, ingress(server_snippet=SETTING), get().gives(*claims))
    Source("annotations/snippet")(number, title, permission, ingress(configuration_snippet=SETTING), get().gives(*claims))
    Source("settings/server_snippet")(
        number,
        title,
        permission,
        config(server_snippet='more_set_headers "All: c";'),
        ingress(server_snippet=SETTING),
        ingress("b.@host/").named("plain"),
        get().gives(*claims, "response all = c"),
        get("b.@host/").gives(*UNSET, "response all = c"),
    )
for number, vhost in {1: {}, 2: {"upstream_vhost": "inner.test"}}.items():
    Source("settings/proxy_host")(
        number,
        "the name of the upstream, in a snippet without its last semicolon",
        SNIPPETS,
        ingress(configuration_snippet='more_set_headers "Pool: $proxy_host"', **vhost),
        get().gives(200, "response pool = @ns-app-80"),
    )
BLOCKLIST = (SNIPPETS, config(annotation_value_word_blocklist="taboo,content_by_lua_block,{"))
case = Source("settings/badannotationvalues")
case(1, "a forbidden character", *BLOCKLIST, ingress(configuration_snippet="# a { }"), get().gives(404))
case(
    2, "a forbidden directive", *BLOCKLIST, ingress(configuration_snippet="content_by_lua_block { ngx.say(1) }"), get().gives(404)
)
case(3, "nothing is forbidden by default", SNIPPETS, ingress(configuration_snippet="# x_by_lua"), OK)
case(4, "a forbidden word", *BLOCKLIST, ingress(configuration_snippet="# taboo"), get().gives(404))


def told(host: str, scheme: str, port: int, client: str) -> list[str]:
    values = {"host": host, "proto": scheme, "scheme": scheme, "port": port, "for": client}
    forwarded = [f"backend x-forwarded-{name} = {value}" for name, value in values.items()]
    return ["status = 200", f"backend host = {host}", f"backend x-scheme = {scheme}", *forwarded]


CLAIMING = get(
    "/", *(f"X-Forwarded-{header}" for header in ("Host: outer", "Proto: odd", "Scheme: odd", "Port: 4321", "For: 192.0.2.4"))
)
DOUBTED = CLAIMING.gives(
    *told("@host", "http", 80, "198.19.254.1"),
    "backend x-original-forwarded-for = 192.0.2.4",
    "backend x-original-forwarded-host = outer",
)
case = Source("settings/enable_real_ip")
case(
    1,
    "only the address is believed",
    config(enable_real_ip=True),
    ingress(),
    CLAIMING.gives(*told("@host", "http", 80, "192.0.2.4")),
)
case(2, "or nothing", config(enable_real_ip=False), ingress(), DOUBTED)
case = Source("settings/forwarded_headers")
case(
    1,
    "all is believed",
    FORWARDED,
    ingress(),
    CLAIMING.gives(*told("outer", "odd", 4321, "192.0.2.4")),
    get("/", "X-Forwarded-Host: a.test, b.test,c.test").gives(200, "backend host = a.test", "backend x-forwarded-host = a.test"),
)
case(2, "or nothing", config(use_forwarded_headers=False), ingress(), DOUBTED)
PORTS = arguments("--http-port=1080", "--https-port=1443")
case = Source("settings/listen_nondefault_ports")
case(1, "HTTP has the container's port", PORTS, ingress(), get().gives(200, "backend x-forwarded-port = 1080"))
case(2, "HTTPS has 443", PORTS, ingress().tls(), https().gives(200, "backend x-forwarded-port = 443"))
case(3, "also after a login", PORTS, LOGIN.tls(), https("/", BOB).gives(200, "backend x-forwarded-port = 443"))
Source("operation/proxies")(
    "own port",
    "redirects do not name the container's port",
    PORTS,
    ingress(app_root="/start"),
    get().gives(302, "response location = http://@host/start"),
)

PEER = "192.0.2.1"
CHAINED = get("/", "X-Forwarded-For: 192.0.2.111", proxied=(PEER, 4321))
case = Source("settings/proxy_protocol")
case(1, "address and port", PROXIED, ingress(), get(proxied=(PEER, 4321)).gives(*told("@host", "http", 4321, PEER)))
case(2, "443 means HTTPS", PROXIED, ingress(), get(proxied=(PEER, 443)).gives(*told("@host", "https", 443, PEER)))
case(3, "before TLS", PROXIED, ingress().tls(), https(proxied=(PEER, 4321)).gives(*told("@host", "https", 4321, PEER)))
case(
    4,
    "for a TCP service",
    PROXIED,
    config(enable_real_ip=True),
    arguments("--tcp-services-configmap=@ns/tcp"),
    ingress(),
    Data("ConfigMap", "tcp", {"7000": "@ns/app:80:PROXY"}),
    get(port=7000, proxied=(PEER, 7000)).gives(200, f"log ~ {PEER}"),
)
# Upstream's test leaves all addresses trusted, and looks for a text with which both addresses begin. This is what its title says.
case(
    5,
    "the header of an untrusted peer",
    PROXIED,
    FORWARDED,
    config(proxy_real_ip_cidr="198.18.0.0/15"),
    ingress(),
    CHAINED.gives(*told("@host", "http", 4321, PEER)),
)
case(
    6,
    "that of a trusted one",
    PROXIED,
    FORWARDED,
    config(proxy_real_ip_cidr=f"198.18.0.0/15,{PEER}/32"),
    ingress(),
    CHAINED.gives(*told("@host", "http", 4321, "192.0.2.111")),
)


def encoded(coding: str, is_used: bool, kind: str = "application/xml", size: int = 600, agent: str = "test") -> Ask:
    claim = f"response content-encoding = {coding}" if is_used else "no response content-encoding"
    ask = get(f"/?type={kind}&bytes={size}", f"Accept-Encoding: {coding}", f"User-Agent: {agent}")
    return ask.gives(200, f"response content-type = {kind}", claim)


BYTES = "application/octet-stream"
Source("settings/brotli")(
    1,
    "a least size",
    config(enable_brotli=True, brotli_types=BYTES, brotli_min_length=24),
    ingress(),
    encoded("br", True, BYTES, 24),
    encoded("br", False, BYTES, 23),
)
case = Source("settings/gzip")
case(1, "off by default", ingress(), encoded("gzip", False))
case(2, "on", config(use_gzip=True), ingress(), encoded("gzip", True))
case(3, "a level", config(use_gzip=True, gzip_level=4), ingress(), encoded("gzip", True))
case(
    4,
    "not for an old browser",
    config(use_gzip=True, gzip_disable="msie6"),
    ingress(),
    encoded("gzip", True),
    encoded("gzip", False, agent="Mozilla/4.0 (compatible; MSIE 6.0; Windows)"),
)
case(
    5,
    "a least size",
    config(use_gzip=True, gzip_min_length=100, gzip_types=BYTES),
    ingress(),
    encoded("gzip", False, BYTES, 99),
    encoded("gzip", True, BYTES, 100),
)
case(
    6,
    "types",
    config(use_gzip=True, gzip_types="text/html"),
    ingress(),
    encoded("gzip", False),
    encoded("gzip", True, "text/html"),
)
Source("operation/gzip")(
    "exceptions",
    "browsers that only resemble an old one",
    config(use_gzip=True, gzip_disable="msie6"),
    ingress(),
    *(encoded("gzip", True, agent=agent) for agent in ("(MSIE 6.0; SV1)", "(MSIE 6.0) Opera 8.5", "(MSIE 7.0)")),
)
Source("operation/gzip")(
    "expression",
    "an expression is searched in any case, and leaves Brotli alone",
    config(use_gzip=True, enable_brotli=True, gzip_disable="old/[12]"),
    ingress(),
    encoded("gzip", False, agent="an OLD/1.0"),
    encoded("br", True, agent="an OLD/1.0"),
    encoded("gzip", True, agent="an OLD/3.0"),
)

for number, key in enumerate(("disable-access-log", "disable-http-access-log", "disable-stream-access-log"), 1):
    Source("annotations/disableaccesslog")(number, "served without a log", config(**{key: True}), ingress(), OK)
for number, escaping, line in (
    (6, config(log_format_escape_json=True), r'"a":"say \\"hi\\"", "b":""'),
    (7, config(log_format_escape_json=False), r'"a":"say \\x22hi\\x22", "b":"-"'),
    (8, config(log_format_escape_none=True), r'"a":"say "hi"", "b":""'),
):
    Source("settings/log-format")(
        number,
        "quotes and missing values",
        escaping,
        config(log_format_upstream='{"a":"$http_a", "b":"$http_b"}'),
        ingress(),
        get("/", 'A: say "hi"').gives(200, f"log ~ {line}"),
    )
# Upstream skips the second test of this file.
Source("settings/geoip2")(
    3, "served with a database of countries", config(use_geoip2=True, geoip2_autoreload_in_minutes=5), ingress(), OK
)
