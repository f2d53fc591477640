"""A backend that accepts the handshake of load.py, and sends back all bytes that follow. Proxies do not read frames."""

import selectors
import socket
import sys

# For the key of the example in RFC 6455 section 1.3.
ACCEPT = b"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"
SWITCH = b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" + ACCEPT + b"\r\n"

server = socket.create_server(("127.0.0.7", int(sys.argv[1])))
sockets = selectors.DefaultSelector()
sockets.register(server, selectors.EVENT_READ)
while True:
    for ready in [key.fileobj for key, _ in sockets.select()]:
        try:
            if ready is server:
                sockets.register(server.accept()[0], selectors.EVENT_READ)
            elif got := ready.recv(4096):
                ready.sendall(SWITCH if got.startswith(b"GET ") else got)
            else:
                sockets.unregister(ready).fileobj.close()
        except ConnectionError:
            sockets.unregister(ready).fileobj.close()
