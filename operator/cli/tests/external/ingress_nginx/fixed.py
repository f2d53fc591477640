"""Cases for what single random requests cannot show: timeouts, limits, sessions, and TLS and gRPC towards clients and pods.

A case has a script, which sends requests and returns what it saw, and the result that nginx has to give. Postern has to give the
same, or the one that the case names for an announced change.
"""

import socket
import ssl
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from client import Client, Request
from cluster import EDGE, Cluster, Ingress, Path
from features import AUTH, BASE_SETTINGS
from generate import filled


@dataclass
class Case:
    name: str
    annotations: dict
    script: Callable
    expected: object
    service: str = "app"
    port: int = 80
    # Whether its requests are also compared one by one. Limits and balancing need not treat the same request alike.
    is_exact: bool = False
    # The result that Postern gives instead, provided that a verdict announces a change.
    changed: object = None
    # The annotations of a canary that gets all requests.
    canary: dict[str, str] | None = None

    @property
    def host(self):
        return f"{self.name}.test"

    def ingress(self):
        paths = [Path(self.host, "/", "Prefix", self.service, self.port)]
        return Ingress(self.name, self.name, filled(self.annotations, self.name), paths, [self.host])

    def ingresses(self) -> list[Ingress]:
        if not self.canary:
            return [self.ingress()]
        annotations = self.canary | {"canary": "true", "canary-weight": "100"}
        return [self.ingress(), Ingress(self.name, f"{self.name}-canary", annotations, [Path(self.host, "/", "Prefix", "next", 80)])]


def statuses(*variants):
    """Returns a script that sends a request for each variant, which has fields of the request."""
    return lambda client, host: [client.send(Request(host, **variant)).status for variant in variants]


def chunked(*sizes):
    return statuses(*({"method": "POST", "size": size, "is_chunked": True} for size in sizes))


def delayed(seconds):
    return {"headers": (("X-Delay", seconds),)}


def seen(*names, **fields):
    """Returns a script that tells the status, and these facts of the request that the pod got."""

    def script(client, host):
        exchange = client.send(Request(host, **fields))
        client.complete()
        return [exchange.status] + [call.facts[name] for call in exchange.calls for name in names]

    return script


def ending(client: Client, host: str) -> list[str]:
    """Returns what has become of three spaces at the end of a body, in both versions of HTTP."""
    requests = [Request(host, headers=(("X-Padding", "3"),), is_http2=is_http2) for is_http2 in (False, True)]
    return [client.send(request).body.removeprefix("pod ").lstrip("0123456789.") for request in requests]


def at_once(count, **fields):
    def script(client, host):
        with ThreadPoolExecutor(count) as pool:
            return sorted(pool.map(lambda _: client.send(Request(host, **fields)).status, range(count)))

    return script


def rate_per_second(client, host):
    """A slow machine admits more, so the bounds follow the time that it took."""
    start = time.monotonic()
    got = [client.send(Request(host)).status for _ in range(30)]
    return set(got), 6 <= got.count(200) <= 7 + time.monotonic() - start


def download(client: Client, host: str) -> tuple[int, bool]:
    """Returns the status, and whether 40 KiB have come much faster than at 1 KiB a second."""
    start = time.monotonic()
    exchange = client.send(Request(host, headers=(("X-Padding", 40 << 10),)))
    return exchange.status, time.monotonic() - start < 20


def session(client, host):
    cookie = client.send(Request(host)).headers.get("set-cookie", [""])[0]
    pods = {client.send(Request(host, headers=(("Cookie", cookie.split(";")[0]),))).body for _ in range(12)}
    # Max-Age takes precedence over Expires (RFC 6265, 5.3).
    attributes = [it.lower() for it in cookie.split("; ")[1:] if not (it.startswith("Expires") and "Max-Age" in cookie)]
    return cookie.partition("=")[0], sorted(attributes), len(pods), len({client.send(Request(host)).body for _ in range(40)})


def hashing(variant):
    """Returns a script that tells to how many pods one key goes at most, and whether different keys go to different pods."""

    def script(client, host):
        pods = [{client.send(Request(host, **variant(key))).body for _ in range(3)} for key in range(1, 21)]
        return max(map(len, pods)), len(set().union(*pods)) > 1

    return script


def failing_pod(client, host):
    pod = client.running.cluster.services[f"{host.removesuffix('.test')}/many"][0]
    return {client.send(Request(host, headers=(("X-Failing", pod),))).status for _ in range(40)}


def shares(client: Client, host: str) -> list[int]:
    """Returns how many of 60 requests each pod gets."""
    bodies = [client.send(Request(host)).body for _ in range(60)]
    return [bodies.count(body) for body in set(bodies)]


def failing_session(client: Client, host: str) -> set[int]:
    cookie = client.send(Request(host)).headers["set-cookie"][0].split(";")[0]
    pods = client.running.cluster.services[f"{host.removesuffix('.test')}/many"]
    return {client.send(Request(host, headers=(("Cookie", cookie), ("X-Failing", pod)))).status for pod in pods}


def calls(client: Client, host: str) -> list[int]:
    """Returns how many services get each of three requests."""
    exchanges = [client.send(Request(host, headers=(("Cookie", "session=ann"), ("X-Key", key)))) for key in "aab"]
    client.complete()
    return [len(exchange.calls) for exchange in exchanges]


def passed_through(client, host):
    return [(it.status, it.certificate) for it in (client.send(Request(host, scheme=scheme)) for scheme in ("https", "http"))]


def admitted(client, host):
    """Tells which of three clients reach the pod: one with a certificate of the CA, one with another, and one with none."""
    return [client.send(Request(host, certificate=name)).status == 200 for name in ("client", "stranger", "")]


def ciphers(client: Client, host: str) -> list[bool]:
    """Tells whether a handshake of TLS 1.2 succeeds with AES-256, and with AES-128."""

    def succeeds(cipher: str) -> bool:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode, context.maximum_version = False, ssl.CERT_NONE, ssl.TLSVersion.TLSv1_2
        context.set_ciphers(cipher)
        with socket.create_connection((client.address, 443), timeout=30) as stream:
            try:
                context.wrap_socket(stream, server_hostname=host).close()
            except (ssl.SSLError, ConnectionError):
                return False
        return True

    return [succeeds("AES256"), succeeds("AES128")]


def streams(client, _):
    replies = []
    for kind, port in ((socket.SOCK_STREAM, 9000), (socket.SOCK_DGRAM, 9053)):
        with socket.socket(type=kind) as stream:
            stream.settimeout(10)
            stream.connect((client.address, port))
            stream.send(b"GET / HTTP/1.0\r\n\r\n")
            replies.append(stream.recv(4096).split()[0].decode())
    return replies


MEBIBYTE = 1 << 20
GRPC = {
    "method": "POST",
    "target": "/shop.Cart/Add",
    "size": 5,
    "is_http2": True,
    "headers": (("Content-Type", "application/grpc"),),
}
VERIFIED = {"backend-protocol": "HTTPS", "proxy-ssl-verify": "on", "proxy-ssl-server-name": "on", "proxy-ssl-name": "pod.test"}
CLIENTS = {"auth-tls-secret": "NS/ca"}
COOKIE = {"name": "route", "path": "/", "max-age": "600", "expires": "600", "samesite": "Lax", "secure": "true"}
CASES = [
    Case(
        "body",
        {},
        statuses({"method": "POST", "size": MEBIBYTE}, {"method": "POST", "size": MEBIBYTE + 1}),
        [200, 413],
        is_exact=True,
    ),
    Case(
        "two-logins",
        {"satisfy": "any", "auth-type": "basic", "auth-secret": "users", "auth-url": AUTH, "auth-always-set-cookie": "true"},
        statuses(*({"headers": (("Cookie", f"session={session}; refresh=1"),)} for session in ("ann", "unknown", "banned"))),
        [200, 401, 401],
        is_exact=True,
    ),
    Case("chunked", {}, chunked(1, 500, MEBIBYTE), [200] * 3, is_exact=True),
    Case("chunked-limit", {"proxy-body-size": "1k"}, chunked(1024, 1025), [200, 413]),
    Case("chunked-unlimited", {"proxy-body-size": "0"}, chunked(2 * MEBIBYTE), [200], is_exact=True),
    Case("unbuffered", {"proxy-request-buffering": "off"}, chunked(MEBIBYTE), [200], is_exact=True),
    Case("large-body", {"proxy-body-size": "2m"}, statuses({"method": "POST", "size": MEBIBYTE + 1}), [200], is_exact=True),
    Case(
        "timeouts",
        {f"proxy-{it}-timeout": "2" for it in ("connect", "send", "read")},
        statuses(delayed(0.2), delayed(5)),
        [200, 504],
    ),
    Case(
        "relative",
        {"relative-redirects": "true", "configuration-snippet": "return 302 /there;"},
        lambda client, host: client.send(Request(host)).headers["location"],
        ["/there"],
    ),
    Case("keep-alive", {"connection-proxy-header": "keep-alive"}, statuses({}, {}), [200, 200], is_exact=True),
    # ingress-nginx ignores a timeout with a unit.
    Case("timeout-unit", {"proxy-read-timeout": "1s"}, statuses(delayed(2)), [200]),
    Case(
        "per-minute",
        {"limit-rpm": "1", "limit-burst-multiplier": "2"},
        statuses(*[{}] * 5, {"source": "127.0.3.1"}),
        [200] * 3 + [503] * 2 + [200],
    ),
    Case("per-second", {"limit-rps": "1"}, rate_per_second, ({200, 503}, True)),
    *(
        Case(
            f"limit-{it}",
            {"limit-rpm": "1", f"limit-{it}": "127.0.2.0/24"},
            statuses(*[{}] * 8, *[{"source": "127.0.3.1"}] * 7),
            [200] * 14 + [503],
        )
        for it in ("allowlist", "whitelist")
    ),
    Case("connections", {"limit-connections": "2"}, at_once(4, **delayed(2)), [200, 200, 503, 503]),
    Case(
        "retries",
        {"proxy-next-upstream": "error http_503", "proxy-next-upstream-tries": "3", "proxy-next-upstream-timeout": "30"},
        failing_pod,
        {200},
        "many",
    ),
    Case("one-try", {"proxy-next-upstream": "error timeout", "proxy-next-upstream-tries": "1"}, failing_pod, {200, 503}, "many"),
    Case("no-retries", {"proxy-next-upstream": "off"}, failing_pod, {200, 503}, "many"),
    Case(
        "affinity",
        {"affinity": "cookie"},
        session,
        ("INGRESSCOOKIE", ["httponly", "path=/", "secure"], 1, 3),
        "many",
    ),
    Case(
        "cookie",
        {"affinity": "cookie", "affinity-mode": "persistent"}
        | {f"session-cookie-{name}": value for name, value in COOKIE.items()},
        session,
        ("route", ["httponly", "max-age=600", "path=/", "samesite=lax", "secure"], 1, 3),
        "many",
    ),
    Case(
        "cookie-domain", {"affinity": "cookie", "session-cookie-domain": "cookie-domain.test"}, statuses({}), [200], is_exact=True
    ),
    Case(
        "same-site",
        {"affinity": "cookie", "session-cookie-samesite": "None", "session-cookie-conditional-samesite-none": "true"},
        statuses({}, {"headers": (("User-Agent", "Chrome/58"),)}),
        [200, 200],
        is_exact=True,
    ),
    Case(
        "moving",
        {"affinity": "cookie", "session-cookie-change-on-failure": "true", "proxy-next-upstream": "error http_503"},
        failing_session,
        {200},
        "many",
    ),
    *(
        Case(kind, {"affinity": "cookie"}, statuses({}), [200], is_exact=True, canary={"affinity-canary-behavior": kind})
        for kind in ("sticky", "legacy")
    ),
    Case("in-turn", {"load-balance": "round_robin"}, shares, [20, 20, 20], "many"),
    Case("cluster-ip", {"service-upstream": "true"}, shares, [60], "many", port=8080),
    Case(
        "subset",
        {"upstream-hash-by": "$request_uri", "upstream-hash-by-subset": "true", "upstream-hash-by-subset-size": "2"},
        lambda client, host: len(shares(client, host)),
        2,
        "many",
    ),
    Case(
        "auth-cache",
        {"auth-url": AUTH, "auth-cache-key": "$http_x_key", "auth-cache-duration": "200 202 1m"},
        calls,
        [2, 1, 2],
        changed=[2, 2, 2],
    ),
    Case("hash-target", {"upstream-hash-by": "$request_uri"}, hashing(lambda key: {"target": f"/{key}"}), (1, True), "many"),
    Case(
        "hash-address", {"upstream-hash-by": "$remote_addr"}, hashing(lambda key: {"source": f"127.0.2.{key}"}), (1, True), "many"
    ),
    Case(
        "hash-header", {"upstream-hash-by": "$http_x_key"}, hashing(lambda key: {"headers": (("X-Key", key),)}), (1, True), "many"
    ),
    Case("sub-filter", {"configuration-snippet": "sub_filter '  ' <$host>; sub_filter_types *;"}, ending, ["<sub-filter.test> "] * 2),
    Case("sub-filter-html", {"configuration-snippet": "sub_filter '  ' x;"}, ending, ["   "] * 2, is_exact=True),
    Case(
        "sub-filter-levels",
        {
            "server-snippet": "sub_filter 198 x; sub_filter_once off; sub_filter_types text/x-pod;",
            "configuration-snippet": "sub_filter 'POD ' 'pod '; sub_filter ' ' _; proxy_set_header Accept-Encoding '';",
        },
        ending,
        ["___"] * 2,
        is_exact=True,
    ),
    Case("http", {"backend-protocol": "HTTP"}, seen("scheme"), [200, "http"], is_exact=True),
    Case("https", {"backend-protocol": "HTTPS"}, seen("scheme"), [200, "https"], port=443),
    Case("grpc", {"backend-protocol": "GRPC"}, seen("scheme", "version", **GRPC), [200, "http", "HTTP/2"], port=50051),
    Case("grpcs", {"backend-protocol": "GRPCS"}, seen("scheme", "version", **GRPC), [200, "https", "HTTP/2"], port=443),
    Case(
        "verified",
        VERIFIED | {"proxy-ssl-secret": "NS/ca", "proxy-ssl-verify-depth": "2"},
        seen("sni"),
        [200, "pod.test"],
        port=443,
    ),
    Case("wrong-name", VERIFIED | {"proxy-ssl-secret": "NS/ca", "proxy-ssl-name": "other.test"}, seen("sni"), [502], port=443),
    Case("mutual", VERIFIED | {"proxy-ssl-secret": "NS/client"}, seen("client"), [200, "CN=client"], port=443),
    Case(
        "clients",
        CLIENTS | {"auth-tls-verify-client": "on", "auth-tls-verify-depth": "1"},
        admitted,
        [True, False, False],
        is_exact=True,
    ),
    Case("ciphers", {"ssl-ciphers": "ECDHE+AES256"}, ciphers, [True, False], changed=[True, True]),
    Case("optional", CLIENTS | {"auth-tls-verify-client": "optional"}, admitted, [True, False, True], is_exact=True),
    Case("passed-on", CLIENTS | {"auth-tls-pass-certificate-to-upstream": "true"}, admitted, [True, False, False], is_exact=True),
    Case("name", CLIENTS | {"auth-tls-match-cn": "CN=client"}, admitted, [True, False, False], is_exact=True),
    Case("error-page", CLIENTS | {"auth-tls-error-page": "https://help.test/"}, statuses({}), [302], changed=[0]),
    # nginx limits the rate only of responses that it buffers.
    Case("rate", {"limit-rate": "1", "limit-rate-after": "1"}, download, (200, True)),
    Case("other-name", CLIENTS | {"auth-tls-match-cn": "CN=admin"}, admitted, [False, False, False], is_exact=True),
]
PASSTHROUGH = Case("passthrough", {"ssl-passthrough": "true"}, passed_through, [(200, "pod"), (308, "")], port=443)
STREAMS = Case(EDGE, {}, streams, ["HTTP/1.1", "pod"])


def clusters():
    """Yields clusters with their cases. With passthrough, the model of ingress-nginx does not know the addresses of HTTPS clients."""
    yield Cluster("fixed", [ingress for case in CASES for ingress in case.ingresses()], BASE_SETTINGS), CASES
    services = {"tcp": {"9000": f"{EDGE}/app:80"}, "udp": {"9053": f"{EDGE}/app:53"}}
    cases = [PASSTHROUGH, STREAMS]
    yield Cluster("fixed-streams", [case.ingress() for case in cases], BASE_SETTINGS, streams=services), cases
