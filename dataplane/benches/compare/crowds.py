"""The scenarios with many clients: a wave of handshakes, and idle connections. Each is measured once, in a new process."""

import contextlib
import select
import socket
import ssl
import statistics
import sys
import time
from collections.abc import Callable, Iterable
from typing import Any

from ranking import Sample
from rigs import wait_until

WAVE, WAVES = 400, 5
# The first connections fill the pools and caches, and are not counted.
WARM_SOCKETS, SOCKETS = 500, 2000
# In seconds.
PATIENCE = 60
HOST = "bench.example.com"
REQUEST = f"GET / HTTP/1.1\r\nhost: {HOST}\r\n\r\n".encode()
OK = b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n"
UPGRADE = (
    f"GET /socket HTTP/1.1\r\nhost: {HOST}\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
    f"pragma: no-cache\r\ncache-control: no-cache\r\norigin: http://{HOST}\r\naccept-encoding: gzip, deflate, br, zstd\r\n"
    "user-agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36\r\n"
    "accept-language: en-US,en;q=0.9\r\nsec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
    "sec-websocket-extensions: permessage-deflate; client_max_window_bits\r\n\r\n"
).encode()
FRAME = b"\x82\xe4" + bytes(4 + 100)
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
# As browsers do. The system may prefer a group that takes ten times as long.
TLS.set_ecdh_curve("X25519")
# The most that Postern may take with one worker and no log, by scenario and field.
BOUNDS = {("wave", "waits"): 16, ("idle WebSocket", "kib"): 6}


def connect(port: int) -> socket.socket:
    """Opens a connection to a proxy. With Nagle's algorithm, a request would wait for a delayed ACK of the handshake."""
    connection = socket.create_connection(("127.0.0.1", port), PATIENCE)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def exchange(connection: socket.socket, message: bytes, end: bytes) -> None:
    """Sends a message, and reads until the answer has this end. Exits if the connection closes first."""
    connection.sendall(message)
    seen = b""
    while not seen.endswith(end):
        seen += connection.recv(4096) or sys.exit(f"a connection was closed after {seen[:80]!r}")


def client_hello() -> bytes:
    """Returns the first bytes of a TLS client."""
    out = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        TLS.wrap_bio(ssl.MemoryBIO(), out, server_hostname=HOST).do_handshake()
    return out.read()


def longest_wait(proxy: Any, client: socket.socket, server: socket.socket) -> int:
    """Returns the most handshakes of one wave that the proxy has done while it had a request or its response."""
    hello = client_hello()
    with contextlib.ExitStack() as stack, contextlib.ExitStack() as pause, select.epoll() as events:
        # The pause makes the wave arrive at once.
        pause.enter_context(proxy.paused())
        others = [stack.enter_context(connect(proxy.tls)) for _ in range(WAVE)]
        for other in others:
            other.sendall(hello)
            events.register(other, select.EPOLLIN | select.EPOLLONESHOT)
        for end in (client, server):
            events.register(end, select.EPOLLIN | select.EPOLLET)
        # epoll reports sockets in the order in which they became readable, however late this script is.
        order: list[int] = []

        def passing(sender: socket.socket, message: bytes, receiver: socket.socket) -> int:
            order.extend(number for number, _ in events.poll(0))
            sender.sendall(message)
            pause.close()
            before = len(order)
            while receiver.fileno() not in order:
                order.extend(number for number, _ in events.poll(PATIENCE) or sys.exit("the proxy is silent"))
            if not receiver.recv(4096):
                sys.exit("the proxy has closed a connection during the wave")
            place = order.index(receiver.fileno())
            del order[place]
            return place - before

        most = 0
        while len(order) < WAVE:
            most = max(most, passing(client, REQUEST, server) + passing(server, OK, client))
        if any(other.recv(1) != b"\x16" for other in others):
            sys.exit("a handshake was refused")
        return most


def wave(started: Any, name: str) -> Sample:
    """The handshakes with an RSA key that the slowest request of a connected client waits for: the median of the waves."""
    with contextlib.ExitStack() as stack:
        backend = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        proxy = stack.enter_context(contextlib.closing(started.start(name, backend=backend.getsockname()[1], is_rsa=True)))
        client = stack.enter_context(connect(proxy.plain))

        def is_forwarded() -> bool:
            # Traefik answers by itself until it has read its routes.
            client.sendall(REQUEST)
            ready = select.select([client, backend], [], [], PATIENCE)[0]
            if client in ready:
                client.recv(4096)
            return backend in ready

        wait_until(f"{name} to forward a request", is_forwarded, PATIENCE)
        server = stack.enter_context(backend.accept()[0])
        server.recv(4096)
        server.sendall(OK)
        client.recv(4096)
        counts = []
        for _ in range(WAVES):
            # The proxy closes the connections of the previous wave.
            time.sleep(0.5)
            counts.append(longest_wait(proxy, client, server))
    return {"waits": statistics.median(counts)}


def asked(connection: socket.socket) -> socket.socket:
    """Sends one request on a connection, and returns the connection."""
    exchange(connection, REQUEST, b"x\n")
    return connection


def websocket(proxy: Any) -> socket.socket:
    """Opens a WebSocket with a browser's headers, and passes one message through it."""
    connection = connect(proxy.plain)
    exchange(connection, UPGRADE, b"\r\n\r\n")
    exchange(connection, FRAME, FRAME)
    return connection


def idle(opened: Callable[[Any], socket.socket]) -> Callable[[Any, str], Sample]:
    """A scenario: the growth of anonymous memory for each such connection, in KiB."""

    def scenario(started: Any, name: str) -> Sample:
        with contextlib.closing(started.start(name)) as proxy, contextlib.ExitStack() as stack, select.epoll() as closed:
            memory = []
            for count in (WARM_SOCKETS, SOCKETS):
                for _ in range(count):
                    closed.register(stack.enter_context(opened(proxy)), select.EPOLLRDHUP)
                time.sleep(2)
                memory.append(proxy.memory("RssAnon"))
            if closed.poll(0):
                sys.exit(f"{name} has closed an idle connection")
        return {"kib": (memory[1] - memory[0]) * 1024 / SOCKETS}

    return scenario


HTTP = {
    "wave": wave,
    "idle HTTP/1.1": idle(lambda proxy: asked(connect(proxy.plain))),
    "idle TLS": idle(lambda proxy: asked(TLS.wrap_socket(connect(proxy.tls), server_hostname=HOST))),
    "idle WebSocket": idle(websocket),
}
LAYER4 = {"idle TCP": HTTP["idle HTTP/1.1"]}
SCENARIOS = HTTP | LAYER4


def beyond_bounds(samples: Iterable[Sample]) -> list[str]:
    """A line for each of the BOUNDS that Postern exceeds."""
    return [
        f"FAILED  {scenario}: Postern takes {sample[field]:.1f}, and may take {bound}"
        for sample in samples
        for (scenario, field), bound in BOUNDS.items()
        if (sample["proxy"], sample["scenario"]) == ("postern-quiet", scenario) and sample[field] > bound
    ]
