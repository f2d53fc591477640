"""Has real proxies log generated traffic, and compares each verdict of `postern replay` with what `postern serve` responds."""

import re
import subprocess
import sys
import threading
import time
from collections import Counter
from contextlib import AbstractContextManager, closing, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from random import Random
from typing import NamedTuple

import proxies
from manifests import PORTS, ROUTES, changes, shop, write

LOGS = ["ingress-nginx.log", "nginx.log", "traefik-json.log", "traefik-common.log", "envoy.log", "postern.log"]
# The changes that need a field which a log lacks. All other changes must leave no request undecided.
NO_HOST = {"a route for all paths", "an expression"}
WHOLE_SECONDS = {"a rate limit"}
NO_AGENT = {"the user agent"}
UNDECIDED = {
    "ingress-nginx.log": NO_HOST | WHOLE_SECONDS,
    "nginx.log": NO_HOST | WHOLE_SECONDS | {"a body limit", "a timeout"},
    "traefik-json.log": NO_AGENT | {"a password"},
    "traefik-common.log": NO_HOST | WHOLE_SECONDS | NO_AGENT | {"a password", "a body limit"},
    "envoy.log": NO_AGENT | {"a password"},
    "postern.log": NO_AGENT | {"a password", "a query parameter"},
}
NEVER_LOGGED = {"a split", "an unlogged header"}
Answer = tuple[int, str | None, str | None]


class Request(NamedTuple):
    client: str
    method: str
    target: str
    body: bytes | None
    headers: dict[str, str]


class Backend(BaseHTTPRequestHandler):
    """Names itself and the path that it gets."""

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        time.sleep(0.3 * self.path.startswith("/slow"))
        seen = f"{self.server.server_address[1]} {self.path}"
        with suppress(OSError):
            self.wfile.write(f"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\nX-Seen: {seen}\r\n\r\n".encode())

    do_POST = do_GET


def generate(random: Random) -> list[Request]:
    places = [parts[:2] for name, parts in ROUTES.items() if name != "slow"] * 40 + [ROUTES["slow"][:2]] * 2
    places += [("shop.test", "/moved"), ("shop.test", "/apiv2"), ("cdn.test", "/apiv2"), ("stray.test", "/x")] * 10
    random.shuffle(places)
    requests = []
    for host, prefix in places:
        target = prefix + random.choice(["", "/", "/items", "/items/7", "/a%20b"]) + random.choice(["", "?page=1", "?page=2"])
        headers = {"Host": host, "User-Agent": random.choice(["app", 'a "browser"'])} | random.choice([{}, {"X-Beta": "1"}])
        # Traefik redirects a POST with 307.
        body = None if prefix == "/moved" else random.choice([None, None, b"x" * 100, b"x" * 50_000])
        requests.append(Request(random.choice(["127.0.0.2", "127.0.0.3"]), "POST" if body else "GET", target, body, headers))
    return requests


def answers(proxy: AbstractContextManager[None], requests: list[Request]) -> list[Answer]:
    found = []
    with proxy:
        for client, method, target, body, headers in requests:
            with closing(HTTPConnection("127.0.0.1", 80, timeout=60, source_address=(client, 0))) as connection:
                connection.request(method, target, body, headers | {"Connection": "close"})
                with connection.sock.dup() as stream, connection.getresponse() as response:
                    found.append((response.status, response.getheader("X-Seen"), response.getheader("Location")))
                    # The proxy has logged a request when it closes the connection, so lines have the order of requests.
                    with suppress(ConnectionError):
                        while stream.recv(4096):
                            pass
    return found


def verdicts(program: str, log: str, manifests: str) -> list[str]:
    written = Path("verdicts")
    written.unlink(missing_ok=True)
    command = [program, "replay", log, "-f", manifests, "--against=old.yaml", f"--write-verdicts={written}"]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    assert ended.returncode in (0, 1, 3), ended.stdout + ended.stderr
    found = written.read_text().split()[1::2]
    without_differences = 3 if 2 * found.count("same") < len(found) else 0
    assert ended.returncode == (1 if "different" in found else without_differences), ended.stdout + ended.stderr
    return found


def keep_requests(log: str) -> None:
    """Remove probes and the banner."""
    lines = [line for line in Path(log).read_text().splitlines(keepends=True) if re.search('"(GET|POST)', line) and "/ping" not in line]
    Path(log).write_text("".join(lines))


def main(program: str, seed: int) -> int:
    for port in PORTS.values():
        threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", port), Backend).serve_forever, daemon=True).start()
    random = Random(seed)
    requests = generate(random)
    write("old.yaml", shop())
    before = answers(proxies.postern(program, "old.yaml", "postern.log"), requests)
    for proxy in [proxies.nginx(), proxies.traefik("json"), proxies.traefik("common")]:
        unlike = [pair for pair in zip(answers(proxy, requests), before, strict=True) if pair[0] != pair[1]]
        assert not unlike, f"the configurations are not equivalent: {unlike}"
    keep_requests("traefik-json.log")
    proxies.imitate_envoy_gateway()
    for log in LOGS:
        keep_requests(log)
        found = Counter(verdicts(program, log, "old.yaml"))
        assert found == {"same": len(requests)}, f"{log}: {found}"
    print(f"seed {seed}: all {len(requests)} requests are the same. Changed, then different+undecided in {', '.join(LOGS)}:")
    mistakes = []
    for name, changed in changes(random).items():
        write("new.yaml", shop(changed))
        after = answers(proxies.postern(program, "new.yaml", "postern.out"), requests)
        expected = ["same" if old == new else "different" for old, new in zip(before, after, strict=True)]
        assert "different" in expected, f"{name} changes nothing"
        row = f"{name:22}{expected.count('different'):4}"
        for log in LOGS:
            found = verdicts(program, log, "new.yaml")
            row += f"{found.count('different'):6}+{found.count('undecided'):<3}"
            for request, verdict, truth in zip(requests, found, expected, strict=True):
                if verdict != truth and not (verdict == "undecided" and name in UNDECIDED[log] | NEVER_LOGGED):
                    mistakes.append(f"{name}, {log}: {request.method} {request.target} is {truth}, not {verdict}")
        print(row, flush=True)
    print(*mistakes[:30], f"{len(mistakes)} wrong verdicts", sep="\n")
    return bool(mistakes)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], int(sys.argv[2])))
