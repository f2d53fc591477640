"""The scenarios: what the load generators do, and what they saw."""

import json
import os
import re
import select
import socket
import subprocess
import tempfile
import time

import peers
import tls
from proxies import HERE, LOAD_CORE, SIZES, path

CONNECTIONS = 1000
# Requests a second that leave room on both cores, also with a mirrored request for each.
PACE = 4000


def wrk(proxy, base, seconds):
    headers = [option for header in proxy.headers for option in ("-H", header)]
    out = generate([peers.program("wrk"), "-t1", "-c32", f"-d{seconds}s", *headers, base + proxy.path])
    bad = re.search(r"Non-2xx or 3xx responses: (\d+)", out)
    errors = re.search(r"Socket errors: (.*)", out)
    return dict(
        requests=int(re.search(r"(\d+) requests in", out).group(1)),
        rate=float(re.search(r"Requests/sec:\s+([\d.]+)", out).group(1)),
        errors=" ".join(found.group(1) for found in (bad, errors) if found),
    )


def http2(proxy, seconds):
    """Runs of 60,000 requests over 8 connections: Postern ends a connection after some 10,000, and h2load opens no other."""
    return repeated(seconds, lambda: h2load(f"https://127.0.0.1:{proxy.tls}/", "-c8", "-m8", "-n60000"))


def repeated(seconds, run):
    """The sum of as many runs as begin in this time."""
    total, begin = dict(requests=0, errors=""), time.monotonic()
    while time.monotonic() - begin < seconds:
        seen = run()
        total["requests"] += seen["requests"]
        total["errors"] += seen["errors"]
    return dict(total, rate=total["requests"] / (time.monotonic() - begin))


def h2load(url, *options):
    out = generate([peers.program("h2load"), "-t1", f"--groups={tls.GROUP}", f"--tls13-ciphers={tls.CIPHER}", *options, url])
    failed = re.search(r"requests:.*, ([1-9]\d*) failed.*\nstatus codes:.*", out)
    return dict(
        requests=int(re.search(r"(\d+) succeeded", out).group(1)),
        rate=float(re.search(r"finished in.*?, ([\d.]+) req/s", out).group(1)),
        errors=failed.group(0).replace("\n", ", ") if failed else "",
    )


def downloads(proxy, seconds, scheme):
    """Runs of 1,024 responses of 1 MiB over 32 connections. wrk would abandon the last ones, whose CPU time has been spent."""
    # The name is the server name that TLS is forwarded by.
    url, port = f"{scheme}://localhost{path('1 MiB')}", proxy.tls if scheme == "https" else proxy.plain
    return repeated(seconds, lambda: h2load(url, f"--connect-to=127.0.0.1:{port}", "--h1", "-c32", "-n1024"))


def fixed_rate(proxy, seconds):
    """6,000 requests a second over 20 connections; latencies as h2load logs them for every request."""
    with tempfile.TemporaryDirectory() as folder:
        log = os.path.join(folder, "log")
        options = ["--h1", "-c20", "--rps", "300", "--log-file", log]
        seen = h2load(f"http://127.0.0.1:{proxy.plain}/", "-D", str(seconds), *options)
        with open(log) as file:
            latencies = sorted(int(line.split()[2]) for line in file if line.split()[1] == "200")
    # Each client waits for its response, so a proxy that falls behind gets less load, and its latencies look better than they are.
    behind = f"reached only {seen['rate']:.0f} requests/s" if seen["rate"] < 0.95 * 6000 else ""
    return dict(seen, **percentiles(latencies), errors=seen["errors"] or behind)


def percentiles(latencies):
    at = lambda share: latencies[min(int(len(latencies) * share), len(latencies) - 1)]
    return dict(requests=len(latencies), p50=at(0.5), p99=at(0.99), p999=at(0.999))


def paced(proxy, seconds, pace=PACE):
    """Requests at even distances over 16 connections, each sent whether or not those before it are answered.

    h2load sends what is due every 10 ms, on all connections at once: requests would wait for the mirrored ones of others.
    """
    request = f"GET {proxy.path} HTTP/1.1\r\nHost: bench.example.com\r\n\r\n".encode()
    free = [socket.create_connection(("127.0.0.1", proxy.plain)) for _ in range(16)]
    sent, latencies = {}, []

    def receive(wait):
        for connection in select.select(sent, [], [], wait)[0]:
            if connection.recv(4096).endswith(b"x\n"):
                latencies.append((time.monotonic() - sent.pop(connection)) * 1e6)
                free.append(connection)

    due = time.monotonic()
    end = due + seconds
    while due < end:
        while (wait := due - time.monotonic()) > 0:
            receive(wait)
        connection = free.pop(0) if free else socket.create_connection(("127.0.0.1", proxy.plain))
        sent[connection] = time.monotonic()
        connection.sendall(request)
        due = max(due + 1 / pace, sent[connection])
    while sent and time.monotonic() < end + 5:
        receive(1)
    return dict(percentiles(sorted(latencies)), errors=f"{len(sent)} without an answer" if sent else "")


def handshakes(proxy, seconds, resume, group=tls.GROUP):
    """One request on each connection over TLS 1.3. Load generators do not tell whether a session was resumed."""
    client = [peers.program("python3"), os.path.join(HERE, "handshakes.py"), str(proxy.tls), str(seconds)]
    return json.loads(generate(client + ["--resume"] * resume, group))


def posts(seconds, size, url, *options):
    """Runs of h2load with bodies of so many zeros."""
    with tempfile.NamedTemporaryFile() as body:
        body.truncate(size)
        return repeated(seconds, lambda: h2load(url, "-d", body.name, *options))


def uploads(proxy, seconds):
    return posts(seconds, SIZES["64 KiB"], f"http://127.0.0.1:{proxy.plain}/upload", "--h1", "-c32", "-n10000")


def calls(proxy, seconds):
    """Unary gRPC calls with an empty message, over TLS to the proxy and in cleartext from there."""
    headers = ["-H", "content-type: application/grpc", "-H", "te: trailers"]
    return posts(seconds, 5, f"https://127.0.0.1:{proxy.tls}/bench.Calls/Empty", *headers, "-c8", "-m8", "-n20000")


def messages(proxy, seconds):
    """32 WebSockets send a message of 100 bytes each, again and again, once all have come back."""
    upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="
    clients = [socket.create_connection(("127.0.0.1", proxy.plain), 5) for _ in range(32)]

    def exchange(sent, expected):
        for client in clients:
            client.sendall(sent)
        if not all(client.recv(4096).startswith(expected) for client in clients):
            raise SystemExit(f"a WebSocket has not got {expected!r}")
        return dict(requests=len(clients), errors="")

    exchange(f"GET /socket HTTP/1.1\r\nHost: bench.example.com\r\n{upgrade}\r\n\r\n".encode(), b"HTTP/1.1 101")
    frame = b"\x82\xe4" + bytes(4 + 100)
    return repeated(seconds, lambda: exchange(frame, frame))


SCENARIOS = {
    "h1": lambda proxy, seconds: wrk(proxy, f"http://127.0.0.1:{proxy.plain}", seconds),
    "h1+tls": lambda proxy, seconds: wrk(proxy, f"https://127.0.0.1:{proxy.tls}", seconds),
    "h2+tls": http2,
    "6000/s": fixed_rate,
    "paced": paced,
    "5000/s": lambda proxy, seconds: paced(proxy, seconds, 5000),
    "connect": lambda proxy, seconds: SCENARIOS["h1"](proxy.at("/", ["Connection: close"]), seconds),
    "handshake": lambda proxy, seconds: handshakes(proxy, seconds, resume=False),
    "mlkem": lambda proxy, seconds: handshakes(proxy, seconds, resume=False, group=tls.HYBRID_GROUP),
    "resumed": lambda proxy, seconds: handshakes(proxy, seconds, resume=True),
    "1 MiB": lambda proxy, seconds: downloads(proxy, seconds, "http"),
    "1 MiB+tls": lambda proxy, seconds: downloads(proxy, seconds, "https"),
    "upload": uploads,
    "grpc": calls,
    "websocket": messages,
}
# These measure latency, so each proxy gets their load alone, also with --together.
TIMED = ("6000/s", "paced", "5000/s")


def generate(command, group=tls.GROUP):
    done = subprocess.run(["taskset", "-c", LOAD_CORE] + command, capture_output=True, text=True, env=tls.environment(group))
    if done.returncode:
        raise SystemExit(f"{' '.join(command)} failed: {done.stderr or done.stdout}")
    return done.stdout
