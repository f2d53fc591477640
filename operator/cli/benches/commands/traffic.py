"""Sends requests through `postern serve` to a backend of its own."""

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from socketserver import StreamRequestHandler, ThreadingTCPServer

from rigs.ports import LOOPBACK
from rigs.waiting import Failure

# The requests on one connection, which are fewer than Postern admits.
MAX_REQUESTS = 1000
BODY = b"from the backend"
BROWSER = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"


class Backend(StreamRequestHandler):
    def handle(self) -> None:
        # The proxy is killed with its connections open.
        with suppress(ConnectionError):
            for line in self.rfile:
                if line == b"\r\n":
                    self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(BODY), BODY))


@contextmanager
def backend() -> Iterator[str]:
    """Yields the URL of a backend."""
    with ThreadingTCPServer((LOOPBACK, 0), Backend) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://{LOOPBACK}:{server.server_address[1]}"
        finally:
            server.shutdown()


def send(port: int, path: str, headers: dict[str, str], count: int) -> None:
    """Sends requests one after another. Fails unless the backend responds to each."""
    lines = [f"GET {path} HTTP/1.1", *(f"{name}: {value}" for name, value in {"User-Agent": BROWSER, **headers}.items())]
    request = "\r\n".join([*lines, "", ""]).encode()
    while count:
        with socket.create_connection((LOOPBACK, port), timeout=60) as connection:
            for _ in range(min(count, MAX_REQUESTS)):
                count -= 1
                connection.sendall(request)
                # Postern writes a response this small at once.
                if not (response := connection.recv(65536)).endswith(BODY):
                    raise Failure(f"GET {path} has got {response!r}")
