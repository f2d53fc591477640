"""What is forwarded as it is: TCP and UDP by port, and TLS by server name."""

import os
import socket
import sys
import time

import load
import proxies

SIZES = ["1 KiB", "16 KiB"]


def layer4(started):
    """The proxies, and files of each size behind them."""
    started.spawn("datagrams", proxies.LOAD_CORE, [sys.executable, os.path.join(proxies.HERE, "datagrams.py"), str(started.backend)])
    return started.start_each()


def asked(scheme, size, *headers):
    """A scenario: 32 clients that ask for a file again and again, over kept connections unless a header ends them."""

    def scenario(proxy, seconds):
        # The name is the server name that TLS is forwarded by.
        base = f"http://127.0.0.1:{proxy.plain}" if scheme == "TCP" else f"https://localhost:{proxy.tls}"
        return load.wrk(proxy.at(proxies.path(size), headers), base, seconds)

    return scenario


def datagrams(proxy, seconds):
    """32 clients send one datagram each, again and again, once all answers are there. None for a proxy that forwards none."""
    clients = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(32)]
    for client in clients:
        client.connect(("127.0.0.1", proxy.plain))
        client.settimeout(1)
    answered, lost, begin = 0, 0, time.monotonic()
    try:
        while (elapsed := time.monotonic() - begin) < seconds:
            for client in clients:
                client.send(b"x" * 100)
            for client in clients:
                try:
                    client.recv(2048)
                    answered += 1
                except TimeoutError:
                    lost += 1
    except ConnectionRefusedError:
        return None
    return dict(requests=answered, rate=answered / elapsed, errors=f"{lost} lost" if lost else "")


SCENARIOS = {f"{scheme} {size}": asked(scheme, size) for size in SIZES for scheme in ("TCP", "TLS")}
SCENARIOS |= {"TCP 1 MiB": load.SCENARIOS["1 MiB"], "TLS 1 MiB": load.SCENARIOS["1 MiB+tls"]}
SCENARIOS |= {f"{scheme} connect": asked(scheme, "1 KiB", "Connection: close") for scheme in ("TCP", "TLS")}
SCENARIOS["UDP"] = datagrams
