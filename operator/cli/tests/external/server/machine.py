"""A server with applications, certificates and `postern serve`, inside the namespaces that `run` makes."""

import base64
import http.client
import os
import socket
import ssl
import subprocess
import tempfile
import threading
import unittest
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from rigs import KeyPair, wait_until, write_certificate

POSTERN = Path(os.environ["POSTERN"])
TIMEOUT = 30
SHOP = "shop.example.com"
HOSTS = f"127.0.0.1 localhost {SHOP} wiki.example.com\n::1 localhost\n"


class Machine(unittest.TestCase):
    """Each test has an empty folder, in which the file `hosts` is /etc/hosts."""

    def setUp(self) -> None:
        self.assertEqual(os.getpid(), 1, "these tests open ports on all addresses: start them with `run`")
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.env = {"PATH": f"{self.folder}/bin:{POSTERN.parent}:{os.environ['PATH']}"}
        self.server: subprocess.Popen[bytes] | None = None
        self.sh("ip link set lo up")
        for name, text in {"hosts": HOSTS, "nsswitch.conf": "hosts: files\n", "resolv.conf": "nameserver 127.0.0.1\n"}.items():
            self.write(name, text)
            self.sh(f"mount --bind {name} /etc/{name}")
            self.addCleanup(self.sh, f"umount /etc/{name}")
        self.supervise(f"{self.folder}/notify")

    def tearDown(self) -> None:
        self.stop()

    def supervise(self, name: str) -> None:
        """Listens as systemd does."""
        self.manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(self.manager.close)
        self.manager.bind(name.replace("@", "\0"))
        self.manager.settimeout(TIMEOUT)
        self.env["NOTIFY_SOCKET"] = name

    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def read(self, name: str) -> str:
        return (self.folder / name).read_text()

    def sh(self, command: str, code: int = 0) -> str:
        """Asserts the exit code of a command, and returns both outputs."""
        ended = subprocess.run(
            ["bash", "-ec", command], cwd=self.folder, env=self.env, capture_output=True, text=True, timeout=TIMEOUT, check=False
        )
        self.assertEqual(ended.returncode, code, f"{command}\n{ended.stdout}{ended.stderr}")
        return ended.stdout + ended.stderr

    def serve(self, command: str, meanwhile: Callable[[], None] = lambda: None) -> int:
        """Replaces the running server, and returns the ID of the new one once it is ready."""
        self.stop()
        self.write("log", "")
        self.server = subprocess.Popen(["bash", "-c", f"exec {command} >log 2>&1"], cwd=self.folder, env=self.env)
        meanwhile()
        try:
            self.assertEqual(self.manager.recv(100), b"READY=1")
        except TimeoutError:
            self.fail(self.read("log"))
        return self.server.pid

    def stop(self) -> None:
        server, self.server = self.server, None
        if server:
            server.terminate()
            self.assertEqual(server.wait(TIMEOUT), 0, self.read("log"))
            self.assertEqual(self.manager.recv(100), b"STOPPING=1")

    def application(self, address: str, port: int, body: str) -> None:
        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response_only(200)
                self.send_header("content-length", str(len(body)))
                self.end_headers()
                self.wfile.write(body.encode())

        self.run_application(address, port, Handler)

    def run_application(self, address: str, port: int, handler: type[BaseHTTPRequestHandler]) -> None:
        server = ThreadingHTTPServer((address, port), handler)
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)

    def certificate(self, folder: str, host: str = SHOP) -> bytes:
        """Writes fullchain.pem and privkey.pem, and returns the certificate."""
        (self.folder / folder).mkdir(parents=True, exist_ok=True)
        files = KeyPair(self.folder / folder / "fullchain.pem", self.folder / folder / "privkey.pem")
        write_certificate(files, host, [host], days=90, is_ca=True)
        return ssl.PEM_cert_to_DER_cert(files.certificate.read_text())

    def secret(self, name: str, files: dict[str, str]) -> str:
        """Returns what `kubectl create secret --from-file` would."""
        data = {key: base64.b64encode((self.folder / file).read_bytes()).decode() for key, file in files.items()}
        return f"---\napiVersion: v1\nkind: Secret\nmetadata: {{name: {name}}}\ndata: {data}\n"

    def until(self, holds: Callable[[], bool]) -> None:
        wait_until("a condition", holds, TIMEOUT, log=self.folder / "log")

    def says(self, text: str) -> None:
        self.until(lambda: text in self.read("log"))


def connect() -> ssl.SSLSocket:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context.wrap_socket(socket.create_connection(("127.0.0.1", 443), TIMEOUT), server_hostname=SHOP)


def presented() -> bytes | None:
    """Returns the shop's certificate from a full handshake."""
    with connect() as stream:
        return stream.getpeercert(binary_form=True)


def get(header: str = "accept: */*", path: str = "/") -> str | int:
    """Returns the body of the shop's response, or its status unless that is 200."""
    with connect() as stream, http.client.HTTPResponse(stream) as response:
        stream.sendall(f"GET {path} HTTP/1.1\r\nhost: {SHOP}\r\n{header}\r\n\r\n".encode())
        response.begin()
        return response.read().decode() if response.status == 200 else response.status
