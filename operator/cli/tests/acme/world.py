"""The programs of one test: Pebble, two applications and `postern serve`, in an empty folder."""

import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path

from rigs import KeyPair, wait_for_ports, wait_until, write_certificate

SHOP, WIKI = "shop.example.test", "wiki.example.test"
APPLICATIONS = {SHOP: 3000, WIKI: 3001}
TIMEOUT = 40
NGINX = """daemon off; master_process off; pid nginx.pid; events {}
http { access_log off; server { listen 127.0.0.1:3000; return 200 shop; } }"""


def until(condition: Callable[[], object]) -> None:
    """Wait until a condition holds, and no connection fails in it."""
    wait_until("a condition", condition, TIMEOUT, pause=0.02, ignoring=OSError)


class Program:
    """A process, with all that it has printed."""

    def __init__(self, command: list[str], folder: Path) -> None:
        self.process = subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.said = ""
        self.reader = threading.Thread(target=self._read)
        self.reader.start()

    def _read(self) -> None:
        with self.process.stdout as lines:
            for line in lines:
                self.said += line

    def says(self, text: str, times: int = 1) -> None:
        """Wait for a text in the output."""
        with suppress(AssertionError):
            until(lambda: self.said.count(text) >= times or not self.reader.is_alive())
        assert self.said.count(text) >= times, f"`{text}` is not in:\n{self.said}"

    def kill(self) -> None:
        """End the process with SIGKILL."""
        self.process.kill()
        self.process.wait()
        self.reader.join()


class World(unittest.TestCase):
    """Starts the applications, and writes their manifests with `postern init`."""

    def setUp(self) -> None:
        self.others = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.state = self.folder / "state"
        (self.others / "nginx.conf").write_text(NGINX)
        (self.others / "index.html").write_text("wiki")
        self.start(["nginx", "-p", ".", "-c", "nginx.conf", "-e", "stderr"], self.others)
        self.start([sys.executable, "-m", "http.server", "--bind", "127.0.0.1", "3001"], self.others)
        write_certificate(KeyPair(self.others / "api.pem", self.others / "api.key"), "api", ["localhost"], days=30)
        self.trust = ssl.create_default_context(cafile=self.others / "api.pem")
        wait_for_ports("the applications", *APPLICATIONS.values(), seconds=TIMEOUT)
        hosts = [f"--host={host}=http://127.0.0.1:{port}" for host, port in APPLICATIONS.items()]
        subprocess.run([os.environ["POSTERN"], "init", *hosts], cwd=self.folder, check=True, capture_output=True)

    def start(self, command: list[str], folder: Path) -> Program:
        """Run a program until the end of the test."""
        program = Program(command, folder)
        self.addCleanup(program.kill)
        return program

    def pebble(self, validity: int = 90 * 86400, **more: object) -> Program:
        """Start a new CA that validates each order, and trust its root."""
        settings = {
            "listenAddress": "127.0.0.1:14000",
            "managementListenAddress": "127.0.0.1:15000",
            "certificate": "api.pem",
            "privateKey": "api.key",
            "httpPort": 80,
            "tlsPort": 443,
            "profiles": {"default": {"description": "for tests", "validityPeriod": validity}},
        }
        (self.others / "pebble.json").write_text(json.dumps({"pebble": settings | more}))
        variables = ["PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"]
        pebble = self.start(["env", *variables, os.environ["PEBBLE"], "-config=pebble.json"], self.others)
        wait_for_ports("Pebble", 14000, 15000, seconds=TIMEOUT)
        self.trust.load_verify_locations(cadata=self.manage("GET", "/roots/0"))
        return pebble

    def manage(self, method: str, path: str, body: str | None = None) -> str:
        """Call Pebble's management API."""
        with closing(http.client.HTTPSConnection("localhost", 15000, context=self.trust, timeout=30)) as connection:
            connection.request(method, path, body, {"user-agent": "tests"})
            response = connection.getresponse()
            text = response.read().decode()
            self.assertEqual(response.status, 200, text)
            return text

    def serve(self, *flags: str, largest_file: int | str = "unlimited") -> Program:
        """Start Postern. The kernel kills it when it has written more than `largest_file` bytes to a file."""
        limits = ["prlimit", "--core=0", f"--fsize={largest_file}"]
        command = [os.environ["POSTERN"], "serve", "-f", ".", "--production", "--state=state", "--acme-accept-terms"]
        ca = ["--acme=https://localhost:14000/dir", f"--acme-ca-file={self.others}/api.pem"]
        server = self.start([*limits, *command, *ca, *flags], self.folder)
        if os.environ.get("VERBOSE"):
            self.addCleanup(lambda: print(server.said))
        return server

    def fetch(self, host: str) -> str:
        """Get the page of an application on a new connection, and return the serial number of the verified certificate."""
        with closing(http.client.HTTPSConnection(host, context=self.trust, timeout=30)) as connection:
            connection.request("GET", "/")
            serial = connection.sock.getpeercert()["serialNumber"]
            self.assertEqual(connection.getresponse().read().decode(), host.split(".")[0])
            return serial

    def serials(self) -> list[str]:
        """Wait for both applications, and return the serial numbers of their certificates."""
        until(lambda: [self.fetch(host) for host in APPLICATIONS])
        return [self.fetch(host) for host in APPLICATIONS]

    def backdate(self, host: str, days: int) -> Path:
        """Pretend that a stored certificate was obtained earlier, and return its file."""
        (file,) = self.state.glob(f"certificate-{host}-*")
        stored = json.loads(file.read_text())
        stored["obtainedAt"] -= days * 86400
        file.write_text(json.dumps(stored))
        return file
