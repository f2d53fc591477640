"""Compares hits of Postern's cache with those of nginx's proxy_cache, and checks the bound on the cache's memory."""

import http.client
import statistics
import tempfile
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

import compressing
import load
import manifests
import production
import setups
from traffic import HOST

SIZES = {"1 KiB": 1 << 10, "100 KiB": 100 << 10}
# The default of `dataPlane.cache`, and by how much the resident memory may exceed it.
BOUND_MIB, TOLERANCE = 64, 1.1
# The bodies that are requested, as a multiple of the bound.
OVERSUPPLY = 10
# The CPU time of a compressed hit, as a multiple of a plain one.
MAX_COMPRESSED = 1.5


def path(size: str) -> str:
    """Where the backend has a response of one of the SIZES that can be cached."""
    return f"/cached/{SIZES[size]}"


def scenario(size: str, protocol: str) -> Callable[[Any, int], Any]:
    requests: Callable[[Any, int], Any] = load.SCENARIOS[protocol]
    return lambda proxy, seconds: requests(proxy.at(path(size), [f"Host: {HOST}"]), seconds)


SCENARIOS = {f"hit {size}{tls}": scenario(size, f"h1{tls}") for tls in ("", "+tls") for size in SIZES}


def cache(started: Any) -> dict[str, Any]:
    """Starts the proxies with filled caches. nginx runs without and with sendfile and cached file descriptors."""
    for length in SIZES.values():
        Path(started.folder, "files", str(length)).write_bytes(bytes(length))
    # The workers of nginx run as another user.
    Path(started.folder).chmod(0o711)
    proxies = {
        "nginx": start(started, "nginx"),
        "nginx, sendfile": start(started, "nginx", "sendfile on; tcp_nopush on; open_file_cache max=100;"),
        "postern-quiet": start(started, "postern-quiet"),
    }
    for name, proxy in proxies.items():
        for size in SIZES:
            if fetch_number(proxy, size) != fetch_number(proxy, size):
                raise SystemExit(f"{name} does not cache {path(size)}")
    check_compressed(started)
    if not started.args.no_idle:
        check_memory(started)
    return proxies


def start(started: Any, name: str, tuning: str = "") -> Any:
    folder = Path(tempfile.mkdtemp(dir=started.folder))
    zone = f"proxy_cache_path {folder} keys_zone=hits:1m use_temp_path=off;\n"
    nginx = zone + setups.nginx_server(HOST, setups.nginx_location("cached", "/cached", f"proxy_cache hits; {tuning}"))
    postern = [manifests.route("cached", HOST, "/cached"), manifests.policy("TrafficPolicy", cache={})]
    return production.start(started, name, setups.Setup(postern, {"nginx": {"production": nginx}}))


def fetch_number(proxy: Any, size: str) -> str:
    """Requests a response, and returns the number that the backend has given it."""
    with closing(http.client.HTTPConnection("127.0.0.1", proxy.plain, timeout=30)) as client:
        client.request("GET", path(size), headers={"Host": HOST})
        response = client.getresponse()
        if len(response.read()) != SIZES[size]:
            raise SystemExit(f"{path(size)} has the status {response.status} and a wrong length")
        return str(response.headers["X-Fetch"])


def check_compressed(started: Any) -> None:
    """Prints the CPU time of a hit in each encoding, beside that of a plain one. Exits if one takes too long."""
    Path(started.folder, "files", "prose").write_bytes(compressing.documents()["prose"])
    objects = [manifests.route("cached", HOST, "/cached"), manifests.policy("TrafficPolicy", cache={}, compression={})]
    proxy = started.running["compressing"] = production.start(started, "postern-quiet", setups.Setup(objects, {}))
    requests: Callable[[Any, int], Any] = load.SCENARIOS["h1"]
    times: dict[str, list[float]] = {encoding: [] for encoding in ("identity", "gzip", "br", "zstd")}
    for encoding in list(times) * started.args.rounds:
        status, body = production.get(proxy.plain, "/cached/prose", {"Accept-Encoding": encoding})
        if status != 200 or (len(body) == compressing.LENGTH) != (encoding == "identity"):
            raise SystemExit(f"a request for {encoding} has got the status {status} and {len(body)} bytes")
        before = started.cpu("compressing")
        seen = requests(proxy.at("/cached/prose", [f"Host: {HOST}", f"Accept-Encoding: {encoding}"]), 1)
        times[encoding].append(1e6 * (started.cpu("compressing") - before) / seen["requests"])
    started.running.pop("compressing").process.terminate()
    medians = {encoding: statistics.median(samples) for encoding, samples in times.items()}
    print(f"| encoding | CPU µs per hit | relative to a plain hit |\n{'| --- ' * 3}|")
    for encoding, median in medians.items():
        print(f"| {encoding} | {median:.1f} | {median / medians['identity']:.2f} |")
    print()
    if max(medians.values()) > MAX_COMPRESSED * medians["identity"]:
        raise SystemExit(f"a compressed hit takes more than {MAX_COMPRESSED} times as long as a plain one")


def check_memory(started: Any) -> None:
    """Prints how much a new Postern grows with far more objects than fit. Exits if that is too much."""
    print(f"| size | objects | MiB before | MiB at the peak | growth / {BOUND_MIB} MiB |\n{'| --- ' * 5}|")
    ratios = []
    for size, length in SIZES.items():
        proxy, count = start(started, "postern-quiet"), OVERSUPPLY * (BOUND_MIB << 20) // length
        # The buffers of connections, and the code that a miss needs, are not part of the cache.
        request_each(started, proxy, f"/files/{length}", 2000)
        fetch_number(proxy, size)
        before = proxy.memory()
        request_each(started, proxy, path(size), count)
        peak = proxy.memory("VmHWM")
        proxy.process.terminate()
        ratios.append((peak - before) / BOUND_MIB)
        print(f"| {size} | {count:,} | {before:.1f} | {peak:.1f} | {ratios[-1]:.2f} |", flush=True)
    print()
    if not all(0.25 < ratio <= TOLERANCE for ratio in ratios):
        raise SystemExit(f"the cache has stayed nearly empty, or has taken more than {TOLERANCE} times its bound")


def request_each(started: Any, proxy: Any, target: str, count: int) -> None:
    """Requests a path with this many different queries. A connection ends after some 10,000 requests."""
    base, urls = f"https://127.0.0.1:{proxy.tls}{target}", Path(started.folder, "files", "urls")
    send: Callable[..., Any] = load.h2load
    for first in range(0, count, 5000):
        numbers = range(first, min(first + 5000, count))
        urls.write_text("".join(f"{base}?{number}\n" for number in numbers))
        seen = send(f"--input-file={urls}", "-c1", "-m16", f"-n{len(numbers)}", f"--header=:authority: {HOST}")
        if seen["requests"] != len(numbers):
            raise SystemExit(f"requests for {target} have failed: {seen['errors']}")
