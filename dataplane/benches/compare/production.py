"""Scenarios that resemble production. Each setup gets a process of its own, so that it does not change the other scenarios."""

import gzip
import http.client
import tempfile
from collections.abc import Callable, Mapping
from contextlib import closing
from pathlib import Path
from typing import Any

import compressing
import load
import manifests
import setups
import tls
import traffic
from traffic import BROWSER, FORWARDED, HOST

DOCUMENT = f"{setups.ACCOUNT}/orders"
DOCUMENT_BYTES = 16 << 10
SETUPS = {"browser": setups.routes, "browser-h1": setups.routes, "trusted": setups.trusted, "login": setups.login, "rsa": setups.rsa}
# Their module has no types.
wrk: Callable[..., Any] = load.wrk
h2load: Callable[..., Any] = load.h2load
repeated: Callable[..., Any] = load.repeated


def lines(headers: Mapping[str, str]) -> list[str]:
    """Headers as wrk takes them, which replaces its own `Host` only in this spelling."""
    return [f"{name}: {value}" for name, value in {"Host": HOST, **headers}.items()]


def browser(proxy: Any, seconds: int) -> Any:
    """HTTP/2 over TLS."""
    fields = traffic.http2_fields(BROWSER)
    options = [f"--connect-to=127.0.0.1:{proxy.tls}", *(f"--header={name}: {value}" for name, value in fields)]
    return repeated(seconds, lambda: h2load(f"https://{HOST}{traffic.PATH}", *options, "-c8", "-m8", "-n40000"))


SCENARIOS: dict[str, Callable[[Any, int], Any]] = {
    "rsa": load.SCENARIOS["handshake"],
    "browser": browser,
    "browser-h1": lambda proxy, seconds: wrk(proxy.at(traffic.PATH, lines(BROWSER)), f"http://127.0.0.1:{proxy.plain}", seconds),
    "trusted": lambda proxy, seconds: wrk(proxy.at("/", lines(FORWARDED)), f"http://127.0.0.1:{proxy.plain}", seconds),
    "login": lambda proxy, seconds: wrk(proxy.at(DOCUMENT, lines(BROWSER)), f"http://127.0.0.1:{proxy.plain}", seconds),
}


def process(name: str, scenario: str) -> str:
    """The name of the process of a proxy that serves a scenario."""
    return f"{name}, {SETUPS[scenario].__name__}" if scenario in SETUPS else name


def prepare(started: Any, name: str, scenario: str) -> str | None:
    """Starts and checks the process for a scenario of this module. Returns why the proxy cannot take part, if it cannot."""
    if scenario not in SETUPS or process(name, scenario) in started.running:
        return None
    proxy = start(started, name, SETUPS[scenario](Path(started.folder)))
    if not proxy:
        return "has no such feature built in"
    document = compressing.documents()["json"][:DOCUMENT_BYTES]
    Path(started.folder, "files", Path(DOCUMENT).name).write_bytes(document)
    tls.verify(name, proxy.tls)
    for what, seen, expected in checks(proxy, scenario, document):
        if seen != expected:
            raise SystemExit(f"{name} is not set up for {scenario}: {what} is {seen!r:.200} instead of {expected!r:.200}")
    started.running[process(name, scenario)] = proxy
    return None


def start(started: Any, name: str, setup: setups.Setup) -> Any:
    """Starts a proxy with its part of a setup. Returns None if it has none."""
    if name in started.peers:
        parts = setup.peers.get(started.peers[name].program)
        return None if parts is None else started.start(name, parts=parts, is_rsa=setup.is_rsa)
    if not setup.postern:
        return started.start(name, is_rsa=setup.is_rsa)
    # A folder of its own, since Postern reads its files again when anything changes beside them.
    file = Path(tempfile.mkdtemp(dir=started.folder), "setup.yaml")
    file.write_text(manifests.text(setup.postern))
    infrastructure = manifests.infrastructure(setup.postern)
    return started.start(name, "-f", str(file), *["--all-parameters"] * bool(infrastructure), is_rsa=setup.is_rsa, **infrastructure)


def get(port: int, path: str, headers: Mapping[str, str]) -> tuple[int, bytes]:
    """The status and the body of a response."""
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as client:
        client.request("GET", path, headers={"Host": HOST, **headers})
        response = client.getresponse()
        return response.status, response.read()


def checks(proxy: Any, scenario: str, document: bytes) -> list[tuple[str, object, object]]:
    """Shows that a proxy does the work of a scenario: what was looked at, what was seen, and what was expected."""
    port = proxy.plain
    if scenario == "rsa":
        return [("the use of RSA", tls.signs_with_rsa(proxy.tls), True)]
    if scenario == "trusted":
        return [("X-Real-IP", get(port, f"{traffic.PREFIX}/seen", FORWARDED)[1].split()[1:], [traffic.CLIENT.encode()])]
    if scenario == "login":
        body = get(port, DOCUMENT, BROWSER)[1]
        return [
            ("the status without a cookie", get(port, DOCUMENT, {})[0], 401),
            ("the route and user", get(port, f"{setups.ACCOUNT}/seen", {"cookie": traffic.COOKIE})[1], b"account ada"),
            ("the body after gunzip", body.startswith(b"\x1f\x8b") and gzip.decompress(body), document),
        ]
    expected = traffic.route_name(HOST, traffic.PREFIX).encode()
    return [("the route", get(port, f"{traffic.PREFIX}/seen", BROWSER)[1].split()[:1], [expected])]
