"""A backend that works only when it is given a turn."""

import socket
from contextlib import suppress

from counting.clients import Request

# What a connection sends in one turn. It fits into the socket's first window, so the kernel's tuning does not change the reads.
PIECE = 60 << 10
HEAD = (
    "HTTP/1.1 200 OK\r\nServer: nginx\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nContent-Type: text/plain\r\n"
    "Content-Length: {}\r\nConnection: keep-alive\r\n\r\n"
)


class Backend:
    """Answers all requests with the body that one request expects."""

    def __init__(self, request: Request) -> None:
        """Listens on a free port."""
        self.server = socket.create_server(("127.0.0.1", 0), backlog=1024)
        self.server.setblocking(False)
        self.port: int = self.server.getsockname()[1]
        self.response = memoryview(HEAD.format(request.length()).encode() + b"x" * request.length())
        self.unsent: dict[socket.socket, memoryview] = {}

    def turn(self) -> None:
        """Accepts connections, reads requests, and sends a piece of each response."""
        with suppress(BlockingIOError):
            while True:
                peer = self.server.accept()[0]
                peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                peer.setblocking(False)
                self.unsent[peer] = self.response[:0]
        for peer in self.unsent:
            with suppress(BlockingIOError):
                if rest := self.unsent[peer] or (self.response if peer.recv(1 << 16).endswith(b"\r\n\r\n") else None):
                    self.unsent[peer] = rest[peer.send(rest[:PIECE]) :]

    def close(self) -> None:
        """Closes all sockets."""
        for peer in (self.server, *self.unsent):
            peer.close()
