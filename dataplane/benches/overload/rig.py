"""Backends, clients and proxies on the loopback device."""

import asyncio
import contextlib
import ipaddress
import json
import re
import socket
import tempfile
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from pathlib import Path
from subprocess import DEVNULL
from typing import Any

from rigs import free_ports, running

Object = dict[str, Any]
Stream = tuple[asyncio.StreamReader, asyncio.StreamWriter]
OK = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n"
UPGRADE = "connection: upgrade\r\nupgrade: websocket\r\n"
SWITCH = f"HTTP/1.1 101 Switching Protocols\r\n{UPGRADE}\r\n".encode()
SLICE = 100


async def backend(respond: Callable[[], Awaitable[bytes]]) -> int:
    """Starts an HTTP/1 server on all loopback addresses, and returns its port."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            while await reader.readuntil(b"\r\n\r\n"):
                writer.write(await respond())

    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")
    listener.bind(("", 0))
    await asyncio.start_server(serve, sock=listener, backlog=1024)
    return int(listener.getsockname()[1])


async def exchange(stream: Stream, path: str = "/", headers: str = "") -> int:
    """Sends a request, and returns the status of its response. The body is not read."""
    stream[1].write(f"GET {path} HTTP/1.1\r\nhost: bench\r\n{headers}\r\n".encode())
    return int((await stream[0].readuntil(b"\r\n\r\n")).split()[1])


async def status(port: int, path: str = "/", seconds: float = 5) -> int:
    """Returns the status of a request on a new connection, or 0 if there is none in time."""
    with contextlib.suppress(OSError, EOFError):
        async with asyncio.timeout(seconds):
            stream = await asyncio.open_connection("127.0.0.1", port)
            with contextlib.closing(stream[1]):
                return await exchange(stream, path)
    return 0


async def await_status(port: int, path: str, wanted: int) -> None:
    """Repeats a request until it gets a status. Raises TimeoutError after a minute."""
    async with asyncio.timeout(60):
        while await status(port, path) != wanted:
            await asyncio.sleep(0.02)


def manifest(api: str, kind: str, name: str, **fields: Any) -> Object:
    """Returns a Kubernetes object."""
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name}, **fields}


def service(port: int, count: int = 1, generation: int = 0) -> list[Object]:
    """Returns the Service `app` with its EndpointSlices. The last endpoint has another address in each generation."""
    numbers = [*range(count - 1), count - 1 + generation]
    endpoints = [{"addresses": [str(ipaddress.ip_address("127.0.0.1") + number)]} for number in numbers]
    objects = [manifest("v1", "Service", "app", spec={"ports": [{"name": "http", "port": 80}]})]
    for first in range(0, count, SLICE):
        part = manifest("discovery.k8s.io/v1", "EndpointSlice", f"app-{first}", addressType="IPv4")
        part["metadata"]["labels"] = {"kubernetes.io/service-name": "app"}
        objects.append(part | {"ports": [{"name": "http", "port": port}], "endpoints": endpoints[first : first + SLICE]})
    return objects


@dataclass
class Postern:
    """A running `postern serve` with one rule for the Service `app`, and a BackendPolicy for that Service."""

    file: Path
    port: int
    policy: Object
    rule: Object
    pid: int = 0
    version: int = 0

    def write(self, objects: list[Object]) -> str:
        """Replaces the manifests. Returns a path that only this version redirects."""
        self.version += 1
        api, path = "gateway.networking.k8s.io/v1", f"/version/{self.version}"
        redirect = {"type": "RequestRedirect", "requestRedirect": {"scheme": "https"}}
        rule = {"matches": [{"path": {"type": "Exact", "value": "/"}}], "backendRefs": [{"name": "app", "port": 80}], **self.rule}
        # In a route of its own, so that the measured route stays the same, as it does in a rollout.
        marker = {"matches": [{"path": {"value": path}}], "filters": [redirect]}
        gateway: Object = {"gatewayClassName": "postern", "listeners": [{"name": "http", "port": 80, "protocol": "HTTP"}]}
        targets = [{"group": "", "kind": "Service", "name": "app"}]
        fixed = [
            manifest(api, "Gateway", "bench", spec=gateway),
            manifest(api, "HTTPRoute", "bench", spec={"parentRefs": [{"name": "bench"}], "rules": [rule]}),
            manifest(api, "HTTPRoute", "version", spec={"parentRefs": [{"name": "bench"}], "rules": [marker]}),
            manifest("postern.dev/v1alpha1", "BackendPolicy", "app", spec={"targetRefs": targets, **self.policy}),
        ]
        draft = self.file.with_suffix(".new")
        draft.write_text("\n---\n".join(map(json.dumps, fixed + objects)))
        draft.rename(self.file)
        return path

    async def change(self, objects: list[Object]) -> None:
        """Replaces the Service, and waits until it is served."""
        await await_status(self.port, self.write(objects), 302)

    def memory(self) -> float:
        """Returns the anonymous memory in MiB."""
        return int(re.findall(r"RssAnon:\s+(\d+)", Path(f"/proc/{self.pid}/status").read_text())[0]) / 1024

    def cpu(self) -> float:
        """Returns the CPU time of all living threads in seconds."""
        return sum(int(thread.read_text().split()[0]) for thread in Path(f"/proc/{self.pid}/task").glob("*/schedstat")) / 1e9


@contextlib.asynccontextmanager
async def postern(program: str, objects: list[Object], policy: Object, **rule: Any) -> AsyncIterator[Postern]:
    """Runs `postern serve`."""
    with tempfile.TemporaryDirectory() as folder:
        [port] = free_ports(1)
        proxy = Postern(Path(folder, "all.yaml"), port, policy, rule)
        path = proxy.write(objects)
        with running([program, "serve", "-f", proxy.file, f"--bind=80=127.0.0.1:{port}"], stdout=DEVNULL, stderr=DEVNULL) as process:
            proxy.pid = process.pid
            await await_status(proxy.port, path, 302)
            yield proxy


@contextlib.asynccontextmanager
async def haproxy(*lines: str) -> AsyncIterator[int]:
    """Runs HAProxy with these lines in a `listen` section, and yields its port."""
    [port] = free_ports(1)
    fixed = ["global", "maxconn 4000", "listen bench", "mode http", f"bind 127.0.0.1:{port}", "monitor-uri /ready"]
    with tempfile.NamedTemporaryFile("w") as file:
        print(*fixed, *lines, sep="\n", file=file, flush=True)
        with running(["haproxy", "-db", "-f", file.name], stdout=DEVNULL, stderr=DEVNULL):
            await await_status(port, "/ready", 200)
            yield port
