"""aioquic sends parallel requests, trailers and malformed requests on one connection."""

import json
import os
from pathlib import Path

from quic import MIB, content, digest, serve
from stage import Stage, expect

CLIENT = Path(__file__).parent / "http3_aioquic_programs/client.py"
# RFC 9114, section 4.1.2, allows a response or the error H3_MESSAGE_ERROR.
REFUSALS = ("400", "reset 0x10e")
MALFORMED = {
    "a body that is too long": {"headers": [["content-length", "3"]], "size": 5},
    "a body that is too short": {"headers": [["content-length", "7"]], "size": 5},
    "a header of HTTP/1": {"headers": [["transfer-encoding", "chunked"]], "size": 5},
    "a name in upper case": {"headers": [["X-Name", "a"]]},
    "a line break in a value": {"headers": [["x-name", "a\r\nx-other: b"]]},
    "two hosts": {"headers": [["host", "other.test"]]},
}


def check(stage: Stage) -> str:
    sizes = range(0, 150_000, 1000)
    upload = {"path": "/up", "size": MIB, "headers": [["cookie", "a=1"], ["cookie", "b=2"]], "trailers": [["x-sum", "1"]]}
    rounds = [list(MALFORMED.values()), [{"path": f"/bytes/{size}"} for size in sizes], [upload]]
    output = stage.run(os.environ["AIOQUIC_PYTHON"], CLIENT, serve(stage), stage.ca, stdin=json.dumps(rounds).encode())
    refused, downloads, [(_, described)] = json.loads(output)
    admitted = {name: end for name, (end, _) in zip(MALFORMED, refused, strict=True) if end not in REFUSALS}
    expect("the malformed requests that are not refused", admitted, {})
    for size, (end, body) in zip(sizes, downloads, strict=True):
        expect(f"a download of {size} bytes", (end, digest(bytes.fromhex(body))), ("200", digest(content(size))))
    expected = {"target": "/up", "via": "3.0 postern", "cookies": ["a=1; b=2"], "body": digest(bytes(MIB))}
    expect("what the backend gets", json.loads(bytes.fromhex(described)), expected)
    return f"{len(MALFORMED)} malformed requests, then {len(sizes)} parallel ones, and an upload with trailers"
