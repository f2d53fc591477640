"""Checks the blocks of the firewall's guide, as they are written, in front of the quickstart's routes. Then compares
Ingresses behind their firewall with an nginx that has their rules itself. Start it with `run`."""

import http.server
import json
import os
import random
import re
import signal
import subprocess
import sys
import textwrap
import threading
import zlib
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

import ingresses
from rigs import running, wait_for_ports

DOCS = Path(__file__).resolve().parents[3] / "docs"
FIREWALL, BACKEND, GATEWAY, ADMIN, REFERENCE = 8080, 8081, 8082, 8083, 8084
WORD = "firewall-test"
MIB = 1 << 20
# How much a 1 GiB upload may add to the peak memory of Postern, or to that of the firewall, in bytes.
ALLOWED_GROWTH = 32 * MIB
FORM, JSON, XML = "application/x-www-form-urlencoded", "application/json", "application/xml"
MULTIPART = "multipart/form-data; boundary=edge"
PROTOCOLS = ("--http1.1", "--http2-prior-knowledge")

# The length and the checksum of each body that the backend has got.
received: list[tuple[int, int]] = []
failures: list[str] = []


class Backend(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def pieces(self) -> Iterator[bytes]:
        if "transfer-encoding" in self.headers:
            while size := int(self.rfile.readline(), 16):
                yield self.rfile.read(size)
                self.rfile.readline()
            self.rfile.readline()
        for left in range(int(self.headers.get("content-length", 0)), 0, -MIB):
            yield self.rfile.read(min(left, MIB))

    def do_GET(self) -> None:
        received.append(summary(self.pieces()))
        self.send_response_only(200)
        self.send_header("content-length", "0")
        self.end_headers()

    do_POST = do_PUT = do_HEAD = do_GET


def summary(pieces: Iterable[bytes]) -> tuple[int, int]:
    length = checksum = 0
    for piece in pieces:
        length, checksum = length + len(piece), zlib.crc32(piece, checksum)
    return length, checksum


def block(language: str) -> str:
    """Returns the guide's only block in a language."""
    [text] = re.findall(rf"^```{language}\n(.*?)^```", (DOCS / "guides/firewall.md").read_text(), re.MULTILINE | re.DOTALL)
    return text


def expect(what: str, actual: object, expected: object) -> None:
    print(f"ok      {what}" if actual == expected else f"FAILED  {what}: {actual} instead of {expected}", flush=True)
    if actual != expected:
        failures.append(what)


@contextmanager
def server(log: Path, port: int, *command: str) -> Iterator[int]:
    """Runs a server with its children. Yields its process ID once it listens."""
    with running(command, stdout=log, stderr=log, with_children=True) as process:
        wait_for_ports(command[0], port, seconds=300, process=process, log=log)
        yield process.pid


@contextmanager
def serving(policy: str) -> Iterator[int]:
    Path("policy.yaml").write_text(policy)
    files = ["-f", str(DOCS / "quickstart.yaml"), "-f", "policy.yaml"]
    ports = {"firewall": FIREWALL, "menu-v1": BACKEND, "menu-v2": BACKEND, "orders": BACKEND}
    backends = [f"--backend=cafe/{name}=http://127.0.0.1:{port}" for name, port in ports.items()]
    binds = [f"--bind=80=127.0.0.1:{GATEWAY}", f"--admin=127.0.0.1:{ADMIN}"]
    with server(Path("postern.log"), GATEWAY, sys.argv[1], "serve", *files, *backends, *binds) as pid:
        yield pid


def curl(*options: str, body: Iterable[bytes] = ()) -> str:
    command = ["curl", "--disable", "--silent", "--noproxy", "*", "--max-time", "900", *options]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        assert client.stdin and client.stdout
        with suppress(BrokenPipeError), client.stdin:
            client.stdin.writelines(body)
        return client.stdout.read().decode()


def check(what: str, status: int, *options: str, query: str = "", body: list[bytes] | None = None) -> None:
    """Sends a request. The backend has to get all of it if the status is 200, and none of it otherwise."""
    received.clear()
    url = f"http://127.0.0.1:{GATEWAY}/menu{query}"
    got = curl("-o", os.devnull, "-w", "%{http_code}", "-H", "Host: cafe.localhost", *options, url, body=body or [])
    expect(what, (int(got), received), (status, [summary(body or [])] if status == 200 else []))


def post(what: str, status: int, kind: str, body: bytes, *options: str) -> None:
    check(what, status, "-H", f"Content-Type: {kind}", "--data-binary", "@-", *options, body=[body])


def multipart(note: str, file: list[bytes]) -> list[bytes]:
    part = "--edge\r\nContent-Disposition: form-data; name="
    head = f'{part}"note"\r\n\r\n{note}\r\n{part}"file"; filename="photo.jpg"\r\nContent-Type: image/jpeg\r\n\r\n'
    return [head.encode(), *file, b"\r\n--edge--\r\n"]


def bodies(note: str, size: int) -> dict[str, bytes]:
    """Returns a body of each type, which begins with a note and has about `size` more bytes."""
    rest = "tea " * (size // 4)
    return {
        FORM: f"note={note}&rest={rest.replace(' ', '+')}".encode(),
        JSON: json.dumps({"note": note, "rest": rest}).encode(),
        XML: f"<order><note>{note}</note><rest>{rest}</rest></order>".encode(),
        MULTIPART: b"".join(multipart(note, [rest.encode()])),
    }


def check_heads() -> None:
    for protocol in PROTOCOLS:
        check(f"an ordinary request, {protocol}", 200, protocol, query="?q=tea")
        check(f"the word in a query, {protocol}", 403, protocol, query=f"?q={WORD}")
        for name in ("X-Note", "X_Note", "X.Note", "Cookie", "User-Agent"):
            check(f"the word in {name}, {protocol}", 403, protocol, "-H", f"{name}: a={WORD}")
    check("HEAD", 200, "--head")
    for header in ("If-None-Match: *", 'If-Match: "1"', "Range: bytes=5-9", "Cookie: a=" + "b" * 12000):
        check(f"an ordinary request with {header:.20}", 200, "-H", header)
    check("a method that the Core Rule Set refuses", 403, "-X", "PUT", "--interface", "127.0.0.7")
    log = Path("nginx.log").read_text()
    expect("its log names the rule set and the client", bool(re.search(r"OWASP_CRS.*client: 127\.0\.0\.7", log)), True)


def check_bodies() -> None:
    for size in (100, 300_000):
        for note, status in (("milk", 200), (WORD, 403)):
            for kind, body in bodies(note, size).items():
                post(f"{note} in {len(body)} bytes of {kind}", status, kind, body)
    # The prefix ends in the first part, in the boundary, or in the headers of the second part.
    for padding in range(65_370, 65_500, 26):
        for note, status in (("milk", 200), (WORD, 403)):
            body = b"".join(multipart(f"{note} {'tea ' * padding}"[:padding], [b"tea " * 100]))
            post(f"{note} in a first part of {padding} bytes", status, MULTIPART, body)
    post("the word in chunks", 403, FORM, bodies(WORD, 100)[FORM], "-H", "Transfer-Encoding: chunked")
    post("the word in a body over HTTP/2", 403, FORM, bodies(WORD, 100)[FORM], PROTOCOLS[1])
    post("the word behind the prefix passes", 200, FORM, bodies("milk", 300_000)[FORM] + WORD.encode())
    post("a client cannot call its body partial", 400, JSON, b'{"note": ', "-H", "X-Envoy-Auth-Partial-Body: true")


def peak_memory(group: int) -> int:
    """Returns the sum of the largest resident sizes that the processes of a group have had, in bytes."""
    peaks = []
    for status in Path("/proc").glob("[0-9]*/status"):
        with suppress(ProcessLookupError):
            if os.getpgid(int(status.parent.name)) == group:
                peaks += re.findall(r"VmHWM:\s*(\d+)", status.read_text())
    assert peaks
    return sum(map(int, peaks)) * 1024


def check_uploads(servers: dict[str, int]) -> None:
    before = {name: peak_memory(pid) for name, pid in servers.items()}
    body = multipart("milk", [random.Random(1).randbytes(MIB)] * 1024)
    upload = ["-X", "POST", "-T", "-", "-H", f"Content-Type: {MULTIPART}"]
    length = ["-H", "Transfer-Encoding:", "-H", f"Content-Length: {sum(map(len, body))}"]
    check("1 GiB with a length over HTTP/1.1", 200, *upload, *length, body=body)
    check("1 GiB without a length over HTTP/2", 200, *upload, PROTOCOLS[1], body=body)
    for name, pid in servers.items():
        peak = peak_memory(pid)
        what = f"the peak memory of {name} goes from {before[name] / MIB:.1f} to {peak / MIB:.1f} MiB"
        expect(what, peak - before[name] <= ALLOWED_GROWTH, True)


def check_outage(state: str, policy: str) -> None:
    with serving(policy):
        check(f"a firewall that is {state} closes the site", 503)
    with serving(policy.replace("onFailure: Deny", "onFailure: Allow")):
        post(f"a firewall that is {state} is skipped with Allow", 200, FORM, bodies(WORD, 300_000)[FORM])
        metrics = curl(f"http://127.0.0.1:{ADMIN}/metrics")
        expect("that is counted", re.findall(r'reason="auth_skipped".* (\d+)', metrics), ["1"])


DOOR = ("-H", "X-Front-Door: 1")
# The target and the options of each request that both proxies get.
REQUESTS: dict[str, tuple[str, ...]] = {
    "GET": ("/?q=tea", *DOOR),
    "PUT": ("/", *DOOR, "-X", "PUT", "-d", "note=milk"),
    "no header": ("/",),
    "raw target": ("/private/a%20b?c", *DOOR),
    "path": ("/closed?a", *DOOR),
    "word in a query": (f"/?note={WORD}", *DOOR),
    "word in a header": ("/", *DOOR, "-H", f"X_Note: {WORD}"),
    "word in a body": ("/", *DOOR, "-d", f"rest={'tea+' * 20_000}&note={WORD}"),
    "harmless body": ("/", *DOOR, "-d", "note=milk"),
    "word in chunks": ("/", *DOOR, "-H", "Transfer-Encoding: chunked", "-d", f"note={WORD}"),
    "harmless chunks": ("/", *DOOR, "-H", "Transfer-Encoding: chunked", "-d", "note=milk"),
    "broken JSON": ("/", *DOOR, "-H", f"Content-Type: {JSON}", "-d", '{"note": '),
    "address": ("/", *DOOR, "--interface", "127.0.0.7"),
    "claimed address": ("/", *DOOR, "--interface", "127.0.0.7", "-H", "X-Real-IP: 127.0.0.1", "-H", "X-Forwarded-For: 127.0.0.1"),
}
# What each Ingress refuses. This keeps the comparison from passing with rules that do nothing.
OF_CORE = {"PUT": 403, "broken JSON": 400}
OF_ADDED = {"no header": 401, "raw target": 404, "path": 410, "word in a header": 409, "address": 451, "claimed address": 451}
REFUSALS = {
    "plain": OF_CORE,
    "excluded": {"broken JSON": 400},
    "added": {**OF_CORE, **OF_ADDED, "word in a query": 406, "word in a body": 406, "word in chunks": 406},
}


def verdict(port: int, name: str, target: str, *options: str) -> int:
    url = f"http://127.0.0.1:{port}{target}"
    return int(curl("-o", os.devnull, "-w", "%{http_code}", "--path-as-is", "-H", f"Host: {name}.test", *options, url))


def check_ingresses(keys: ingresses.Settings, annotations: dict[str, ingresses.Settings]) -> None:
    options = ["-f", "ingresses.yaml", "--ingress-drop-in", "--ingress-config-map=edge/settings"]
    options.append("--ingress-firewall=edge/firewall:8080")
    backends = [f"--backend={name}/web=http://127.0.0.1:{BACKEND}" for name in annotations]
    binds = [f"--backend=edge/firewall=http://127.0.0.1:{FIREWALL}", f"--bind=80=127.0.0.1:{GATEWAY}", "--bind=443=127.0.0.1:0"]

    def postern() -> AbstractContextManager[int]:
        return server(Path("postern.log"), GATEWAY, sys.argv[1], "serve", *options, *backends, *binds)

    def firewall() -> AbstractContextManager[int]:
        command = [sys.argv[1], "from-ingress", *options, "--firewall-config"]
        Path("nginx/nginx.conf").write_bytes(subprocess.run(command, capture_output=True, check=False).stdout)
        for socket in Path("/run").glob("*.sock"):
            socket.unlink()
        return server(Path("nginx.log"), FIREWALL, "nginx")

    Path("ingresses.yaml").write_text(ingresses.manifests(keys, annotations))
    Path("nginx/reference.conf").write_text(ingresses.reference(keys, annotations, REFERENCE, BACKEND))
    with firewall():
        with postern(), server(Path("reference.log"), REFERENCE, "nginx", "-c", "/etc/nginx/reference.conf"):
            for name in annotations:
                ours = {what: verdict(GATEWAY, name, *request) for what, request in REQUESTS.items()}
                theirs = {what: verdict(REFERENCE, name, *request) for what, request in REQUESTS.items()}
                expect(f"{name}: the verdicts are those of nginx", ours, theirs)
                expect(f"{name}: its refusals", {what: got for what, got in ours.items() if got != 200}, REFUSALS.get(name, {}))
            [lenient] = re.findall(r'"excluded/web"\n *location = /(\w+)', Path("nginx/nginx.conf").read_text())
            for target in (f"/{lenient}/", f"/../{lenient}/", f"/..%2F{lenient}/", f"//{lenient}/"):
                got = verdict(GATEWAY, "plain", target, "-X", "PUT", "-H", f"X-Postern-Rules: {lenient}")
                expect(f"a client cannot choose other rules with {target}", got in (400, 403), True)
            for target in ("/", f"/{'0' * 32}/"):
                got = verdict(FIREWALL, "plain", target, "-H", f"X-Postern-Rules: {lenient}")
                expect(f"the firewall refuses {target}", got, 403)
        snippet = annotations["excluded"]["modsecurity-snippet"] + "\n# edited"
        edited = {**annotations, "excluded": {**annotations["excluded"], "modsecurity-snippet": snippet}}
        Path("ingresses.yaml").write_text(ingresses.manifests(keys, edited))
        with postern():
            all_got = [verdict(GATEWAY, name, "/") for name in ("excluded", "plain")]
            expect("an unknown digest closes only its Ingress", all_got, [403, 200])
    with postern():
        all_got = [verdict(GATEWAY, name, "/") for name in ("plain", "detecting", "off")]
        expect("an outage closes only the Ingresses that block", all_got, [503, 200, 200])
    with firewall(), postern():
        expect("the edited Ingress is served once the firewall has its rules", verdict(GATEWAY, "excluded", "/"), 200)


def main() -> None:
    # `run` has mounted this folder at /etc/nginx.
    Path("nginx/nginx.conf").write_text(block("nginx"))
    Path("nginx/firewall.conf").write_text(block("apache"))
    policy = block("yaml")
    backend = http.server.ThreadingHTTPServer(("127.0.0.1", BACKEND), Backend)
    threading.Thread(target=backend.serve_forever, daemon=True).start()
    # Only the checks of outages may depend on the timeout.
    patient = re.sub(r"timeout: \w+", "timeout: 10m", policy)
    with server(Path("nginx.log"), FIREWALL, "nginx") as nginx:
        with serving(patient) as postern:
            check_heads()
            check_bodies()
            check_uploads({"Postern": postern, "the firewall": nginx})
        with serving(patient.replace("onFailure: Deny", "onFailure: Allow").replace("SendPrefix", "Refuse")):
            check("the word with Allow", 403, query=f"?q={WORD}")
            post("a large body with Refuse", 413, FORM, bodies("milk", 300_000)[FORM])
        os.killpg(nginx, signal.SIGSTOP)
        check_outage("frozen", policy)
    check_outage("gone", policy)
    [files] = re.findall(r"^ *cd /etc/nginx\n.*?(?=^ *```)", (DOCS / "guides/firewall.md").read_text(), re.MULTILINE | re.DOTALL)
    subprocess.run(["sh", "-ec", textwrap.dedent(files)], check=True)
    for source, (keys, annotations) in ingresses.INSTALLATIONS.items():
        print(f"Ingresses with the rules of their {source}", flush=True)
        check_ingresses(keys, annotations)
    if failures:
        logs = "".join(Path(name).read_text(errors="replace")[-8000:] for name in ("nginx.log", "postern.log"))
        sys.exit(f"{logs}\nfirewall: {len(failures)} checks have failed")


if __name__ == "__main__":
    main()
