"""A load generator that opens a TLS connection for each request, and prints its result as JSON. tls.py pins what it offers."""

import argparse
import json
import socket
import ssl
import time


def ask(context: ssl.SSLContext, port: int, session: ssl.SSLSession | None) -> ssl.SSLSession | None:
    """Sends one request on a new connection, and returns its session."""
    tcp = socket.create_connection(("127.0.0.1", port), 30)
    tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with context.wrap_socket(tcp, server_hostname="bench.example.com", session=session) as connection:
        connection.sendall(b"GET / HTTP/1.1\r\nHost: bench.example.com\r\n\r\n")
        seen = b""
        while not seen.endswith(b"x\n"):
            piece = connection.recv(4096)
            if not piece:
                raise SystemExit(f"a connection was closed after {seen[:80]!r}")
            seen += piece
        if (connection.version(), connection.session_reused) != ("TLSv1.3", bool(session)):
            raise SystemExit(f"a handshake was of {connection.version()}, resumed: {connection.session_reused}")
        return connection.session


def main() -> None:
    """Opens one connection after another."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int)
    parser.add_argument("seconds", type=float)
    parser.add_argument("--resume", action="store_true", help="resume the session of the previous connection")
    args = parser.parse_args()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    session, requests, begin = None, 0, time.monotonic()
    while (elapsed := time.monotonic() - begin) < args.seconds:
        session = ask(context, args.port, session if args.resume else None)
        requests += 1
    print(json.dumps({"requests": requests, "rate": requests / elapsed, "errors": ""}))


if __name__ == "__main__":
    main()
