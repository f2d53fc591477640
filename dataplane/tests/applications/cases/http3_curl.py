"""curl follows `Alt-Svc`, and gets the same results over HTTP/3 as over HTTP/2."""

import json

from quic import MIB, content, digest, program, serve
from stage import Stage, expect

VERSION = ["--output", "/dev/null", "--write-out", "%{http_version} %{http_code} %{num_connects}\n"]


def check(stage: Stage) -> str:
    origin, large = f"https://localhost:{serve(stage)}", content(16 * MIB)

    def curl(path: str, *options: str, stdin: bytes = b"") -> bytes:
        return stage.run(program("curl"), "-4sS", "--cacert", stage.ca, *options, origin + path, stdin=stdin)

    visits = [curl("/", "--alt-svc", "alt-svc.txt", *VERSION) for _ in range(2)]
    expect("the first and the second visit", visits, [b"2 200 1\n", b"3 200 1\n"])
    for version, flag in (("2", "--http2"), ("3", "--http3-only")):
        expect(f"a download with {flag}", digest(curl(f"/bytes/{len(large)}", flag)), digest(large))
        expect(f"the length of HEAD with {flag}", b"content-length: 5000\r\n" in curl("/bytes/5000", flag, "--head"), True)
        # Only the first has a length.
        for upload in (["--data-binary", "@-"], ["--upload-file", "-"], ["--upload-file", "-", "--header", "Expect: 100-continue"]):
            seen = json.loads(curl("/up?a=%20b", flag, "--cookie", "a=1; b=2", *upload, stdin=large))
            expected = {"target": "/up?a=%20b", "via": f"{version}.0 postern", "cookies": ["a=1; b=2"], "body": digest(large)}
            expect(f"what the backend gets with {flag} {upload}", seen, expected)
        lines = sorted(curl("/bytes/[1-300]", flag, "--parallel", *VERSION).decode().splitlines())
        expect(f"parallel requests with {flag}", lines, [f"{version} 200 0"] * 299 + [f"{version} 200 1"])
        # The exit code is that of the last transfer.
        ends = curl("/{broken,whole}", flag, "--output", "/dev/null", "--write-out", "%{exitcode} ").split()
        expect(f"which of a broken and a whole response succeed with {flag}", [end == b"0" for end in ends], [False, True])
    return "Alt-Svc, 16 MiB in each direction, 300 requests on one connection, and a broken response"
