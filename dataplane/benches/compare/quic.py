"""The plan `http3`: requests and downloads with gtlsclient, the example client of ngtcp2, and handshakes with curl."""

import os
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import manifests
import peers
import tls

HOST = "bench.example.com"
# What tls.py pins, in the notation of GnuTLS.
OFFER = ["--ciphers=NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-128-GCM", f"--groups=-GROUP-ALL:+GROUP-{tls.GROUP}"]


def http3(started: Any) -> dict[str, Any]:
    """Starts the proxies with HTTP/3 on their TLS port."""
    parameters = [manifests.manifest(manifests.POSTERN_API, "PosternParameters", spec={"dataPlane": {"http3": {}}})]
    # A folder of its own, since Postern reads its files again when anything changes beside them.
    file = Path(tempfile.mkdtemp(dir=started.folder), "parameters.yaml")
    file.write_text(manifests.text(parameters))
    return {name: started.start(name, "-f", str(file), **manifests.infrastructure(parameters)) for name in started.args.proxies}


def download(port: int, path: str, size: int, count: int) -> int:
    """Sends requests on one new connection, as many at once as the proxy allows. Returns how many got a body of this size."""
    # The client reports nothing when it is quiet, so it saves the bodies. It names each file after the path and the query.
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        options = ["--quiet", "--exit-on-all-streams-close", "--timeout=10s", f"--sni={HOST}", f"--download={folder}", *OFFER]
        urls = [f"https://{HOST}{path}?{number}" for number in range(count)]
        subprocess.run([peers.program("gtlsclient"), *options, "127.0.0.1", str(port), *urls], timeout=300, check=False)
        return sum(file.stat().st_size == size for file in os.scandir(folder))


def handshakes(port: int, path: str, size: int, count: int) -> int:
    """The same with a full handshake for each request. curl opens a connection for each host."""
    options = ["--silent", "--insecure", "--http3-only", "--no-sessionid", "--max-time", "10", "--curves", tls.GROUP, "--tls13-ciphers", tls.CIPHER]
    target = ["--noproxy", "*", "--connect-to", f"::127.0.0.1:{port}", f"https://host-[1-{count}].test{path}"]
    report = ["--output", os.devnull, "--write-out", "%{num_connects} %{size_download}\n"]
    done = subprocess.run([peers.program("curl"), "--disable", *options, *report, *target], capture_output=True, text=True, check=False)
    return done.stdout.splitlines().count(f"1 {size}")


def runs(client: Callable[[int, str, int, int], int], path: str, size: int, count: int) -> Callable[[Any, int], dict[str, object]]:
    """A scenario: one run of a client after another, each with so many requests."""

    def scenario(proxy: Any, seconds: int) -> dict[str, object]:
        sent, whole, begin = 0, 0, time.monotonic()
        while (elapsed := time.monotonic() - begin) < seconds:
            sent += count
            whole += client(proxy.tls, path, size, count)
        if not whole:
            raise SystemExit(f"no request over HTTP/3 has succeeded with: {' '.join(proxy.process.args)}")
        return {"requests": whole, "rate": whole / elapsed, "errors": f"{sent - whole} of {sent} failed" if whole < sent else ""}

    return scenario


SCENARIOS = {
    "h3": runs(download, "/small", 1 << 10, 5000),
    "h3 handshake": runs(handshakes, "/small", 1 << 10, 100),
    "h3 1 MiB": runs(download, "/files/1MiB", 1 << 20, 32),
}
