"""ngtcp2's client transfers bodies while it loses packets, changes its port and updates its keys."""

import json
import tempfile
from pathlib import Path

from quic import MIB, content, digest, program, serve
from stage import Stage, expect

LOSS = ["--tx-loss=0.05", "--rx-loss=0.05"]
# The request waits, so that it cannot be over before the event.
LATE = "--delay-stream=300ms"
CONDITIONS = {
    "no disturbance": [],
    "5 % loss": LOSS,
    "NAT rebinding": ["--change-local-addr=200ms", "--nat-rebinding", LATE],
    "migration": ["--change-local-addr=200ms", LATE],
    "a key update": ["--key-update=200ms", LATE],
    "version negotiation": ["--version=0x1a2a3a4a", "--preferred-versions=v1"],
    "ChaCha20": ["--ciphers=NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+CHACHA20-POLY1305"],
    "a saved session": ["--session-file=session", "--tp-file=parameters", "--token-file=token", "--wait-for-ticket"],
    "small windows": ["--max-data=16K", "--max-stream-data-bidi-local=8K", "--max-window=0", "--max-stream-window=0"],
}


def check(stage: Stage) -> str:
    port, body = serve(stage), content(4 * MIB)
    (stage.folder / "body").write_bytes(body)

    def fetch(path: str, *options: str) -> bytes:
        with tempfile.TemporaryDirectory(dir=stage.folder) as folder:
            usual = ["--quiet", "--exit-on-all-streams-close", "--sni=localhost", f"--download={folder}"]
            stage.run(program("gtlsclient"), *usual, *options, "127.0.0.1", port, f"https://localhost:{port}{path}")
            return b"".join(file.read_bytes() for file in Path(folder).iterdir())

    for name, options in CONDITIONS.items():
        expect(f"a download with {name}", digest(fetch(f"/bytes/{len(body)}", *options)), digest(body))
        seen = json.loads(fetch("/up", "--http-method=POST", "--data=body", *options) or "{}")
        expect(f"an upload with {name}", seen.get("body"), digest(body))
    large = fetch(f"/bytes/{100 * MIB}", *LOSS)
    expect("a large download with loss", (len(large), digest(large)), (100 * MIB, digest(content(100 * MIB))))
    return f"4 MiB in each direction with {', '.join(CONDITIONS)}; 100 MiB with 5 % loss"
