"""Holds many response streams open through a proxy. HTTP/2 on both sides keeps the number of sockets below the limit on files."""

import socket
import threading
from collections.abc import Iterator
from contextlib import ExitStack, suppress

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
ACK = END_STREAM = 1
END_HEADERS = 4
PER_CONNECTION = 100


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def block(headers: dict[str, str]) -> bytes:
    """Encodes short headers as HPACK literals."""
    return b"".join(b"\0" + b"".join(bytes([len(it)]) + it.encode() for it in pair) for pair in headers.items())


def frames(peer: socket.socket) -> Iterator[tuple[int, int, bytes]]:
    """Yields the kind, stream and payload of each frame, and acknowledges those that need it."""
    with peer.makefile("rb") as reader:
        while len(head := reader.read(9)) == 9:
            kind, flags, payload = head[3], head[4], reader.read(int.from_bytes(head[:3], "big"))
            if kind in (SETTINGS, PING) and not flags & ACK:
                peer.sendall(frame(kind, ACK, 0, payload if kind == PING else b""))
            yield kind, int.from_bytes(head[5:], "big"), payload


def serve(backend: socket.socket, media_type: str, text: bytes) -> None:
    """Begins each response with the text, and never ends it. Returns when the socket is shut down."""

    def respond(peer: socket.socket) -> None:
        with peer, suppress(OSError):
            peer.recv(len(PREFACE), socket.MSG_WAITALL)
            peer.sendall(frame(SETTINGS, 0, 0))
            head = block({":status": "200", "content-type": media_type})
            for kind, stream, _ in frames(peer):
                if kind == HEADERS:
                    peer.sendall(frame(HEADERS, END_HEADERS, stream, head) + frame(DATA, 0, stream, text))

    with suppress(OSError):
        while True:
            threading.Thread(target=respond, args=(backend.accept()[0],), daemon=True).start()


def request(port: int, headers: dict[str, str], count: int, least: int, sockets: ExitStack) -> list[int]:
    """Opens streams, which last as long as `sockets`. Returns the bytes of each one's first DATA frame that has at least `least`."""
    lengths: list[int] = []
    for _ in range(count // PER_CONNECTION):
        client = sockets.enter_context(socket.create_connection(("127.0.0.1", port), timeout=30))
        client.sendall(PREFACE + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big")))
        ids = range(1, 2 * PER_CONNECTION, 2)
        client.sendall(b"".join(frame(HEADERS, END_HEADERS | END_STREAM, it, block(headers)) for it in ids))
        first: dict[int, int] = {}
        for kind, stream, payload in frames(client):
            if kind == RST_STREAM:
                break
            if kind == DATA and len(payload) >= least:
                first.setdefault(stream, len(payload))
            if len(first) == PER_CONNECTION:
                break
        if len(first) < PER_CONNECTION:
            raise RuntimeError("the proxy has ended a stream")
        lengths += first.values()
    return lengths
