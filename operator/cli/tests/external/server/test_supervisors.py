"""`serve` under systemd with the guide's unit, and in a container. Measures restarts and edits, so nothing may run beside it.

Needs root, runc, systemd, gtlsclient and a merged /usr.
"""

import os
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from containers import ROOT, Container, bind, capabilities, tmpfs
from machine import POSTERN, SHOP, get
from streams import LARGE, Streams, receives
from test_service import blocks
from test_stops import REFERENCE

MIB = 1 << 20
LIMIT = 128 * MIB
MORE = """---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: web}
spec: {dataPlane: {http3: {}, cache: 640Mi}}
---
apiVersion: postern.dev/v1alpha1
kind: TrafficPolicy
metadata: {name: cache}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  cache: {}
"""
CLOSED = """---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: closed}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop}]
  addresses: {allow: [127.0.0.9/32]}
"""
JOURNAL = """[Unit]
DefaultDependencies=no
[Service]
Type=notify
ExecStart=/lib/systemd/systemd-journald
StandardOutput=null
"""
# All units there are, so that systemd sets up nothing else.
UNITS = {
    "multi-user.target": "[Unit]\nWants=systemd-journald.service\nAfter=systemd-journald.service\n",
    "systemd-journald.service": JOURNAL,
    **{f"{name}.target": "[Unit]\nDefaultDependencies=no\n" for name in ["sysinit", "basic", "network-online"]},
}


class Supervised(Streams):
    def setUp(self) -> None:
        super().setUp()
        self.write("log", "")
        self.sh(f"postern init --host {SHOP}=http://127.0.0.1:3000")
        self.certificate("tls")
        secret = self.secret(SHOP, {"tls.crt": "tls/fullchain.pem", "tls.key": "tls/privkey.pem"})
        self.manifests = self.read("postern.yaml").replace("  listeners:", REFERENCE + "  listeners:") + MORE + secret
        self.write("postern.yaml", self.manifests)
        self.container = Container(self)

    def report(self, what: str) -> None:
        print(f"\n{self.id().rpartition('_')[2]}: {what}", end="", flush=True)

    def serves(self, expected: str | int = "ok") -> None:
        def holds() -> bool:
            with suppress(OSError):
                return get() == expected
            return False

        self.until(holds)

    def quic_client(self, path: str) -> subprocess.Popen[bytes]:
        count = self.arrived.count(path)
        client = self.enterContext(subprocess.Popen(["gtlsclient", "--quiet", SHOP, "443", f"https://{SHOP}{path}"], stderr=subprocess.DEVNULL))
        self.addCleanup(client.kill)
        self.until(lambda: self.arrived.count(path) > count)
        return client

    def check_restarts(self, restart: Callable[[], object]) -> None:
        """Restarts three times with all kinds of open connections, while a client connects every 10 ms."""
        gaps = []
        for number in range(3):
            self.open_streams()
            self.quic_client("/")
            self.quic_client("/events")
            # This one vanishes.
            self.quic_client("/events").send_signal(signal.SIGSTOP)
            held, done = self.begin(f"GET /held/{number}"), threading.Event()
            with ThreadPoolExecutor() as pool:
                gap = pool.submit(longest_gap, done)
                try:
                    self.release_after(3, f"/held/{number}")
                    restart()
                    self.serves()
                finally:
                    done.set()
            self.assertTrue(receives(held, b" 200 "), "a request of 3 seconds was lost")
            gaps.append(gap.result())
        self.report(f"restarts refuse connections for {', '.join(f'{gap:.2f}' for gap in gaps)} s")
        self.assertLess(max(gaps), 2)
        self.quic_client("/")

    def check_edits(self, file: str) -> None:
        """Adds a policy at the end, edits it, and removes it, which takes longest."""
        times = []
        for policy, expected in [(CLOSED, 403), (CLOSED.replace("0.9", "0.1"), "ok"), (CLOSED, 403), ("", "ok")]:
            began = time.monotonic()
            self.write(file, self.manifests + policy)
            self.serves(expected)
            times.append(time.monotonic() - began)
        self.report(f"edits apply after {', '.join(f'{seconds:.2f}' for seconds in times)} s")
        self.assertLess(max(times), 3)

    def check_cache(self) -> None:
        """Asks for four times as many bytes as the container may use."""
        count = 4 * LIMIT // len(LARGE)
        with ThreadPoolExecutor(4) as pool:
            results = pool.map(lambda number: get(path=f"/large/{number}") == LARGE.decode(), range(count))
            self.assertEqual(sum(results), count)
        self.until(lambda: self.is_hit("/large/last"))
        group = self.container.group("memory")
        is_old = (group / "memory.oom_control").exists()
        peak, events = ("memory.max_usage_in_bytes", "memory.oom_control") if is_old else ("memory.peak", "memory.events")
        self.report(f"{count * len(LARGE) // MIB} MiB pass a cache of 640 MiB, with a peak of {int((group / peak).read_text()) // MIB} of 128 MiB")
        self.assertIn("oom_kill 0\n", (group / events).read_text())

    def is_hit(self, path: str) -> bool:
        count = self.arrived.count(path)
        return get(path=path) == LARGE.decode() and self.arrived.count(path) == count

    def test_container(self) -> None:
        container, spec = self.container, self.container.spec
        container.namespaces()
        spec["process"]["args"] = ["/postern", "serve", "-f", "/etc/postern.yaml", "--production"]
        spec["mounts"] += [bind(POSTERN, "/postern"), bind(self.folder / "postern.yaml", "/etc/postern.yaml")]
        spec["linux"]["resources"]["memory"] = {"limit": LIMIT, "swap": LIMIT}

        def start() -> None:
            container.create()
            container.start()

        def restart() -> None:
            self.assertEqual(container.stop(), 0)
            start()

        self.start_application()
        start()
        self.serves()
        self.check_restarts(restart)
        self.check_edits("postern.yaml")
        self.check_cache()
        self.assertEqual(container.stop(), 0)

    def test_systemd(self) -> None:
        container = self.container
        self.boot()
        self.start_application()
        container.sh("systemctl enable --now postern")
        self.assertEqual(get(), "ok", "the unit is started once it serves")
        self.assertNotEqual(container.sh("ps -o uid= -C postern").strip(), "0")
        self.check_restarts(lambda: container.sh("systemctl restart postern"))
        self.check_edits("rootfs/etc/postern/postern.yaml")
        container.sh("systemctl reload postern")
        self.until(lambda: "SIGHUP: reloading" in container.sh("journalctl --no-pager -u postern"))
        container.sh("systemctl stop postern")
        self.assertEqual(sorted(container.sh("systemctl show postern -p Result -p NRestarts").split()), ["NRestarts=0", "Result=success"])

    def boot(self) -> None:
        """Starts systemd as the first process of a container whose root has no rights on this machine."""
        container, spec = self.container, self.container.spec
        for name, text in (UNITS | {"postern.service": blocks("ini")}).items():
            self.write(f"rootfs/etc/systemd/system/{name}", text)
        self.write("rootfs/etc/postern/postern.yaml", self.manifests)
        self.write("rootfs/etc/passwd", "root:x:0:0::/:/bin/sh\n")
        self.write("rootfs/etc/os-release", "ID=test\n")
        self.sh("cd rootfs; mkdir -p var/lib var/tmp tmp; ln -s usr/bin usr/sbin usr/lib usr/lib64 .")
        self.sh(f"install -D {POSTERN} rootfs/opt/postern; chown -hR {ROOT}:{ROOT} rootfs")
        container.namespaces("network", "user")
        spec["root"]["readonly"] = False
        spec["linux"]["uidMappings"] = spec["linux"]["gidMappings"] = [{"containerID": 0, "hostID": ROOT, "size": 65536}]
        spec["mounts"] = [mount for mount in spec["mounts"] if mount["type"] != "cgroup"] + [
            {"type": "cgroup2", "source": "cgroup2", "destination": "/sys/fs/cgroup"},
            bind("/usr", "/usr"),
            bind(self.folder / "rootfs/opt", "/usr/local/bin"),
            tmpfs("/run"),
        ]
        needed = "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER KILL NET_BIND_SERVICE SETGID SETPCAP SETUID SYS_ADMIN SYS_CHROOT SYS_PTRACE"
        spec["process"] |= {
            "args": ["/lib/systemd/systemd", "--unit=multi-user.target"],
            "env": ["container=runc", "PATH=/usr/bin", "SYSTEMD_UNIT_PATH=/etc/systemd/system", "SYSTEMD_GENERATOR_PATH=/none"],
            "capabilities": capabilities(*needed.split()),
            "noNewPrivileges": False,
        }
        container.create()
        for path in [container.group(), container.group() / "cgroup.procs", container.group() / "cgroup.subtree_control"]:
            os.chown(path, ROOT, ROOT)
        container.join_network()
        container.start()
        self.until(lambda: container.sh("systemctl is-system-running || true") == "running\n")


def longest_gap(done: threading.Event) -> float:
    """Returns the longest time between two responses on new connections."""
    longest, last, is_last = 0.0, time.monotonic(), False
    while not is_last:
        is_last = done.wait(0.01)
        with suppress(OSError), socket.create_connection(("127.0.0.1", 80), 30) as stream:
            stream.sendall(b"GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n")
            if stream.recv(4096).startswith(b"HTTP/1.1 308"):
                longest, last = max(longest, time.monotonic() - last), time.monotonic()
    return max(longest, time.monotonic() - last)
