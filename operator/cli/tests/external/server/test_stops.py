"""What a stop waits for, and that the ports stay open meanwhile."""

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from machine import SHOP, connect, get
from streams import Streams, receives
from test_changes import DEV

# Far longer than any test waits.
PARAMETERS = """---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: web}
spec: {dataPlane: {drainSeconds: 600, workers: 2}}
"""
REFERENCE = "  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: web}}\n"
# Longer than connections stay once the ports are closed.
SLOW = 2


class Stops(Streams):
    def setUp(self) -> None:
        super().setUp()
        self.start_application()
        self.sh(f"postern init --host {SHOP}=http://127.0.0.1:3000")
        self.write("postern.yaml", self.read("postern.yaml").replace("  listeners:", REFERENCE + "  listeners:") + PARAMETERS)
        self.start()

    def start(self) -> None:
        self.serve(f"{DEV} -f postern.yaml --all-parameters --access-log --admin 127.0.0.1:9000")

    def signal(self) -> None:
        self.server.terminate()
        self.assertEqual(self.manager.recv(100), b"STOPPING=1")

    def ends(self) -> None:
        server, self.server = self.server, None
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        self.assertEqual(server.wait(15), 0)

    def change_parameters(self, edit: str) -> None:
        self.sh(f"sed -i 's/{edit}/; s/workers: 2/&, requestId: {{}}/' postern.yaml")
        self.says("files changed")
        self.until(lambda: "x-request-id" in self.sh(f"curl -ski https://{SHOP}/"))

    def test_streams_are_not_awaited(self) -> None:
        self.open_streams()
        self.signal()
        self.ends()

    def test_streams_of_a_replaced_data_plane_are_not_awaited_but_its_requests_are(self) -> None:
        self.open_streams()
        held = self.begin("GET /held/1")
        self.change_parameters("^$/")
        self.signal()
        self.release_after(SLOW, "/held/1")
        self.assertTrue(receives(held, b" 200 "))
        self.ends()

    def test_slow_requests_finish_while_new_ones_are_served(self) -> None:
        self.open_streams()
        first = self.begin("GET /held/1")
        self.signal()
        time.sleep(SLOW)
        try:
            self.assertEqual([get(), self.sh("curl -s 127.0.0.1:9000/readyz")], ["ok", "shutting down\n"])
            second = self.begin("POST /events", "content-length: 0\r\n")
        finally:
            self.released.add("/held/1")
            self.release_after(SLOW, "/events")
        self.assertEqual([receives(first, b" 200 "), receives(second, b"data: done")], [True, True])
        self.ends()

    def test_steady_traffic_does_not_hold_up_the_stop(self) -> None:
        def keep_asking() -> None:
            end = time.monotonic() + 20
            with suppress(OSError):
                while time.monotonic() < end:
                    get(path="/quick")

        with ThreadPoolExecutor(8) as pool:
            for _ in range(8):
                pool.submit(keep_asking)
            self.until(lambda: len(self.arrived) > 20)
            self.signal()
            self.ends()

    def test_request_without_an_end_gets_the_drain_time(self) -> None:
        self.change_parameters("drainSeconds: 600/drainSeconds: 2")
        held = self.begin("GET /held/1")
        self.signal()
        self.ends()
        self.assertFalse(receives(held, b" 200 "))

    def test_request_that_begins_shortly_before_the_ports_close_finishes(self) -> None:
        first = self.begin("GET /held/1")
        self.signal()
        second = self.begin("POST /events", "content-length: 0\r\n")
        self.released.add("/held/1")
        self.release_after(2 * SLOW, "/events")
        self.assertEqual([receives(first, b" 200 "), receives(second, b"data: done")], [True, True])
        self.ends()

    def test_request_whose_head_ends_after_the_ports_have_closed_finishes(self) -> None:
        late = self.enterContext(connect())
        late.sendall(b"GET /held/1 HTTP/1.1\r\n")
        # The server has read that line when it has answered a later request.
        self.assertEqual(get(), "ok")
        self.signal()
        time.sleep(0.2)
        late.sendall(f"host: {SHOP}\r\n\r\n".encode())
        self.release_after(SLOW, "/held/1")
        self.assertTrue(receives(late, b" 200 "))
        self.ends()

    def test_streams_and_aborted_requests_are_logged(self) -> None:
        self.change_parameters("drainSeconds: 600/drainSeconds: 4")
        self.open_streams()
        self.begin("GET /held/1")
        self.signal()
        self.ends()
        for path in ("/socket", "/events", "/held/1"):
            self.assertIn(f'"{path}"', self.read("log"))
