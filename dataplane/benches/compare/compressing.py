"""Compares Postern's compression with nginx's gzip at several levels, and measures the memory of many compressed streams."""

import http.client
import json
import random
import socket
import threading
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import load
import open_streams

ROOT = Path(__file__).resolve().parents[3]
LENGTH = 64 << 10
NGINX_LEVELS = range(1, 7)
STREAMS = 10_000
# The media type and the encoding of each kind of stream.
STREAM_KINDS = {
    "uncompressed": ("text/event-stream", "identity"),
    "events, gzip": ("text/event-stream", "gzip"),
    "JSON, gzip": ("application/json", "gzip"),
    "JSON, br": ("application/json", "br"),
    "JSON, zstd": ("application/json", "zstd"),
}


def documents() -> dict[str, bytes]:
    """Returns English prose, and records as an API sends them."""
    prose = b"".join(page.read_bytes() for page in sorted((ROOT / "docs/guides").glob("*.md")))
    words, chance = prose.decode().split(), random.Random(1)
    records = [
        {"id": chance.getrandbits(32), "name": " ".join(chance.choices(words, k=3)), "price": chance.randrange(9999) / 100}
        for _ in range(2000)
    ]
    return {"prose": prose[:LENGTH], "json": json.dumps(records).encode()[:LENGTH]}


def scenario(document: str) -> Callable[[Any, int], Any]:
    requests: Callable[[Any, int], Any] = load.SCENARIOS["h1"]
    return lambda proxy, seconds: requests(proxy.at(f"/files/{document}", proxy.headers), seconds)


SCENARIOS = {name: scenario(name) for name in ("prose", "json")}


def compression(started: Any) -> dict[str, Any]:
    """Starts a Postern for each encoding and an nginx for each level, and prints how small they make the documents."""
    for name, text in documents().items():
        Path(started.folder, "files", name).write_bytes(text)
    proxies = {f"postern, {it}": accepting(postern(started), it) for it in ("gzip", "br", "zstd")}
    for level in NGINX_LEVELS:
        gzip = f"gzip on; gzip_types *; gzip_vary on; gzip_comp_level {level};"
        proxies[f"nginx, gzip {level}"] = accepting(started.start("nginx", parts={"production": gzip}), "gzip")
    print(f"| % of the size | {' | '.join(SCENARIOS)} |\n{'| --- ' * (1 + len(SCENARIOS))}|")
    for name, proxy in proxies.items():
        print(f"| {name} | {' | '.join(f'{100 * size(proxy, it) / LENGTH:.1f}' for it in SCENARIOS)} |")
    if not started.args.no_idle:
        print(f"\n| {STREAMS:,} open streams | compressed | MiB |\n| --- | --- | --- |")
        for name, kind in STREAM_KINDS.items():
            compressed, memory = streams(started, *kind)
            print(f"| {name} | {compressed:,} | {memory:.0f} |")
    print()
    return proxies


def postern(started: Any, backend: int | None = None) -> Any:
    return started.start("postern-quiet", "-f", str(Path(__file__).with_suffix(".yaml")), backend=backend)


def accepting(proxy: Any, encoding: str) -> Any:
    return proxy.at("/", [f"Accept-Encoding: {encoding}"])


def size(proxy: Any, document: str) -> int:
    """Returns the bytes of a document as a proxy sends it."""
    client = http.client.HTTPConnection("127.0.0.1", proxy.plain)
    client.request("GET", f"/files/{document}", headers=dict(line.split(": ") for line in proxy.headers))
    return len(client.getresponse().read())


def streams(started: Any, media_type: str, encoding: str) -> tuple[int, float]:
    """Opens streams through a new Postern. Returns how many are compressed, and the resident MiB while all are open."""
    text = documents()["json"][:4096]
    # The rule of this path has a backend that speaks HTTP/2.
    headers = {":method": "GET", ":scheme": "http", ":authority": "bench.example.com", ":path": "/bench.Calls"}
    with ExitStack() as sockets:
        backend = sockets.enter_context(socket.create_server(("127.0.0.6", 0)))
        sockets.callback(backend.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=open_streams.serve, args=(backend, media_type, text), daemon=True).start()
        proxy = postern(started, backend.getsockname()[1])
        # Neither gzip's header nor a short error response may pass for the compressed text.
        lengths = open_streams.request(proxy.plain, headers | {"accept-encoding": encoding}, STREAMS, len(text) // 8, sockets)
        return sum(it < len(text) for it in lengths), proxy.memory()
