"""Upstream's tests of logins, client certificates, address lists and other guards."""

from ..model import (
    ANN,
    BOB,
    FORWARDED,
    HASH,
    LOGIN,
    NO_SNIPPETS,
    OK,
    OUTSIDE,
    PASSWORD,
    SNIPPETS,
    USERS,
    Ask,
    Data,
    Service,
    Source,
    basic,
    config,
    get,
    https,
    ingress,
)

PROMPT = (401, "body ~ 401 Authorization Required")
SSO = "http://sso.@ns.svc.cluster.local:80"
RENEWING = f"http://{OUTSIDE}/?header=Set-Cookie&value=seat=7"
RENEWED = "response set-cookie ~ seat=7"


def signs_in(parameter: str = "rd") -> Ask:
    return get("/?k=v&x=y").gives(302, f"response location = http://@host/start?{parameter}=http://@host%2F%3Fk%3Dv%26x%3Dy")


case = Source("annotations/auth")
case(1, "no login by default", ingress(), get().gives(200, "backend host = @host"))
case(2, "the Secret is missing", PASSWORD, get().gives(503, "body ~ 503 Service Temporarily Unavailable"))
Source("operation/passwords")("late", "the Secret follows its Ingress", PASSWORD, get().gives(503), USERS, get().gives(*PROMPT))
case(3, "no password", USERS, PASSWORD, get().gives(*PROMPT))
case(4, "a wrong password", USERS, PASSWORD, get("/", basic("eve:guess")).gives(*PROMPT))
case(
    5,
    "the prompt has CORS headers",
    USERS,
    PASSWORD.annotated(enable_cors=True),
    get().gives(401, "response access-control-allow-origin = *"),
)
case(6, "the right password", USERS, PASSWORD, get("/", ANN).gives(200))
case(
    7,
    "users as keys",
    Data("Secret", "users", {"ann": HASH}),
    PASSWORD.annotated(auth_secret_type="auth-map"),
    get("/", ANN).gives(200),
)
case(8, "a user without a hash", Data("Secret", "users", {"auth": "ann:"}), PASSWORD, get("/", ANN).gives(401))
case(13, "the service's cookie arrives", LOGIN.annotated(auth_url=RENEWING), get("/?k=v").gives(200, RENEWED))
case(14, "not with an error", LOGIN.annotated(auth_url=RENEWING), get("/?status=503").gives(503, "no response set-cookie"))
case(
    15,
    "unless asked for",
    LOGIN.annotated(auth_url=RENEWING, auth_always_set_cookie=True),
    get("/?status=503").gives(503, RENEWED),
)
for first, parameter, login in ((16, "rd", LOGIN), (27, "back", LOGIN.annotated(auth_signin_redirect_param="back"))):
    case(first, "the service admits", login, get("/", BOB).gives(200))
    case(first + 1, "others sign in", login, signs_in(parameter))
    case(
        first + 2,
        "a broken login spares other hosts",
        login.annotated(auth_type="basic", auth_secret="absent"),
        ingress("b.@host/").named("other"),
        get("b.@host/").gives(200),
    )
case(
    19,
    "clients cannot set the service's headers",
    LOGIN.annotated(auth_response_headers="Role"),
    get("/", BOB, "Role: admin").gives(200, "no backend role"),
)
CACHED = [Service("sso")] + [
    ingress(
        place,
        auth_url=f"{SSO}/verify",
        auth_signin="http://$host/start",
        auth_cache_key="same",
        auth_cache_duration="200 201 401 30m",
    ).named(f"part-{number}")
    for number, place in enumerate(("/a", "/b", "b.@host/a", "b.@host/b"))
]
OUTAGE = (get("/a", BOB).gives(200), Service("sso", 0), get("/a", BOB).gives(200))
case(30, "a cached decision outlasts the service", *CACHED, *OUTAGE)
case(31, "it holds for one path", *CACHED, *OUTAGE, get("/b", BOB).gives(500))
case(32, "and for one host", *CACHED, *OUTAGE, get("b.@host/a", BOB).gives(500))
case(33, "a path without a rule has the login, too", *CACHED, signs_in())
case(34, "a malformed URL closes the path", ingress("/a", auth_url="https://sso..outside.test"), get("/a").gives(503))

CLIENTS = ingress(auth_tls_secret="@ns/own").tls()
KNOWN, UNKNOWN = https(has_certificate=True), https(sni="")
case = Source("annotations/authtls")
case(1, "a certificate is required", CLIENTS, UNKNOWN.gives(400), KNOWN.gives(200))
case(2, "verification is off", CLIENTS.annotated(auth_tls_verify_client="off", auth_tls_verify_depth=2), UNKNOWN.gives(200))
case(
    3,
    "a page for refusals",
    CLIENTS.annotated(auth_tls_error_page="http://127.0.0.1/sorry"),
    UNKNOWN.gives(302, "response location = http://127.0.0.1/sorry"),
    KNOWN.gives(200),
)
case(
    4,
    "the pod gets the certificate",
    CLIENTS.annotated(auth_tls_pass_certificate_to_upstream=True),
    UNKNOWN.gives(400),
    KNOWN.gives(200, "backend ssl-client-cert ~ ^-----BEGIN%20CERTIFICATE-----%0A"),
)
case(
    5,
    "verification is turned off",
    CLIENTS.annotated(auth_tls_verify_client="on"),
    KNOWN.gives(200),
    UNKNOWN.gives(400),
    CLIENTS.annotated(auth_tls_verify_client="off"),
    KNOWN.gives(200),
    UNKNOWN.gives(200),
)
WRONG = (CLIENTS.annotated(auth_tls_match_cn="CN=admin"), KNOWN.gives(403))
RIGHT = (CLIENTS.annotated(auth_tls_match_cn="CN=cli"), KNOWN.gives(200))
case(6, "another name", *WRONG)
case(7, "the beginning of the name", *RIGHT)
case(8, "the name is edited", *WRONG, *RIGHT)
case(9, "one of several names", CLIENTS.annotated(auth_tls_match_cn="CN=(admin|root|cli)"), KNOWN.gives(200))


def by_header(name: str, statuses: dict[str, int]) -> list[Ask]:
    return [get("/", f"{name}: {value}").gives(status) for value, status in statuses.items()]


case = Source("annotations/ipdenylist")
case(
    1,
    "only listed clients are denied",
    FORWARDED,
    ingress(denylist_source_range="192.0.2.0/24, 203.0.113.1"),
    *by_header("X-Forwarded-For", {"192.0.2.9": 403, "203.0.113.1": 403, "203.0.113.2": 200}),
)
case(
    2,
    "denying comes before allowing",
    FORWARDED,
    ingress(denylist_source_range="192.0.2.0/28, 10.9.0.0/16", whitelist_source_range="192.0.2.0/24, 203.0.113.0/24"),
    *by_header("X-Forwarded-For", {"192.0.2.9": 403, "10.1.1.1": 403, "192.0.2.99": 200, "203.0.113.2": 200}),
)
Source("annotations/limitconnections")(
    1,
    "requests beyond the limit fail",
    ingress(limit_connections=8),
    get("/?sleep=4", times=20, is_parallel=True).gives("statuses = 200x8 503x12"),
)

case = Source("annotations/satisfy")
case(1, "without guards it changes nothing", ingress(satisfy="all"), OK, ingress(satisfy="any"), OK)
case(
    2,
    "either login suffices",
    USERS,
    LOGIN.annotated(satisfy="any", **PASSWORD.annotations),
    get("/", ANN).gives(200),
    signs_in(),
)

RULE, ENGINE = 'SecRule REQUEST_HEADERS:User-Agent "crawler" "deny,id:1,status:403"', "SecRuleEngine On\n"
CRAWLER, RULED = get("/", "User-Agent: crawler"), ingress(modsecurity_snippet=ENGINE + RULE)
CORE = config(enable_modsecurity=True, enable_owasp_modsecurity_crs=True)
case = Source("annotations/modsecurity/modsecurity")
case(7, "a rule blocks", SNIPPETS, RULED.annotated(enable_modsecurity=True), CRAWLER.gives(403))
case(8, "with the module on for all", SNIPPETS, config(enable_modsecurity=True), RULED, CRAWLER.gives(403))
case(9, "with the core rules", SNIPPETS, CORE, RULED, CRAWLER.gives(403))
case(
    10,
    "with the engine on for all",
    SNIPPETS,
    CORE,
    config(modsecurity_snippet=ENGINE),
    ingress(modsecurity_snippet=RULE),
    CRAWLER.gives(403),
)
case(
    11,
    "not without snippets",
    NO_SNIPPETS,
    CORE,
    config(modsecurity_snippet=ENGINE),
    ingress(modsecurity_snippet=RULE),
    CRAWLER.gives(200),
)
case(
    12,
    "with its own audit log",
    SNIPPETS,
    ingress(enable_modsecurity=True, modsecurity_snippet=f"{ENGINE}SecAuditLogType Concurrent\n{RULE}"),
    CRAWLER.gives(403),
)

case = Source("settings/global_access_block")
case(1, "networks", config(block_cidrs="10.0.0.0/8,198.18.0.0/15"), ingress(), get().gives(403))
case(
    2,
    "user agents",
    config(block_user_agents=r"~*fetch\/2\.0\ beta,Crawler"),
    ingress(),
    *by_header("User-Agent", {"Tool (x) Fetch/2.0 Beta": 403, "Crawler": 403, "Tool (x) Fetch/3.0": 200}),
)
case(
    3,
    "referers",
    config(block_referers=r"~*spam\.test,junk"),
    ingress(),
    *by_header("Referer", {"spam.test": 403, "junk": 403, "junk1": 200}),
)

TWO = (Service("sso"), ingress("/a"), ingress("/b").named("second"))
REFUSING = config(global_auth_url=f"{SSO}/verify")
case = Source("settings/global_external_auth")
case(1, "all paths have the login", REFUSING, *TWO, get("/a").gives(401), get("/b").gives(401))
case(2, "the ConfigMap exempts one", REFUSING, config(no_auth_locations="/b"), *TWO, get("/a").gives(401), get("/b").gives(200))
case(
    3,
    "an Ingress exempts itself",
    REFUSING,
    *TWO,
    ingress("/b", enable_global_auth=False).named("second"),
    get("/a").gives(401),
    get("/b").gives(200),
)
case(
    4,
    "a cached decision outlasts the service",
    REFUSING,
    config(global_auth_cache_key="same", global_auth_cache_duration="200 201 401 30m"),
    *TWO,
    *OUTAGE,
)
case(10, "the service's cookie arrives", config(global_auth_url=RENEWING), ingress(), get().gives(200, RENEWED))
case(
    11, "not with an error", config(global_auth_url=RENEWING), ingress(), get("/?status=503").gives(503, "no response set-cookie")
)
case(
    12,
    "unless asked for",
    config(global_auth_url=RENEWING, global_auth_always_set_cookie=True),
    ingress(),
    get("/?status=503").gives(503, RENEWED),
)

PARTLY = (config(no_auth_locations="/open"), USERS, ingress("/", "/open", **PASSWORD.annotations))
case = Source("settings/no_auth_locations")
case(1, "other paths prompt", *PARTLY, get().gives(*PROMPT))
case(2, "and take the password", *PARTLY, get("/", ANN).gives(200))
case(3, "the listed path is open", *PARTLY, get("/open", ANN).gives(200), get("/open").gives(200))

Source("security/request_smuggling")(
    1,
    "the body of a refused request is not taken for a request",
    LOGIN,
    config(http_snippet="server { listen 80; server_name inner.test; location /inner { return 200 'private'; } }"),
    get(body="GET /inner HTTP/1.1\r\nHost: inner.test\r\n\r\n").gives("body !~ private"),
)
