"""Sends rounds of parallel requests on one connection, with a new connection ID for each round. Arguments: PORT CA

Reads the rounds as JSON. Prints for each request its status or the code of its reset, and the body in hexadecimal.
"""

import asyncio
import json
import sys
from typing import Any

from aioquic.asyncio import QuicConnectionProtocol
from aioquic.h3.connection import H3_ALPN, H3Connection
from aioquic.h3.events import HeadersReceived
from aioquic.quic.configuration import QuicConfiguration
from aioquic.quic.connection import QuicConnection
from aioquic.quic.events import ConnectionTerminated, QuicEvent, StreamReset


def encoded(fields: list[list[str]]) -> list[tuple[bytes, bytes]]:
    return [(name.encode(), value.encode()) for name, value in fields]


class Client(QuicConnectionProtocol):
    def __init__(self, quic: QuicConnection) -> None:
        super().__init__(quic)
        self.quic, self.http = quic, H3Connection(quic)
        self.events: dict[int, asyncio.Queue[Any]] = {}

    def quic_event_received(self, event: QuicEvent) -> None:
        if isinstance(event, ConnectionTerminated):
            sys.exit(f"the connection has ended: {event}")
        for of_stream in [event] if isinstance(event, StreamReset) else self.http.handle_event(event):
            self.events[of_stream.stream_id].put_nowait(of_stream)

    async def ask(self, request: dict[str, Any]) -> tuple[str, str]:
        stream, size, trailers = self.quic.get_next_available_stream_id(), request.get("size"), request.get("trailers")
        self.events[stream] = asyncio.Queue()
        head = [[":method", "POST" if size else "GET"], [":scheme", "https"], [":authority", "localhost"], [":path", request.get("path", "/")]]
        self.http.send_headers(stream, encoded(head + request.get("headers", [])), end_stream=not size)
        if size:
            self.http.send_data(stream, bytes(size), end_stream=not trailers)
        if trailers:
            self.http.send_headers(stream, encoded(trailers), end_stream=True)
        self.transmit()
        status, body = "", bytearray()
        while not isinstance(event := await self.events[stream].get(), StreamReset):
            if isinstance(event, HeadersReceived):
                status = dict(event.headers)[b":status"].decode()
            else:
                body += event.data
            if event.stream_ended:
                return status, body.hex()
        return f"reset {event.error_code:#x}", ""


async def main() -> None:
    quic = QuicConnection(configuration=QuicConfiguration(alpn_protocols=H3_ALPN, server_name="localhost", cafile=sys.argv[2]))
    _, client = await asyncio.get_running_loop().create_datagram_endpoint(lambda: Client(quic), local_addr=("127.0.0.1", 0))
    client.connect(("127.0.0.1", int(sys.argv[1])))
    await client.wait_connected()
    results = []
    for requests in json.load(sys.stdin):
        results.append(await asyncio.gather(*map(client.ask, requests)))
        client.change_connection_id()
    print(json.dumps(results))


if __name__ == "__main__":
    asyncio.run(main())
