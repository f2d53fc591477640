"""Makes sets of Ingresses that share hosts, and requests for their paths and for what is close to them."""

import base64
import itertools
from random import Random

import template
from client import Request
from cluster import USERS, Cluster, Ingress, Path
from controller import Controller
from features import BASE_SETTINGS, CANARIES, GROUPS, OF_EXPRESSIONS, SETTINGS
from locations import Unloadable

SETS_PER_CLUSTER = 10
REQUESTS_PER_SET = 60
HOSTS = ["a", "a", "a", "b", "*.b", "w.b"]
KINDS = ["Exact", "ImplementationSpecific", "Prefix", "Prefix"]
PATHS = [
    "/",
    "/",
    "/",
    "/ap",
    "/api",
    "/api/v1",
    "/api/v1/",
    "/api/v1/users",
    "/shop",
    "/shop/",
    "/Shop",
    "/v1.0",
    "/.well-known/acme-challenge/t",
]
# Each expression with a path that it matches.
EXPRESSIONS = {
    "/(.*)": "/x",
    "/(en|fr)/(.*)": "/en/x",
    "/api(/|$)(.*)": "/api",
    "/api/(.*)": "/api/v1",
    "/api/[a-z]+/users": "/api/ab/users",
    "/shop/?(.*)": "/shop",
    "/shop/item$": "/shop/item",
    "/v[0-9]": "/v7",
    "/v[0-9]+": "/v12",
}
SOURCES = ["127.0.2.1", "127.0.2.1", "127.0.2.1", "127.0.2.2", "127.0.3.1", "127.0.4.1"]


def basic(user, password):
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


# The probability of each header, and its values.
REQUEST_HEADERS = {
    "Authorization": (0.8, [basic(*user) for user in USERS.items()] * 2 + [basic("ann", "wrong")]),
    "Cookie": (0.85, ["session=ann"] * 4 + ["session=ann; refresh=1", "session=ann; canary=never", "refresh=1"]
               + [f"session={it}" for it in ("anonymous", "banned; refresh=1", "broken", "moved")]),
    "Origin": (0.3, ["https://app.test", "https://eu.shop.test", "https://other.test"]),
    "Accept": (0.3, ["application/json", "text/html"]),
    "X-Status": (0.25, ["302", "401", "403", "404", "503"]),
    "X-Page-Status": (0.1, ["200"]),
    "X-Login": (0.2, ["1"]),
    "X-Canary": (0.3, ["always", "never", "beta"]),
    "X-User": (0.1, ["root"]),
    "X-Tenant": (0.05, ["other"]),
    "X-Request-ID": (0.05, ["given"]),
    "X-Forwarded-For": (0.1, ["127.0.2.1", "192.0.2.7, 127.0.3.1"]),
    "X-Forwarded-Proto": (0.05, ["https"]),
    "X-Real-IP": (0.05, ["192.0.2.8"]),
}  # fmt: skip


def filled(annotations, namespace):
    return {name: value.replace("NS.", f"{namespace}.").replace("NS/", f"{namespace}/") for name, value in annotations.items()}


def random_set(random, name, namespace, has_catch_all):
    """Makes one to four Ingresses, and sometimes a canary. Each path has a Service of its own, which tells them apart."""
    services = (f"{'empty' if random.random() < 0.06 else 'app'}-{name}-{number}" for number in itertools.count())
    hosts = [f"{host}.{name}.test" for host in HOSTS] + [""] * has_catch_all
    ingresses = []
    for number in range(random.randint(1, 4)):
        has_expressions = random.random() < 0.3
        annotations = dict(random.choice(OF_EXPRESSIONS)) if has_expressions else {}
        for group in random.sample(list(GROUPS), random.randint(0, 4)):
            annotations |= random.choice(GROUPS[group])
        if "server-alias" in annotations:
            annotations["server-alias"] = f"alias.{name}.test"
        paths = []
        for host in dict.fromkeys(random.choices(hosts, k=random.randint(1, 2))):
            for _ in range(random.randint(1, 3)):
                is_expression = has_expressions and random.random() < 0.75
                path = (
                    (random.choice(list(EXPRESSIONS)), KINDS[1])
                    if is_expression
                    else (random.choice(PATHS), random.choice(KINDS))
                )
                paths.append(Path(host, *path, next(services)))
        ingress = Ingress(namespace, f"{name}-{number}", filled(annotations, namespace), paths, day=random.randint(1, 4))
        ingress.tls_hosts = [host for host in ingress.hosts if host and random.random() < 0.7]
        ingress.has_secret = random.random() < 0.9
        ingress.default_backend = next(services) if random.random() < 0.15 else ""
        if has_catch_all and random.random() < 0.2:
            ingress.paths, ingress.tls_hosts, ingress.default_backend = [], [], next(services)
        ingresses.append(ingress)
    if ingresses[0].paths and random.random() < 0.15:
        ingresses.append(canary(ingresses[0], random.choice(CANARIES)))
    return ingresses


def canary(primary, annotations):
    first = primary.paths[0]
    path = Path(first.host, first.path, first.kind, f"app-{primary.name}-canary")
    return Ingress(primary.namespace, f"{primary.name}-canary", {"canary": "true"} | annotations, [path], day=9)


def is_loadable(ingresses, settings):
    try:
        template.configuration(Controller(Cluster("", ingresses, settings)))
    except Unloadable:
        return False
    return True


def random_clusters(seed, count):
    """Yields clusters with `count` sets in all, and the requests of each set. A cluster depends only on the seed and its name."""
    for first in range(0, count, SETS_PER_CLUSTER):
        name = f"random-{first // SETS_PER_CLUSTER}"
        random = Random(f"{seed} {name}")
        settings = dict(BASE_SETTINGS)
        for chosen in random.sample(SETTINGS, random.randint(0, 3)):
            settings |= chosen
        is_shared, has_default_backend, has_catch_all = (random.random() < share for share in (0.7, 0.3, 0.4))
        ingresses, requests = [], []
        for number in range(first, min(first + SETS_PER_CLUSTER, count)):
            arguments = (random, f"s{number}", f"s{number}" if is_shared else "edge", has_catch_all and number == first)
            while not is_loadable(made := random_set(*arguments), settings):
                pass
            ingresses += made
            requests.append(random_requests(random, f"s{number}", made, REQUESTS_PER_SET))
        yield Cluster(name, ingresses, settings, has_default_backend, is_shared), requests


def single_clusters(seed):
    """Yields each entry of features.py by itself, so that a short run has all of them."""
    plain = [entry for group in GROUPS.values() for entry in group]
    entries = (
        [("/", it, None) for it in plain]
        + [("/api(/|$)(.*)", it, None) for it in OF_EXPRESSIONS]
        + [("/", {}, it) for it in CANARIES]
    )
    clusters = [("single-annotations", {}, entries)]
    guarded = [("/", {}, None), ("/shop", GROUPS["basic"][0], None), ("/api", {"enable-global-auth": "false"}, None)]
    clusters += [(f"single-setting-{number}", settings, guarded) for number, settings in enumerate(SETTINGS)]
    for name, settings, chosen in clusters:
        random, ingresses, requests = Random(f"{seed} {name}"), [], []
        for number, (path, annotations, of_canary) in enumerate(chosen):
            space = f"s{number}"
            host = f"a.{space}.test"
            made = [Ingress(space, space, filled(annotations, space), [Path(host, path, KINDS[1], "app")], [host])]
            made += [canary(made[0], of_canary)] if of_canary else []
            ingresses += made
            requests.append(random_requests(random, space, made, 12))
        yield Cluster(name, ingresses, BASE_SETTINGS | settings), requests


def random_requests(random, name, ingresses, count):
    paths = [path for ingress in ingresses for path in ingress.paths] or [Path("", "/", "", "")]
    others = [EXPRESSIONS.get(it.path, it.path) for it in paths] + ["/", "/none"]
    annotations = {key for ingress in ingresses for key in ingress.annotations}
    hosts = [f"{host}.{name}.test" for host in ("other", "x.y.b", "w.b", "a")]
    hosts += [f"alias.{name}.test"] * 4 * ("server-alias" in annotations)
    hosts += [
        f"www.{it.host}" for it in paths[:1] * 4 if "from-to-www-redirect" in annotations and "*" not in it.host and it.host
    ]
    if any("snippet" in key for key in annotations):
        others += ["/private", "/private/x", "/robots.txt", "/api/v1/users", "/shop", "/shop/x"]

    def request():
        path = random.choice(paths)
        host = random.choice(hosts) if random.random() < 0.2 else path.host.replace("*", "x") or hosts[0]
        start = random.choice(others) if random.random() < 0.35 else EXPRESSIONS.get(path.path, path.path)
        target = near(random, start, random.choice(others)) + random.choice([""] * 8 + ["?a=b&c=%2F", "?next=/"])
        scheme = "https" if random.random() < 0.7 else "http"
        method = random.choice(["GET"] * 7 + ["POST", "POST", "OPTIONS"])
        headers = [(key, random.choice(values)) for key, (share, values) in REQUEST_HEADERS.items() if random.random() < share]
        if method == "OPTIONS" and random.random() < 0.7:
            headers.append(("Access-Control-Request-Method", "PUT"))
        size = random.choice([10, 1024, 1025, 3000]) if method == "POST" else 0
        # curl fails when the response comes before it has sent the body.
        is_http2 = scheme == "https" and not size and random.random() < 0.05
        return Request(host, target, scheme, method, tuple(headers), size, random.choice(SOURCES), is_http2=is_http2)

    return [request() for _ in range(count)]


def near(random, path, other):
    """Returns a path or one that is close to it."""
    bare = path.rstrip("/")
    variants = [f"{bare}/", f"{path}x", f"{bare}/x", f"{bare}/x/", f"{bare}//x", f"/{bare}", f"{bare}/x/..{other}", bare + other]
    variants += [path.upper(), f"{bare}/a%20b", f"{bare}%2Fx" if bare else "/"]
    if len(bare) > 2:
        variants += [bare[:-1], f"/%{ord(bare[1]):02x}{bare[2:]}"]
    return random.choice(variants) if random.random() < 0.55 else path
