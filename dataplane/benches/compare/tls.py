"""Pins what clients offer in a handshake, and checks what a proxy negotiates with them."""

import os
import re
import subprocess
from pathlib import Path

import peers

VERSION, CIPHER, GROUP, HYBRID_GROUP = "TLSv1.3", "TLS_AES_128_GCM_SHA256", "X25519", "X25519MLKEM768"


def environment(group: str) -> dict[str, str]:
    """The environment of a client that offers only this group, and the pinned version and cipher."""
    return dict(os.environ, OPENSSL_CONF=str(Path(__file__).with_name("client.cnf")), BENCH_CIPHER=CIPHER, BENCH_GROUP=group)


def handshake(port: int, group: str) -> str:
    """Makes a handshake as the load generators do, and returns OpenSSL's summary of it."""
    command = [peers.program("openssl"), "s_client", "-brief", "-servername", "localhost", "-connect", f"127.0.0.1:{port}"]
    return subprocess.run(command, input="", capture_output=True, text=True, env=environment(group), timeout=60, check=False).stderr


def signs_with_rsa(port: int) -> bool:
    """Whether a proxy uses an RSA key."""
    return "signature type: rsa" in handshake(port, GROUP).lower()


def lacks(port: int, group: str) -> str | None:
    """Returns what is wrong with a handshake, unless it had the pinned settings and this group."""
    said = handshake(port, group)
    seen = re.findall(r"^(?:Protocol version|Ciphersuite|Peer Temp Key|Negotiated TLS1.3 group): ([\w.]+)", said, re.MULTILINE)
    if seen == [VERSION, CIPHER, group]:
        return None
    return f"negotiates {', '.join(seen)} instead of {VERSION}, {CIPHER}, {group}" if seen else f"cannot negotiate {group}"


def verify(name: str, port: int) -> None:
    """Ends the benchmark unless a proxy negotiates the pinned settings."""
    if wrong := lacks(port, GROUP):
        raise SystemExit(f"{name} {wrong}")
