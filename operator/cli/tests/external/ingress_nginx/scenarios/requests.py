"""Sends the requests of a scenario, and checks the claims about them.

The facts of one request:
  status, body, `response NAME`                             what the client got. The status is 0 without a response
  certificate, tls, cipher, stapled                         its handshake. `generated` is the chart's self-signed certificate
  service, method, target, scheme, version, size, client,
  sni, `backend NAME`, names                                what the pod got. `names` has those of the headers, in their case
  moved                                                     whether the pod is another than the scenario's first one
  log                                                       the access log
Of all repetitions: `pods`, their number, `fewest`, the requests of the least used one, and `statuses`, as in `200x8 503x12`.
"""

import http.client
import io
import re
import socket
import subprocess
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from client import context, grouped
from processes import TIMEOUT

from .model import Ask, Scenario
from .world import World

Facts = dict[str, str]
# `serve` opens each listener at this address, at its port plus the offset.
ADDRESS, OFFSET = "127.0.0.1", 8000
SOURCE = "198.19.254.1"


def joined(pairs: list[tuple[str, str]]) -> Facts:
    return {name: "\n".join(values) for name, values in grouped(pairs).items()}


def described(status: int, headers: list[tuple[str, str]], body: bytes) -> Facts:
    text = body.decode(errors="replace")
    echoed = re.findall(r"(?m)^(.*?)\t(.*)$", text) if text.startswith("pod\t") else []
    return {"status": str(status), "body": text} | joined([(f"response {name}", value) for name, value in headers] + echoed)


def send(world: World, ask: Ask) -> Facts:
    scheme, _, host, path = ask.url.split("/", 3)
    is_secure = scheme == "https:"
    port = (ask.port or (443 if is_secure else 80)) + OFFSET
    if ask.is_grpc:
        return call(ask, port)
    facts, stream = {}, socket.socket()
    try:
        stream.settimeout(TIMEOUT)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        stream.bind((SOURCE, 0))
        stream.connect((ADDRESS, port))
        if ask.proxied:
            stream.sendall("PROXY TCP4 {} 192.0.2.200 40000 {}\r\n".format(*ask.proxied).encode())
        if is_secure:
            name = host.rstrip(".") if ask.sni is None else ask.sni or None
            stream = context(world.folder, "client" * ask.has_certificate).wrap_socket(stream, server_hostname=name)
            facts = {"tls": stream.version(), "cipher": stream.cipher()[0]}
            facts["certificate"] = world.labels.get(stream.getpeercert(True), "generated")
        headers, body = [f"Host: {host}", *ask.headers], ask.body
        if "Transfer-Encoding: chunked" in headers:
            body = f"{len(body):x}\r\n{body}\r\n0\r\n\r\n"
        elif body:
            headers.append(f"Content-Length: {len(body)}")
        stream.sendall("\r\n".join([f"{ask.method} /{path} HTTP/1.1", *headers, "", body]).encode())
        response = http.client.HTTPResponse(stream, method=ask.method)
        response.begin()
        return facts | described(response.status, response.getheaders(), response.read())
    except (OSError, http.client.HTTPException) as error:
        return facts | {"status": "0", "body": repr(error)}
    finally:
        stream.close()


def call(ask: Ask, port: int) -> Facts:
    """Makes a gRPC call without a message, since curl can hang if the response comes before it has sent one."""
    command = ["curl", "-qsik", "--http2-prior-knowledge", "--noproxy", "*", "--connect-to", f"::{ADDRESS}:{port}", ask.url]
    command += [f"-H{header}" for header in (*ask.headers, "Content-Type: application/grpc", "TE: trailers")]
    done = subprocess.run([*command, "-XPOST", "--max-time", str(TIMEOUT)], capture_output=True, check=False)
    output = io.BytesIO(done.stdout or b"HTTP/2 0")
    return described(int(output.readline().split()[1]), http.client.parse_headers(output).items(), output.read())


def is_stapled(host: str) -> bool:
    command = ["openssl", "s_client", "-status", "-servername", host, "-connect", f"{ADDRESS}:{443 + OFFSET}"]
    return b"Cert Status: good" in subprocess.run(command, input=b"", capture_output=True, timeout=TIMEOUT, check=False).stdout


def refutation(claim: str, facts: Facts) -> str | None:
    """Returns what was seen instead, if the claim is false."""
    if claim.startswith("no "):
        return facts.get(claim.removeprefix("no "))
    name, relation, expected = re.split(r" (=|~|!~|>=) ", claim, maxsplit=1)
    if name not in facts:
        return "nothing"
    if relation in ("~", "!~"):
        holds = bool(re.search(expected, facts[name])) == (relation == "~")
    else:
        holds = facts[name] == expected if relation == "=" else int(facts[name]) >= int(expected)
    return None if holds else facts[name]


class Visitor:
    """The client of one scenario, which remembers its first cookie and pod."""

    def __init__(self, world: World, scenario: Scenario, log: Path) -> None:
        self.world, self.scenario, self.log = world, scenario, log
        self.cookie = self.pod = ""
        self.differences: list[str] = []
        # The number of requests with a false claim. Repetitions count once.
        self.differing = 0
        # Whether a pod has served a request that upstream refuses.
        self.was_admitted = False

    def go_through(self, phase: int) -> None:
        for _, asks in self.scenario.phases[phase : phase + 1]:
            for ask in asks:
                known = len(self.differences)
                self.visit(ask)
                self.differing += len(self.differences) > known

    def visit(self, ask: Ask) -> None:
        filled = self.scenario.filled
        headers = (*map(filled, ask.headers), *[f"Cookie: {self.cookie}"] * ask.has_session)
        ask = replace(ask, url=filled(ask.url), headers=headers, sni=ask.sni and filled(ask.sni))
        with ThreadPoolExecutor(ask.times if ask.is_parallel else 1) as pool:
            results = list(pool.map(send, [self.world] * ask.times, [ask] * ask.times))
        self.cookie = self.cookie or results[0].get("response set-cookie", "").partition(";")[0]
        self.pod = self.pod or results[0].get("pod", "")
        pods, statuses = (Counter(facts[name] for facts in results if name in facts) for name in ("pod", "status"))
        common = {"pods": str(len(pods)), "fewest": str(min(pods.values(), default=0))}
        common["statuses"] = " ".join(f"{status}x{count}" for status, count in sorted(statuses.items()))
        for facts in results:
            if pod := facts.get("pod"):
                facts |= {"service": self.world.owners[pod], "moved": str(pod != self.pod)}
        for claim in map(filled, ask.claims):
            if claim.startswith("log "):
                common["log"] = self.read_log(claim)
            elif claim.startswith("stapled "):
                common["stapled"] = str(is_stapled(filled("@host")))
            seen = [value for facts in results if (value := refutation(claim, facts | common)) is not None]
            if seen:
                self.differences.append(f"{ask.method} {ask.url} {' '.join(headers)}: expected {claim}, saw {seen[0][-200:]!r}")
                if claim.startswith("status "):
                    self.was_admitted |= bool(pods) and claim.endswith(("400", "401", "403"))
                    break

    def read_log(self, claim: str) -> str:
        """Waits for the claim, since a line follows its response."""
        end = time.monotonic() + 5
        while refutation(claim, {"log": self.log.read_text()}) is not None and time.monotonic() < end:
            time.sleep(0.05)
        return self.log.read_text()
