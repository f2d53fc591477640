"""Snippets with conditions, variables and rewrites: recipes that have to work, and random ones that may fail closed."""

from collections.abc import Iterator
from random import Random

from client import Exchange, Request
from cluster import Cluster, Ingress, Path
from compare import aspects
from features import BASE_SETTINGS

OWN, SERVER = "configuration-snippet", "server-snippet"
LOGIN = {"auth-url": "http://auth.scripts.svc.cluster.local:8080/verify"}
# Every host also has this path, which no client may reach.
CLOSED = "/admin"
COMPARED = ["status", "backend service", "backend target", "response location", "response x-out", "response cache-control"]
COMPARED += [f"{role} header x-in" for role in ("auth", "backend")] + ["backend header x-email"]

# Each has a path, annotations, and requests as `[METHOD] TARGET [NAME:VALUE]..`.
RECIPES: list[tuple[str, dict[str, str], str]] = [
    (
        "/",
        {
            SERVER: r"""server_tokens off; rewrite ^/.well-known/finger /index.php/finger last;
                rewrite ^/meta /public.php?service=meta last; rewrite ^/meta.json /public.php?service=json;
                rewrite ^/old/(.*) /new/$1 last; rewrite ^/in /admin/x last; rewrite ^/hidden /lib/x last;
                location ~ ^/(?:lib|data)/ { deny all; } location ~ ^/\.(?!well-known) { deny all; }"""
        },
        "/.well-known/finger?a=b, /meta.json?c, /old/a%20b, //old//x, /in, /hidden, /lib/x, /.git, /.well-known/x, /",
    ),
    (
        "/",
        {SERVER: "location ^~ /k { location = /k/a { return 301 /a; } location /k/b { return 410; } return 301 /i$uri; }"},
        "/k/a, /k/ab, /k/bc, /",
    ),
    ("/", {SERVER: r"location ~ /\.(?!well-known) { deny all; }"}, "/a/.git, /.well-known/x, /.well-known/.x"),
    ("/", {SERVER: "rewrite ^/a /b last; location = /b { internal; return 202; }"}, "/a, /b"),
    ("/", {SERVER: "if ($http_user_agent ~* (bot|^$)) { return 403; }"}, "/ User-Agent:aBot, / User-Agent:a, /"),
    ("/", {SERVER: r"if ($host ~ ^(\w+)\.) { return 301 https://new.test/$1$request_uri; }"}, "/a?b"),
    ("/", {SERVER: "if ($scheme != https) { return 308 https://$host$request_uri; }"}, "/a, /admin"),
    ("/a", {OWN: "if ($http_x_key != ok) { return 401; }"}, "/a, /a/b X-Key:ok, /a X-Key:ok, /a X-Key:b X-Key:ok"),
    ("/a", {OWN: r"if ($uri ~* (/private|\.bak$)) { return 404; }"}, "/a, /a/b/PRIVATE, /a/%70rivate, /a/b.bak%0a, /a/b.bakx"),
    ("/", {OWN: "if ($request_uri ~ ^/old/(.*)) { return 301 /new/$1; }"}, "/old/a?b=c, /old"),
    ("/", {OWN: "if ($request_method = DELETE) { return 403; }"}, "DELETE /, delete /, PROPFIND /, /"),
    ("/", {SERVER: "location /a/b { return 410; } location ^~ /a { return 301 /i$uri; }"}, "/, /a, /ax, /a/b, /a/bc, /admin"),
    ("/", {OWN: "limit_except GET { deny all; }"}, "/, PUT /, PROPFIND /"),
    ("/", {OWN: "if ($cookie_k = a) { return 403; }"}, "/ Cookie:K=a, / Cookie:k=b;k=a, / Cookie:j=1;k=a, / Cookie:xk=a"),
    ("/", {OWN: "if ($cookie_k = a) { return 403; }"}, "/ Cookie:j=1,k=a, / Cookie:k;k=b;k=a, / Cookie:k=a,b"),
    ("/", {OWN: "if ($uri !~ ^/a.*z$) { return 403; }"}, "/abz, /a%0Az, /b"),
    ("/", {OWN: "if ($arg_k) { add_header X-Out a; }"}, "/?k=1, /?k=0, /?k=, /?j=1&k=2"),
    ("/", {OWN: "if ($http_x_key = a) { return 403; }"}, "/ X-Key:a Connection:x-key, / X-Key:b"),
    ("/", {OWN: "if ($http_upgrade) { return 403; }"}, "/ Upgrade:websocket Connection:upgrade, /"),
    (
        "/",
        {OWN: "add_header X-Out a; if ($request_method = OPTIONS) { add_header X-Out b; return 204; }"} | LOGIN,
        "OPTIONS /, /, / Cookie:session=ann",
    ),
    (
        "/",
        {OWN: "if ($http_origin ~ b.test) { return 403; }", "enable-cors": "true", "cors-allow-origin": "https://a.test"},
        "OPTIONS / Origin:https://a.test, OPTIONS / Origin:https://b.test",
    ),
    (
        "/",
        {OWN: 'if ($request_method = PUT) { set $f 1; } if ($uri ~ ^/a) { set $f "${f}1"; } if ($f = 11) { return 403; }'},
        "PUT /a, PUT /b, /a",
    ),
    ("/", {OWN: "set $t $host; proxy_set_header X-In ${t}x; grpc_set_header X-In b; expires 1h30m; gzip off;"}, "/"),
    ("/", {OWN: 'more_set_input_headers "X-In: $service_name";'} | LOGIN, "/ X-In:forged Cookie:session=ann"),
    (
        "/",
        {OWN: 'auth_request_set $w $upstream_http_x_email; proxy_set_header X-In "u $w."; add_header X-Out $w;'} | LOGIN,
        "/ Cookie:session=ann, / Cookie:session=anonymous X-In:forged",
    ),
    (
        "/",
        {OWN: "auth_request_set $w $upstream_http_x_email; proxy_set_header X-In $w; add_header X-Out $w;"}
        | {"auth-response-headers": "X-Email"}
        | LOGIN,
        "/ Cookie:session=ann X-Email:forged, / Cookie:session=anonymous X-Email:forged X-In:forged",
    ),
    (
        "/",
        {OWN: "auth_request_set $w $upstream_http_x_reason;", "auth-signin": "https://sso.test/start?rd=x&why=$w"} | LOGIN,
        "/ X-Reason:forged",
    ),
    ("/", {OWN: "auth_request_set $w $upstream_http_x_reason; error_page 401 =302 https://sso.test/$w;"} | LOGIN, "/"),
    (
        "/",
        {"auth-snippet": "if ($http_x_key ~ ^a) { return 200; }", "auth-response-headers": "X-Email"} | LOGIN,
        "/ X-Key:ab X-Email:forged, / X-Key:b, /",
    ),
    ("/", {"auth-snippet": "if ($http_x_key = a) { return 200; }", OWN: "deny all;"} | LOGIN, "/ X-Key:a"),
    ("/", {OWN: "proxy_intercept_errors on; error_page 404 =301 https://new.test/;"}, "/ X-Status:404, / X-Status:500"),
    (
        "/",
        {SERVER: "error_page 403 404 = @no; location @no { return 451 no; } location /a { return 403; }"},
        "/admin, /a, / X-Status:404",
    ),
    ("/", {OWN: "rewrite ^/a/(.*) /b/$1 break; rewrite ^/c /admin last;", "rewrite-target": "/z"}, "/a/x, /c, /d"),
    ("/b/(.*)", {SERVER: "rewrite ^/a/(.*) /b/x$1;", "rewrite-target": "/z/$1"}, "/a/y?q, /b/y"),
    ("/(?!inner|x$)(.*)", {"rewrite-target": "/z/$1"}, "/, /inne, /INNER/a, /%69nner, //inner, /x, /xy, /x%0A"),
    ("/b/((?!api).*)", {"rewrite-target": "/$1/z$uri"}, "/b/a?q, /b/api"),
    ("/a", {"rewrite-target": "/a"}, "/a, /A, /ab, /ab/c, /a/, /A/b?q"),
    ("/d/", {SERVER: "return 403;"}, "/d, /d/"),
    ("/d/", {SERVER: "rewrite ^/d$ /new permanent;"}, "/d, /d/"),
    ("/d/", {SERVER: "rewrite ^/d/(.*) /new/$1 permanent;", OWN: "return 410;"}, "/d?q, /d/"),
    ("/d/", {SERVER: "rewrite ^/d$ /d/x last;"}, "/d"),
    ("/d/", {SERVER: "if ($http_x_key) { return 403; } rewrite ^/e$ /d last;"}, "/d, /d X-Key:a, /e?q"),
    ("/d/", {OWN: "if ($http_x_key) { return 403; } rewrite ^/d/e /d last;"}, "/d X-Key:a, /d/e"),
]

CONDITIONS = ["$http_x_key", "$http_x_key = a", "$http_x_key !~ ^a", '$http_x_other = ""', "$request_method = PUT", "$https"]
CONDITIONS += ["$request_method !~ ^(GET|PUT)$", "$uri ~ ^/a", "$uri ~* /B$", "$uri != /a/b", "$uri ~ ^/b"]
CONDITIONS += ["$v", "$v = 11"]
STEPS = ["return 403;", "return 302 /to$v;", 'set $v "${v}1";', "set $v 1;", "break;"]
REWRITES = ["^/a$ /b", "^/b /a/b", "^/c/(.*) /a/$1", "^/c /admin", "^/admin/(.*) /b/$1", "/b$ /c/x"]
TARGETS = ["/", "/a", "/a/", "/a/b", "/A/B", "/b", "/b/c", "/c", "/c/b", "/admin", "/admin/b", "/a//b"]


def random_script(random: Random, is_of_location: bool) -> str:
    def rewrite() -> str:
        return f"rewrite {random.choice(REWRITES)} {random.choice(['', 'last', 'last', 'break', 'redirect'])};"

    def conditional() -> str:
        body = random.choice([*STEPS, rewrite(), *["add_header X-Out if;"] * is_of_location])
        return f"if ({random.choice(CONDITIONS)}) {{ {body} }}"

    lines = [rewrite() if random.random() < 0.3 else conditional() for _ in range(random.randint(0, 3))]
    return " ".join(["proxy_set_header X-In $v;" if is_of_location else 'set $v "";', *lines])


def request(host: str, scheme: str, text: str) -> Request:
    method, target, *lines = (["GET"] if text.startswith("/") else []) + text.split()
    return Request(host, target, scheme, method, tuple(tuple(line.split(":", 1)) for line in lines))


def ingresses(name: str, paths: list[tuple[str, dict[str, str]]]) -> Iterator[Ingress]:
    host = f"{name}.test"
    for number, (path, annotations) in enumerate([*paths, (CLOSED, {"allowlist-source-range": "192.0.2.0/24"})]):
        rule = Path(host, path, "ImplementationSpecific", f"app{number}")
        yield Ingress("scripts", f"{name}-{number}", annotations | {"ssl-redirect": "false"}, [rule], [host], day=number + 1)


def clusters(seed: int, sets: int) -> Iterator[tuple[Cluster, list[Request]]]:
    """Yields the recipes, and a random host for every other set."""
    made: list[Ingress] = []
    requests: list[Request] = []
    for number, (path, annotations, texts) in enumerate(RECIPES):
        made += ingresses(f"recipe{number}", [(path, annotations)])
        schemes = ["http", "https"] if SERVER in annotations else ["http"]
        requests += [request(f"recipe{number}.test", scheme, text) for text in texts.split(", ") for scheme in schemes]
    yield Cluster("scripts-recipes", made, BASE_SETTINGS), requests
    for first in range(0, sets // 2, 20):
        random, made, requests = Random(f"{seed} scripts {first}"), [], []
        for number in range(first, min(first + 20, sets // 2)):
            root = {SERVER: random_script(random, False), OWN: random_script(random, True)}
            made += ingresses(f"random{number}", [("/", root), ("/a", {OWN: random_script(random, True)})])
            for _ in range(30):
                words = [["GET", "PUT", "DELETE"], TARGETS, ["", "X-Key:a", "X-Key:ab", "X-Key:0"], ["", "X-Other:a"]]
                scheme = random.choice(["http", "http", "https"])
                requests.append(request(f"random{number}.test", scheme, " ".join(map(random.choice, words))))
        yield Cluster(f"scripts-{first // 20}", made, BASE_SETTINGS), requests


def is_closed(ours: Exchange, verdicts: list[dict[str, str]]) -> bool:
    """Returns whether a random script fails closed, and a verdict says so."""
    name = ours.request.host.removesuffix(".test")
    own = [verdict["verdict"] for verdict in verdicts if verdict["ingress"].startswith(f"scripts/{name}-")]
    return name.startswith("random") and ours.status == 500 and not ours.calls and "unsupported" in own


def differences(theirs: Exchange, ours: Exchange) -> dict[str, tuple[object, object]]:
    """Returns nginx's and Postern's value of each aspect that differs. No verdict excuses one."""
    if theirs.status in (400, 503) and ours.status == 403:
        # nginx cannot parse a method in lower case, and `limit_except` skips the `set` that names the backend.
        return {}
    before, after = aspects(theirs), aspects(ours)
    if after.get("response cache-control") == ["no-store"]:
        # Postern keeps its error pages out of caches.
        del after["response cache-control"]
    return {name: (before.get(name), after.get(name)) for name in COMPARED if before.get(name) != after.get(name)}
