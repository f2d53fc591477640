"""Sends requests to the proxies, and collects what the client and the pods have seen of each."""

import functools
import http.client
import io
import itertools
import socket
import ssl
import subprocess
from dataclasses import dataclass, field

from cluster import NETWORKS
from processes import PROXIES, TIMEOUT

NUMBERS = itertools.count(1)


@dataclass(frozen=True)
class Request:
    host: str
    target: str = "/"
    scheme: str = "https"
    method: str = "GET"
    headers: tuple = ()
    # The length of the body.
    size: int = 0
    source: str = "127.0.2.1"
    # The name of a client certificate.
    certificate: str = ""
    is_http2: bool = False
    # Whether the body is sent without its length. HTTP/1 only.
    is_chunked: bool = False
    # The client's address and the destination port in a header of the PROXY protocol. HTTP/1 only.
    proxied: tuple[str, int] | None = None
    # The name in the handshake, if it is not the host. An empty one is not sent. HTTP/1 only.
    sni: str | None = None

    def __str__(self):
        extras = [f"-H '{name}: {value}'" for name, value in self.headers] + [f"with {self.size} bytes"] * bool(self.size)
        extras += [f"as {self.certificate}"] * bool(self.certificate) + ["over HTTP/2"] * self.is_http2 + ["in chunks"] * self.is_chunked
        extras += [f"for {self.proxied}"] * bool(self.proxied) + [f"with the SNI '{self.sni}'"] * (self.sni is not None)
        return " ".join([self.method, f"{self.scheme}://{self.host}{self.target}", f"from {self.source}", *extras])


@dataclass
class Call:
    """A request that a pod got. `role` is `backend`, `auth`, `errors` or `mirror`."""

    role: str
    pod: str
    facts: dict
    headers: dict
    # The names of the headers as they were spelled.
    names: list[str]


@dataclass
class Exchange:
    """All that came of a request. The status is 0 if there was no response."""

    probe: str
    request: Request
    status: int = 0
    headers: dict = field(default_factory=dict)
    body: str = ""
    certificate: str = ""
    calls: list = field(default_factory=list)
    # nginx only: the name of the server, the Ingress of the location, and whether no path of any Ingress has matched.
    server: str = ""
    ingress: str = ""
    is_unmatched: bool = False
    # nginx only: whether the Service of the location has no pod.
    lacks_pods: bool = False
    # nginx only: the status for which it has chosen an error page, or 0.
    error: int = 0
    # nginx only: whether it has chosen an error page, and responded with a page of its own.
    is_page_denied: bool = False

    @property
    def is_served(self):
        return any(call.role == "backend" for call in self.calls)


def grouped(pairs):
    headers = {}
    for name, value in pairs:
        headers.setdefault(name.lower(), []).append(value.strip())
    return headers


@functools.cache
def context(folder, certificate):
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Which certificate the proxy presents is compared, not verified.
    made.check_hostname, made.verify_mode = False, ssl.CERT_NONE
    if certificate:
        made.load_cert_chain(folder / f"{certificate}.crt", folder / f"{certificate}.key")
    return made


class Client:
    """Talks to one proxy. The exchanges get their calls from `complete`."""

    def __init__(self, running, proxy):
        self.running, self.address, self.exchanges = running, PROXIES[proxy], {}

    def send(self, request):
        exchange = Exchange(str(next(NUMBERS)), request)
        self.exchanges[exchange.probe] = exchange
        headers = [("X-Probe", exchange.probe), *request.headers]
        (self.send_http2 if request.is_http2 else self.send_http1)(request, headers, exchange)
        return exchange

    def send_http1(self, request, headers, exchange):
        framing, body = ("Content-Length", request.size), b"x" * request.size
        if request.is_chunked:
            framing, body = ("Transfer-Encoding", "chunked"), b"%x\r\n%b\r\n0\r\n\r\n" % (len(body), body)
        headers = [("Host", request.host), *headers] + [framing] * bool(body)
        head = f"{request.method} {request.target} HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers)
        address = (self.address, 443 if request.scheme == "https" else 80)
        stream = socket.create_connection(address, TIMEOUT, (request.source, 0))
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            if request.proxied:
                stream.sendall("PROXY TCP4 {} 192.0.2.200 40000 {}\r\n".format(*request.proxied).encode())
            if request.scheme == "https":
                name = request.host.partition(":")[0].lower() if request.sni is None else request.sni or None
                stream = context(self.running.folder, request.certificate).wrap_socket(stream, server_hostname=name)
                exchange.certificate = self.running.certificates.names.get(stream.getpeercert(True), "another")
            stream.sendall(head.encode() + b"\r\n" + body)
            response = http.client.HTTPResponse(stream, method=request.method)
            response.begin()
            exchange.body = response.read().decode(errors="replace")
            exchange.status, exchange.headers = response.status, grouped(response.getheaders())
        except (OSError, http.client.HTTPException) as error:
            exchange.body = repr(error)
        finally:
            stream.close()

    def send_http2(self, request, headers, exchange):
        command = ["curl", "-qsik", "--http2", "--noproxy", "*", "--path-as-is", "--globoff", "--max-time", str(TIMEOUT)]
        command += ["--interface", request.source, "--connect-to", f"::{self.address}:443", "-X", request.method]
        command += [word for name, value in headers for word in ("-H", f"{name}: {value}")]
        command += ["--data-binary", "@-"] * bool(request.size) + [f"https://{request.host}{request.target}"]
        command += ["--cert", f"{request.certificate}.crt", "--key", f"{request.certificate}.key"] * bool(request.certificate)
        done = subprocess.run(command, cwd=self.running.folder, input=b"x" * request.size, capture_output=True, check=False)
        output = io.BytesIO(done.stdout)
        if (line := output.readline()).startswith(b"HTTP/2 "):
            exchange.status, exchange.headers = int(line.split()[1]), grouped(http.client.parse_headers(output).items())
            exchange.body = output.read().decode(errors="replace")

    def complete(self):
        """Reads the logs of the pods and of nginx."""
        roles = {network: role for role, network in NETWORKS.items()}
        for exchange in self.exchanges.values():
            exchange.calls = []
        for line in (self.running.folder / "backends.log").read_text().split("\n")[:-1]:
            probe, pod, *fields = line.split("\t")
            if probe in self.exchanges:
                facts = dict(zip(("method", "target", "size", "version", "scheme", "sni", "client"), fields, strict=False))
                facts["service"] = self.running.cluster.owners[pod]
                headers = grouped(header.split(":", 1) for header in fields[7:])
                names = [header.partition(":")[0] for header in fields[7:]]
                self.exchanges[probe].calls.append(Call(roles.get(pod.rpartition(".")[0], "backend"), pod, facts, headers, names))
        for line in (self.running.folder / "proxy.log").read_text().split("\n")[:-1]:
            probe, page, server, ingress, is_unmatched, lacks_pods, *_ = [*line.split("|"), "", ""]
            if exchange := self.exchanges.get(probe):
                exchange.lacks_pods, exchange.error = bool(lacks_pods), int(page or 0)
                exchange.is_page_denied = bool(page) and not exchange.body.startswith("pod ")
                exchange.server, exchange.ingress, exchange.is_unmatched = server, ingress, bool(is_unmatched)
