"""Clients that never block. Each is a generator that yields None while it waits, and the number of responses after each round."""

import itertools
import re
import socket
import ssl
from collections.abc import Generator, Mapping
from typing import NamedTuple

import traffic
from open_streams import (
    ACK,
    DATA,
    END_HEADERS,
    END_STREAM,
    HEADERS,
    PREFACE,
    RST_STREAM,
    SETTINGS,
    WINDOW_UPDATE,
    frame,
)

Client = Generator[int | None, None, None]
LARGE_PATH = "/files/1MiB"
STREAMS = 8


class Ports(NamedTuple):
    """Where Postern listens."""

    plain: int
    tls: int


class Request(NamedTuple):
    """A GET request."""

    host: str = "bench.example.com"
    path: str = "/"
    headers: Mapping[str, str] = {}

    def length(self) -> int:
        """The bytes of the backend's body."""
        return 1 << 20 if self.path == LARGE_PATH else 1 << 10


def context(protocol: str) -> ssl.SSLContext:
    """TLS with the group of the comparison. The listener pins the version and the cipher."""
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.check_hostname, made.verify_mode = False, ssl.CERT_NONE
    made.set_ecdh_curve("X25519")
    made.set_alpn_protocols([protocol])
    return made


HTTP1, HTTP2 = context("http/1.1"), context("h2")


def connect(
    ports: Ports, host: str, tls: ssl.SSLContext | None, session: ssl.SSLSession | None = None
) -> Generator[None, None, socket.socket]:
    """Opens a connection. The kernel completes it while Postern is stopped."""
    peer = socket.create_connection(("127.0.0.1", ports.tls if tls else ports.plain), 10)
    peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    peer.setblocking(False)
    if not tls:
        return peer
    secure = tls.wrap_socket(peer, server_hostname=host, session=session, do_handshake_on_connect=False)
    while True:
        try:
            secure.do_handshake()
            break
        except ssl.SSLWantReadError:
            yield None
    if secure.session_reused != bool(session):
        raise SystemExit("Postern has not resumed a session")
    return secure


def receive(peer: socket.socket) -> Generator[None, None, bytes]:
    """Waits for bytes, and returns none at the end of the connection."""
    while True:
        try:
            return peer.recv(1 << 18)
        except (BlockingIOError, ssl.SSLWantReadError):
            yield None


def more(peer: socket.socket) -> Generator[None, None, bytes]:
    """Waits for bytes that have to come."""
    piece = yield from receive(peer)
    if not piece:
        raise SystemExit("Postern has closed a connection before the end of a response")
    return piece


def exchange(peer: socket.socket, request: Request) -> Generator[None, None, None]:
    """Sends a request over HTTP/1.1, and reads its response."""
    fields = "".join(f"{name}: {value}\r\n" for name, value in {"host": request.host, **request.headers}.items())
    peer.sendall(f"GET {request.path} HTTP/1.1\r\n{fields}\r\n".encode())
    seen = b""
    while b"\r\n\r\n" not in seen:
        seen += yield from more(peer)
    head, _, body = seen.partition(b"\r\n\r\n")
    if not re.match(rb"HTTP/1.1 200 .*\ncontent-length: %d\b" % request.length(), head, re.DOTALL | re.IGNORECASE):
        raise SystemExit(f"this is not the backend's response:\n{head.decode()}")
    missing = request.length() - len(body)
    while missing > 0:
        missing -= len((yield from more(peer)))


def http1(ports: Ports, request: Request, tls: bool = False) -> Client:
    """Requests on one connection."""
    with (yield from connect(ports, request.host, HTTP1 if tls else None)) as peer:
        while True:
            yield from exchange(peer, request)
            yield 1


def connections(ports: Ports, request: Request, tls: bool = False, resume: bool = False) -> Client:
    """A new connection for each request, which Postern is asked to close."""
    session = None
    while True:
        with (yield from connect(ports, request.host, HTTP1 if tls else None, session)) as peer:
            yield from exchange(peer, request._replace(headers={"connection": "close"}))
            if resume and isinstance(peer, ssl.SSLSocket):
                session = peer.session
            yield from receive(peer)
        yield 1


def literal(text: str) -> bytes:
    """A string of HPACK without Huffman's code."""
    length, rest = [min(len(text), 127)], len(text) - 127
    while rest >= 128:
        length.append(rest & 127 | 128)
        rest >>= 7
    return bytes(length + [rest] * (rest >= 0)) + text.encode()


def blocks(request: Request) -> tuple[bytes, bytes]:
    """The first header block of a connection, and the later ones, which refer to its table for all but the path."""
    fields = [(":authority", request.host), *traffic.http2_fields(request.headers)]
    get_https_path = b"\x82\x87\x04" + literal(request.path)
    first = b"".join(b"\x40" + literal(name) + literal(value) for name, value in fields)
    later = bytes(128 | 61 + len(fields) - n for n in range(len(fields)))
    return get_https_path + first, get_https_path + later


def http2(ports: Ports, request: Request) -> Client:
    """Several requests at a time on one connection with TLS."""
    first, later = blocks(request)
    requests = (frame(HEADERS, END_HEADERS | END_STREAM, it, later if it > 1 else first) for it in itertools.count(1, 2))
    with (yield from connect(ports, request.host, HTTP2)) as peer:
        peer.sendall(PREFACE + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big")))
        seen = b""
        while True:
            peer.sendall(b"".join(itertools.islice(requests, STREAMS)))
            ended = received = 0
            while ended < STREAMS:
                while len(seen) < (end := 9 + int.from_bytes(seen[:3], "big")):
                    seen += yield from more(peer)
                kind, flags, seen = seen[3], seen[4], seen[end:]
                if kind == SETTINGS and not flags & ACK:
                    peer.sendall(frame(SETTINGS, ACK, 0))
                received += end - 9 if kind == DATA else 0
                ended += kind == RST_STREAM or (kind in (DATA, HEADERS) and bool(flags & END_STREAM))
            if received != STREAMS * request.length():
                raise SystemExit(f"{STREAMS} streams had {received} bytes, which are not the backend's responses")
            yield STREAMS
