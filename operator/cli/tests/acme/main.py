"""Orders, renewals, restarts and failures of `postern serve --acme`. Started by `run`."""

import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import threading
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

from world import SHOP, WIKI, World, until

ORDER = "POST /order-plz"
BACKEND = "--backend=default/shop=http://127.0.0.1:3000"
INVALID_GUARD = """apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: invalid}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: to-https}]
  adresses: {}
"""


class Certificates(World):
    """Each test begins after `postern init`."""

    def test_two_applications_get_https_and_a_restart_orders_nothing(self) -> None:
        pebble = self.pebble()
        began = time.monotonic()
        server = self.serve("--acme-email=admin@example.test")
        first = self.serials()
        print(f"HTTPS after {time.monotonic() - began:.1f} s")
        self.assertLess(time.monotonic() - began, 10)
        self.assertNotRegex(server.said, "warning:|error:|PRIVATE")
        with closing(http.client.HTTPConnection(SHOP, timeout=30)) as connection:
            connection.request("GET", "/cart")
            self.assertEqual(connection.getresponse().headers["location"], f"https://{SHOP}/cart")
        files = [(file.stat().st_mode & 0o777, json.loads(file.read_text())["version"]) for file in self.state.glob("*.state")]
        self.assertEqual(files, [(0o600, 1)] * 5)

        server.kill()
        asked = pebble.said.count("renewalInfo")
        server = self.serve()
        self.assertEqual(self.serials(), first)
        pebble.says("renewalInfo", asked + 2)
        self.assertEqual(pebble.said.count(ORDER), 2)

        server.kill()
        pebble.kill()
        self.serve()
        self.assertEqual(self.serials(), first)

    def test_renewals_under_load_lose_no_request(self) -> None:
        pebble, server = self.pebble(), self.serve()
        first = self.serials()
        server.kill()
        self.backdate(SHOP, 1000)
        self.backdate(WIKI, 1000)
        # The renewals wait for the load.
        pebble.process.send_signal(signal.SIGSTOP)
        self.serve()
        self.assertEqual(self.serials(), first)
        started, done = threading.Barrier(5, timeout=40), threading.Event()

        def repeat(request: Callable[[], object]) -> int:
            request()
            started.wait()
            count = 0
            while not done.is_set():
                request()
                count += 1
            request()
            return count

        def stay(connection: http.client.HTTPSConnection) -> None:
            connection.request("GET", "/")
            response = connection.getresponse()
            self.assertEqual((response.read(), response.will_close), (b"shop", False))

        kept = [self.enterContext(closing(http.client.HTTPSConnection(SHOP, context=self.trust, timeout=30))) for _ in range(2)]
        requests = [partial(self.fetch, SHOP), partial(self.fetch, WIKI), *(partial(stay, connection) for connection in kept)]
        with ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(repeat, request) for request in requests]
            try:
                started.wait()
                pebble.process.send_signal(signal.SIGCONT)
                until(lambda: set(first).isdisjoint(self.serials()))
            finally:
                done.set()
        print(f"{[client.result() for client in clients]} requests during 2 renewals")

    def test_kill_during_each_write_leaves_a_state_that_loads(self) -> None:
        def killed_in(field: str, size: int) -> None:
            self.assertEqual(self.serve(largest_file=size).process.wait(40), -signal.SIGXFSZ)
            self.assertIn(field, (self.state / ".unfinished.tmp").read_text())
            self.forget_failures()

        # Such a start ends after the sessions' file is written.
        def start_with_a_taken_address() -> None:
            self.assertEqual(self.serve("--admin=127.0.0.1:3000").process.wait(40), 1)

        pebble = self.pebble()
        # The .gitignore is written first. The next start completes it.
        self.assertEqual(self.serve(largest_file=50).process.wait(40), -signal.SIGXFSZ)
        start_with_a_taken_address()
        self.assertIn("/*.state", (self.state / ".gitignore").read_text().splitlines())
        for file in self.state.glob("*.state"):
            file.unlink()
        killed_in("secret", 50)
        start_with_a_taken_address()
        killed_in("objects", 50)
        # The input is the largest file and is written first, unless it has such an error and no good version.
        (self.state / "input.state").unlink()
        (self.folder / "invalid.yaml").write_text(INVALID_GUARD)
        for field, size in [("failures", 50), ("credentials", 250), ("chain", 1000)]:
            killed_in(field, size)
        server = self.serve()
        first = self.serials()
        server.kill()
        self.backdate(SHOP, 1000)
        killed_in("chain", 1000)
        pebble.kill()
        self.serve()
        self.assertEqual(self.serials(), first)
        self.assertEqual(list(self.state.glob("*.damaged")), [])

    def test_failed_renewal_keeps_the_certificate_and_its_backoff(self) -> None:
        pebble, server = self.pebble(), self.serve()
        first = self.serials()
        server.kill()
        pebble.kill()
        file = self.backdate(SHOP, 1000)
        stored = file.read_text()
        # This CA knows no account, and validates on a closed port.
        pebble = self.pebble(tlsPort=444)
        for orders in [1, 0]:
            server.kill()
            server = self.serve()
            server.says(f"the CA could not validate {SHOP}")
            self.assertEqual((self.serials(), file.read_text(), server.said.count("ordering")), (first, stored, orders))
        pebble.kill()
        self.pebble()
        self.forget_failures()
        until(lambda: self.fetch(SHOP) != first[0])

    def test_full_disk_does_not_prevent_a_renewal(self) -> None:
        self.state.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k,mode=700", "tmpfs", self.state], check=True)
        self.addCleanup(subprocess.run, ["umount", self.state], check=True)
        self.pebble()
        server = self.serve()
        first = self.serials()
        server.kill()
        file = self.backdate(SHOP, 1000)
        stored = file.read_text()
        # The start would remove them, and so make room.
        for name in ["input.state", ".unfinished.tmp"]:
            (self.state / name).unlink(missing_ok=True)
        self.assertRaises(OSError, (self.state / "ballast").write_bytes, bytes(65536))
        self.serve().says("cannot write `state/certificate-")
        until(lambda: self.fetch(SHOP) != first[0])
        self.assertEqual(file.read_text(), stored)
        (self.state / "ballast").unlink()
        until(lambda: file.read_text() != stored)

    def test_rate_limit_sets_the_next_try(self) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.others / "api.pem", self.others / "api.key")
        with context.wrap_socket(socket.create_server(("127.0.0.1", 14000)), server_side=True) as ca:
            ca.settimeout(40)
            server = self.serve()
            with ca.accept()[0] as connection:
                connection.recv(4096)
                connection.sendall(b"HTTP/1.1 429 Too Many Requests\r\nretry-after: 7200\r\ncontent-length: 0\r\n\r\n")
                server.says("the response is 429")
        setback = json.loads(next(self.state.glob(f"backoff-{SHOP}-*")).read_text())
        self.assertEqual(setback["retryAt"] - setback["failedAt"], 7200)

    def test_slow_response_does_not_end_an_order(self) -> None:
        pebble = self.pebble()
        pebble.process.send_signal(signal.SIGSTOP)
        server = self.serve()
        server.says("ordering")
        time.sleep(35)
        pebble.process.send_signal(signal.SIGCONT)
        self.assertNotIn("failed", server.said)
        self.serials()
        self.assertEqual(server.said.count("ordering"), 2)

    def test_ca_can_ask_for_an_early_renewal(self) -> None:
        pebble, server = self.pebble(), self.serve()
        first = self.serials()
        server.kill()
        self.backdate(WIKI, 1)
        chain = json.loads(self.backdate(SHOP, 1).read_text())["chain"]
        window = {"suggestedWindow": {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}}
        self.manage("POST", "/set-renewal-info/", json.dumps({"Certificate": chain, "ARIResponse": json.dumps(window)}))
        self.serve("--acme-email=new@example.test")
        until(lambda: self.fetch(SHOP) != first[0])
        pebble.says("is a replacement of")
        self.assertEqual(self.fetch(WIKI), first[1])

    def test_new_host_that_fails_does_not_stop_the_renewal_of_others(self) -> None:
        self.pebble()
        self.use("shared.yaml")
        server = self.serve(BACKEND)
        until(lambda: self.fetch(SHOP))
        first = self.fetch(SHOP)
        self.use("shared.yaml", f"[{SHOP}]", f"[{SHOP}, absent.example.test]")
        server.says("could not validate absent.example.test")
        self.assertEqual(self.fetch(SHOP), first)
        server.kill()
        self.backdate(SHOP, 1000)
        self.serve(BACKEND)
        until(lambda: self.fetch(SHOP) != first)

    def test_host_that_stops_validating_does_not_let_others_expire(self) -> None:
        pebble = self.pebble(validity=90)
        self.use("shared.yaml", f"[{SHOP}]", f"[{SHOP}, {WIKI}]")
        server = self.serve(BACKEND)
        until(lambda: self.fetch(SHOP))
        first = self.fetch(SHOP)
        hosts = Path(os.environ["HOSTS_FILE"])
        self.addCleanup(hosts.write_text, hosts.read_text())
        hosts.write_text(hosts.read_text().replace(WIKI, ""))
        # A new CA remembers no validation.
        pebble.kill()
        self.pebble()
        # An expired certificate would fail the handshake.
        while self.fetch(SHOP) == first:
            time.sleep(0.2)
        server.says(f"could not validate {WIKI}")

    def test_refused_hosts_do_not_keep_the_first_certificate_from_others(self) -> None:
        pebble = self.pebble(domainBlocklist=["blocked.example.test"])
        absent = ", ".join(f"absent-{number}.example.test" for number in range(6))
        self.use("shared.yaml", f"[{SHOP}]", f"[{SHOP}, blocked.example.test, {absent}]")
        for orders in [3, 0]:
            asked = pebble.said.count("renewalInfo")
            server = self.serve(BACKEND)
            until(lambda: self.fetch(SHOP))
            pebble.says("renewalInfo", asked + 1)
            server.kill()
            self.assertEqual(server.said.count("ordering"), orders, server.said)

    def test_ingress_gets_its_secret(self) -> None:
        self.pebble()
        self.use("ingress.yaml")
        server = self.serve(BACKEND, "--ingress", "--ingress-annotations")
        until(lambda: self.fetch(SHOP))
        self.assertEqual(server.said.count("ordering"), 1)

    def test_external_account_binding(self) -> None:
        key = "dGhpcyBrZXkgaXMgb25seSBmb3IgdGhlIHRlc3Qgd2l0aCBQZWJibGU"
        self.pebble(externalAccountBindingRequired=True, externalAccountMACKeys={"ours": key})
        server = self.serve()
        server.says("this CA needs --acme-eab")
        server.kill()
        self.forget_failures()
        (self.others / "eab").write_text(f"\ufeff{key}=\r\n\r\n")
        self.serve(f"--acme-eab=ours={self.others}/eab")
        self.serials()

    def use(self, fixture: str, old: str = "", new: str = "") -> None:
        """Replace the manifests with a file of this folder."""
        (self.folder / "postern.yaml").write_text(Path(__file__).with_name(fixture).read_text().replace(old, new))

    def forget_failures(self) -> None:
        """Do what the hint of a failed order says."""
        for file in self.state.glob("backoff-*"):
            file.unlink()


if __name__ == "__main__":
    unittest.main()
