#!/usr/bin/env python3
"""Counts the instructions that Postern executes for a request, with and without guards: see README.md."""

import argparse
import base64
import hmac
import json
import re
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from string import Template
from typing import NamedTuple

REQUESTS = 10_000
SECRET = b"a key for the benchmark, and for nothing else"
Manifest = dict[str, object]


class Case(NamedTuple):
    """Objects that are added to the plain Gateway, and the headers that requests need to pass them."""

    objects: list[Manifest]
    headers: list[str]


def manifest(version: str, kind: str, **fields: object) -> Manifest:
    """An object named `bench`."""
    return {"apiVersion": version, "kind": kind, "metadata": {"name": "bench", "namespace": "bench"}, **fields}


def policy(kind: str, **spec: object) -> Manifest:
    """A policy for the whole Gateway."""
    target = {"group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "bench"}
    return manifest("postern.dev/v1alpha1", kind, spec={"targetRefs": [target], **spec})


def base64url(data: bytes) -> str:
    """The encoding of JOSE."""
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token() -> str:
    """A token of 800 bytes. Its algorithm does not matter, since only the first request verifies it."""
    claims = {"iss": "bench", "sub": "ada", "aud": "bench", "exp": int(time.time()) + 3600, "padding": "x" * 474}
    signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return f"{signed}.{base64url(hmac.digest(SECRET, signed.encode(), 'sha256'))}"


def authenticated(method: Manifest, entries: dict[str, str], header: str) -> Case:
    """A case with one method of authentication, and its Secret."""
    secret = manifest("v1", "Secret", stringData=entries)
    return Case([policy("AccessPolicy", authentication={"anyOf": [method]}), secret], [header])


def cases() -> dict[str, Case]:
    """Every case by its name. The first one is the baseline."""
    networks = ["127.0.0.0/8", *(f"10.{n // 100}.{n % 100 * 2}.0/24" for n in range(9_999))]
    limit = {"name": "client", "key": ["client.address"], "requests": 1_000_000, "per": "1s"}
    jwt = {"issuer": "bench", "audiences": ["bench"], "keys": {"secretRef": {"name": "bench"}}}
    key_set = json.dumps({"keys": [{"kty": "oct", "alg": "HS256", "k": base64url(SECRET)}]})
    bearer, key = f"Authorization: Bearer {token()}", SECRET.hex()[:40]
    return {
        "plain": Case([], []),
        "addresses": Case([policy("AccessPolicy", addresses={"allow": networks})], []),
        "limit": Case([policy("RateLimitPolicy", limits=[limit])], []),
        "api-key": authenticated({"apiKey": {"secretRefs": [{"name": "bench"}]}}, {"ada": key}, f"X-API-Key: {key}"),
        "jwt": authenticated({"jwt": jwt}, {"jwks": key_set}, bearer),
        "unchecked-token": Case([], [bearer]),
    }


def gateway() -> list[Manifest]:
    """The route of the other benchmarks: a path prefix, and one added header."""
    listener = {"name": "plain", "port": 80, "protocol": "HTTP"}
    added = {"type": "RequestHeaderModifier", "requestHeaderModifier": {"set": [{"name": "X-Bench", "value": "yes"}]}}
    rule = {"filters": [added], "backendRefs": [{"name": "web", "port": 80}]}
    api = "gateway.networking.k8s.io/v1"
    return [
        manifest(api, "Gateway", spec={"gatewayClassName": "postern", "listeners": [listener]}),
        manifest(api, "HTTPRoute", spec={"parentRefs": [{"name": "bench"}], "rules": [rule]}),
        manifest("v1", "Service", spec={"ports": [{"port": 80}]}, metadata={"name": "web", "namespace": "bench"}),
    ]


def free_port() -> int:
    """A port of the loopback address."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


@contextmanager
def listening(command: list[str], port: int) -> Iterator[int]:
    """Runs a server until the end of the block, and yields its process ID once it accepts connections."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        try:
            deadline = time.monotonic() + 120
            while True:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                if process.poll() is not None or time.monotonic() > deadline:
                    raise SystemExit(f"{command[0]} does not listen on port {port}")
                time.sleep(0.1)
            yield process.pid
        finally:
            process.kill()


def send(port: int, requests: int, headers: list[str]) -> None:
    """Sends requests over 32 connections. All must succeed."""
    command = ["h2load", "--h1", "-c32", f"-n{requests}", *(f"--header={it}" for it in headers), f"http://127.0.0.1:{port}/"]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    if f"status codes: {requests} 2xx" not in output:
        raise SystemExit(f"not all requests succeeded:\n{output}")


def count(postern: str, case: Case, backend: int, profile: Path) -> float:
    """The instructions of all threads for each request, after a warm-up. Callgrind writes its result to `profile`.1."""
    port = free_port()
    # A folder of its own, since Postern reads its files again when anything changes beside them.
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "bench.yaml")
        file.write_text("\n---\n".join(json.dumps(it) for it in gateway() + case.objects))
        # One processor gives one worker.
        valgrind = ["taskset", "-c", "0", "valgrind", "-q", "--tool=callgrind", f"--callgrind-out-file={profile}"]
        places = [f"--backend=bench/web=http://127.0.0.1:{backend}", f"--bind=80=127.0.0.1:{port}"]
        with listening([*valgrind, postern, "serve", "-f", str(file), "--access-log", *places], port) as pid:
            for requests, action in ((1000, "--zero"), (REQUESTS, "--dump")):
                send(port, requests, case.headers)
                subprocess.run(["callgrind_control", action, str(pid)], check=True, capture_output=True)
    return int(re.findall(r"^totals: (\d+)", Path(f"{profile}.1").read_text(), re.MULTILINE)[0]) / REQUESTS


def main() -> None:
    """Prints a Markdown table."""
    known = cases()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("postern", help="the program")
    parser.add_argument("--case", action="append", choices=list(known), help="count only this case; repeatable")
    parser.add_argument("--profiles", type=Path, help="keep the profiles in this folder, for callgrind_annotate")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        backend, config = free_port(), Path(folder, "nginx.conf")
        config.write_text(Template(BACKEND).substitute(folder=folder, port=backend, body="x" * 1024))
        with listening(["nginx", "-p", folder, "-c", str(config)], backend):
            print("| Case | Instructions per request | Added |\n|---|---|---|")
            baseline = 0.0
            for name in args.case or known:
                counted = count(args.postern, known[name], backend, (args.profiles or Path(folder)) / name)
                baseline = baseline or counted
                print(f"| {name} | {counted:,.0f} | {(counted / baseline - 1) * 100:+.1f} % |", flush=True)


BACKEND = """
daemon off; master_process off; pid $folder/nginx.pid; error_log stderr crit;
events {}
http { access_log off; keepalive_requests 1000000; server { listen 127.0.0.1:$port; return 200 "$body"; } }
"""

if __name__ == "__main__":
    main()
