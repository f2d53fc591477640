"""An application with WebSockets, event streams and slow requests, and clients that keep them open."""

import ssl
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler

from machine import SHOP, TIMEOUT, Machine, connect

WEBSOCKET = "connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\nsec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
LARGE = b"x" * 900_000


class Streams(Machine):
    """Requests for `/held/NAME` and POSTs of `/events` end when the test releases them."""

    def start_application(self) -> None:
        self.arrived: list[str] = []
        self.released: set[str] = set()
        test = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_GET(self) -> None:
                test.arrived.append(self.path)
                with suppress(OSError):
                    if self.path == "/socket":
                        self.head(101, {"connection": "upgrade", "upgrade": "websocket"})
                        self.rfile.read()
                    elif self.path == "/events":
                        self.events()
                    else:
                        self.page()

            do_POST = do_GET

            def head(self, status: int, headers: dict[str, str]) -> None:
                self.send_response_only(status)
                for name, value in ({"connection": "close"} | headers).items():
                    self.send_header(name, value)
                self.end_headers()
                self.close_connection = True

            def events(self) -> None:
                self.head(200, {"content-type": "text/event-stream; charset=utf-8"})
                while self.command == "GET" or self.path not in test.released:
                    self.wfile.write(b"data: more\n\n")
                    time.sleep(0.2)
                self.wfile.write(b"data: done\n\n")

            def page(self) -> None:
                end = time.monotonic() + TIMEOUT
                while self.path.startswith("/held/") and self.path not in test.released and time.monotonic() < end:
                    time.sleep(0.02)
                time.sleep(0.1 if self.path == "/quick" else 0)
                body = LARGE if self.path.startswith("/large/") else b"ok"
                lifetime = "max-age=600" if body is LARGE else "no-store"
                self.head(200, {"content-length": str(len(body)), "cache-control": lifetime})
                self.wfile.write(body)

        self.run_application("127.0.0.1", 3000, Handler)

    def begin(self, request: str, headers: str = "") -> ssl.SSLSocket:
        """Sends a request such as `GET /`, and waits until the application has it."""
        path = request.split()[1]
        count = self.arrived.count(path)
        stream = self.enterContext(connect())
        stream.sendall(f"{request} HTTP/1.1\r\nhost: {SHOP}\r\n{headers}\r\n".encode())
        self.until(lambda: self.arrived.count(path) > count)
        return stream

    def open_streams(self) -> None:
        """Opens a WebSocket, an event stream and an idle connection."""
        self.assertIn(b" 101 ", self.begin("GET /socket", WEBSOCKET).recv(4096))
        self.assertIn(b" 200 ", self.begin("GET /events").recv(4096))
        self.assertIn(b" 200 ", self.begin("GET /").recv(4096))

    def release_after(self, seconds: float, path: str) -> None:
        threading.Timer(seconds, self.released.add, [path]).start()


def receives(stream: ssl.SSLSocket, text: bytes) -> bool:
    """Returns whether a text arrives before the connection ends."""
    seen = b""
    with suppress(OSError):
        while text not in seen and (more := stream.recv(4096)):
            seen += more
    return text in seen
