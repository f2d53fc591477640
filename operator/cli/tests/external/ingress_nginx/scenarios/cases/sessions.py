"""Upstream's tests of sessions, canaries and balancing."""

from datetime import UTC, datetime, timedelta

from ..model import (
    ALONE,
    OK,
    Ask,
    Ingress,
    Service,
    Source,
    config,
    get,
    https,
    ingress,
)

COOKIE = "response set-cookie"


def sticky(*rules: str, **annotations: object) -> Ingress:
    return ingress(*rules, affinity="cookie", session_cookie_name="SEAT").annotated(**annotations)


def sets(url: str, *patterns: str) -> Ask:
    return get(url).gives(200, *(f"{COOKIE} ~ {pattern}" for pattern in patterns))


case = Source("annotations/affinity")
case(1, "a response starts a session", Service("app", 2), sticky(), sets("/", "^SEAT="))
case(2, "the cookie is renamed", sticky(), sets("/", "^SEAT="), sticky(session_cookie_name="ROW"), sets("/", "^ROW="))
case(3, "the cookie has the rule's path", sticky("/shop"), sets("/shop", "Path=/shop"))
case(4, "each path has its cookie", sticky("/shop", "/cart"), sets("/shop", "Path=/shop"), sets("/cart", "Path=/cart"))
# The hour may end while the test runs.
HOURS = "|".join(f"{datetime.now(UTC) + timedelta(hours=hours):%a, %d-%b-%y %H}" for hours in (48, 49))
case(
    5,
    "both lifetimes are set",
    sticky(session_cookie_expires=48 * 3600, session_cookie_max_age=200000),
    sets("/", f"Expires=({HOURS}):", "Max-Age=200000"),
)
case(6, "the cookie has a domain", sticky(session_cookie_domain="shop.test"), sets("/", "Domain=shop.test"))
case(7, "it has none by default", sticky(), get().gives(200, f"{COOKIE} !~ Domain"))
case(
    8,
    "an expression with a cookie path",
    sticky("/a/.*", use_regex=True, session_cookie_path="/a/b"),
    sets("/a/b", "^SEAT=", "Path=/a/b"),
)
case(9, "an expression without one", sticky("/a/.*", use_regex=True), get("/a/b").gives(200))
case(
    10,
    "another Ingress of the Service has no session",
    ingress("/a/b", affinity="cookie"),
    ingress("/a").named("plain"),
    get("/a").gives(200, f"no {COOKIE}"),
    sets("/a/b", "Path=/a/b"),
)
case(11, "a rule without a host", ALONE, sticky("-/"), sets("127.0.0.1/", "^SEAT="))
case(
    12,
    "aliases have sessions",
    sticky("/a", server_alias="x.@host,y.@host"),
    *(sets(f"{host}/a", "^SEAT=") for host in ("@host", "x.@host", "y.@host")),
)
case(13, "Secure in cleartext on request", sticky(session_cookie_secure=True), sets("/", "; Secure"))
case(14, "not otherwise", sticky(session_cookie_secure=False), get().gives(200, f"{COOKIE} !~ Secure"))
case(15, "always over TLS", sticky(session_cookie_secure=False).tls(secret="absent"), https().gives(200, f"{COOKIE} ~ ; Secure"))

AGAIN = get(has_session=True)
Source("annotations/affinitymode")(
    2,
    "a persistent session outlasts scaling, and moves when its pod is gone",
    ALONE,
    Service("app", 5),
    sticky(affinity_mode="persistent", session_cookie_expires=9000, session_cookie_max_age=9000, session_cookie_hash="sha1"),
    OK,
    *(step for pods in (6, 10, 15) for step in (Service("app", pods), AGAIN.gives(200, "moved = False"))),
    Service("app", 0),
    AGAIN.gives(503),
    Service("app", 2, generation=1),
    AGAIN.gives(200, "moved = True"),
)


def canary(**annotations: object) -> Ingress:
    return ingress("/a next", canary=True, **annotations).named("canary")


def reaches(service: str, *headers: str, **fields: object) -> Ask:
    return get("/a", *headers, **fields).gives(200, f"service = {service}")


MAIN, BY_HEADER = ingress("/a"), canary(canary_by_header="Try")
BY_VALUE = BY_HEADER.annotated(canary_by_header_value="GoBeta")
BOTH = (reaches("app", "Try: never"), reaches("next", "Try: always"))
# Upstream asks for 40 % of 200 requests, which a fair coin misses once in 300 runs.
HALVES = get("/a", times=600).gives(200, "pods = 2", "fewest >= 240")
case = Source("annotations/canary")
case(1, "ordinary requests stay", MAIN, BY_HEADER, reaches("app"))
case(2, "a canary alone is not served", BY_HEADER, get("/a", "Try: always").gives(404))
case(3, "the canary is newer", MAIN, BY_HEADER, *BOTH)
case(4, "the canary is older", BY_HEADER, MAIN, *BOTH)
case(5, "the main Ingress is edited", MAIN, BY_HEADER, *BOTH, MAIN.annotated(**{"example.test/note": "x"}), *BOTH)
case(6, "the canary is edited", MAIN, canary(canary_by_header="Old"), reaches("app"), BY_HEADER, *BOTH)
case(7, "other values choose nothing", MAIN, BY_HEADER, *BOTH, reaches("app", "Try: maybe"))
case(
    8,
    "only the named value counts",
    MAIN,
    BY_VALUE,
    reaches("next", "Try: GoBeta"),
    *(reaches("app", f"Try: {value}") for value in ("always", "never", "maybe")),
)
case(
    9,
    "a pattern minds the case",
    MAIN,
    BY_HEADER.annotated(canary_by_header_pattern="^Go[A-Z][a-z]+$"),
    reaches("next", "Try: GoBeta"),
    reaches("app", "Try: Gobeta"),
)
case(
    10, "a value overrides a pattern", MAIN, BY_VALUE.annotated(canary_by_header_pattern="^Go.+$"), reaches("app", "Try: GoGamma")
)
case(
    11,
    "a broken pattern keeps requests that have the header",
    MAIN,
    BY_HEADER.annotated(canary_by_header_pattern="[][**x?$&*", canary_by_cookie="try"),
    reaches("app", "Try: x", "Cookie: try=always"),
)
case(
    12,
    "the cookie follows the header",
    MAIN,
    BY_VALUE.annotated(canary_by_cookie="try"),
    reaches("next", "Try: x", "Cookie: try=always"),
)
case(
    13,
    "a cookie chooses",
    MAIN,
    canary(canary_by_cookie="Try-It"),
    *(reaches(to, f"Cookie: Try-It={value}", times=50) for value, to in {"always": "next", "never": "app", "x": "app"}.items()),
)
case(14, "no weight", MAIN, canary(canary_weight=0), reaches("app"))
case(15, "all weight", MAIN, canary(canary_weight=100), reaches("next"))
case(16, "all of another total", MAIN, canary(canary_weight=1000, canary_weight_total=1000), reaches("next"))
case(17, "half", MAIN, canary(canary_weight=50), HALVES)
case(18, "half of another total", MAIN, canary(canary_weight=100, canary_weight_total=200), HALVES)
for number, behavior in {22: {}, 23: {"affinity_canary_behavior": "sticky"}}.items():
    case(
        number,
        "a session stays on the canary",
        sticky("/a"),
        BY_VALUE.annotated(canary_weight=1, **behavior),
        get("/a", "Try: GoBeta").gives(200, "service = next", f"{COOKIE} ~ ^SEAT="),
        reaches("next", has_session=True, times=50),
    )
case(
    24,
    "a legacy canary starts none",
    sticky("/a"),
    BY_VALUE.annotated(canary_weight=50, affinity_canary_behavior="legacy"),
    get("/a", "Try: GoBeta").gives(200, "service = next", f"no {COOKIE}"),
    HALVES,
)

HASHED = ingress(upstream_hash_by="$request_uri")
case = Source("annotations/upstreamhashby")
case(1, "one key has one pod", Service("app", 6), HASHED, get(times=100).gives(200, "pods = 1"))
case(
    2,
    "or one group",
    Service("app", 6),
    HASHED.annotated(upstream_hash_by_subset=True, upstream_hash_by_subset_size=3),
    get(times=100).gives(200, "pods = 3"),
)
Source("loadbalance/ewma")(
    1, "no request fails", config(load_balance="ewma"), Service("app", 3), ingress(), get(times=30).gives(200)
)
Source("loadbalance/round_robin")(
    1, "pods take turns", Service("app", 3), ingress(), get(times=600).gives(200, "pods = 3", "fewest = 200")
)
