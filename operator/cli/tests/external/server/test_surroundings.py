"""What a supervisor puts around `serve`: a memory limit, and a reader of its log."""

import fcntl
import os
import re
import socket
import subprocess
import time
from pathlib import Path

from machine import SHOP, Machine, get
from test_changes import DEV

MIB = 1 << 20
CA = "--state state --acme https://127.0.0.1:14000/dir --acme-accept-terms"


class Surroundings(Machine):
    def setUp(self) -> None:
        super().setUp()
        self.application("127.0.0.2", 3000, "old")
        self.application("127.0.0.3", 3000, "new")
        self.sh(f"postern init --host {SHOP}=http://127.0.0.2:3000")

    def stalled_log(self) -> int:
        """Makes the full pipe `pipe`, and returns its end for reading."""
        os.mkfifo(self.folder / "pipe")
        pipe = os.open(self.folder / "pipe", os.O_RDWR | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        os.write(pipe, b"\n" * fcntl.fcntl(pipe, fcntl.F_GETPIPE_SZ))
        return pipe

    def test_stalled_reader_stops_no_reload_and_no_exit(self) -> None:
        self.stalled_log()
        self.serve(f"sh -c 'exec {DEV} -f postern.yaml --access-log >pipe 2>&1'")
        # A worker logs the refusal of this handshake.
        self.sh("curl -s http://127.0.0.1:443/ || true")
        self.assertEqual(get(), "old")
        self.sh("postern init --add --host wiki.example.com=http://127.0.0.3:3000")
        self.until(lambda: self.sh("curl -sk https://wiki.example.com/ || true") == "new")
        self.sh("sed -i s/127.0.0.2/127.0.0.3/ postern.yaml")
        self.until(lambda: get() == "new")

    def test_stalled_reader_stops_no_order_and_gets_its_lines_later(self) -> None:
        pipe, said = self.stalled_log(), bytearray()
        with socket.create_server(("127.0.0.1", 14000)) as ca:
            ca.settimeout(30)
            self.serve(f"sh -c 'exec postern serve -f postern.yaml --production {CA} 2>pipe'")
            ca.accept()[0].close()
        os.set_blocking(pipe, True)
        while b"the order for" not in said:
            said += os.read(pipe, MIB)
        self.assertIn(b"ordering a certificate", said)

    def test_memory_limit_counts_and_other_processes_only_lower_it(self) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "none", "/sys/fs/cgroup"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/sys/fs/cgroup"], check=True)

        def use(total: int, by_processes: int) -> None:
            Path("/sys/fs/cgroup/memory.stat").write_text(f"anon {by_processes * MIB}\n")
            Path("/sys/fs/cgroup/memory.current").write_text(f"{total * MIB}\n")

        def metric(name: str) -> int:
            return int(re.search(rf"^postern_{name}\S* (\d+)", self.sh("curl -s 127.0.0.1:9000/metrics"), re.MULTILINE)[1])

        Path("/sys/fs/cgroup/memory.max").write_text(f"{1024 * MIB}\n")
        use(1000, 1000)
        self.serve(f"{DEV} -f postern.yaml --admin 127.0.0.1:9000")
        self.enterContext(socket.create_connection(("127.0.0.1", 8080)))
        self.until(lambda: metric("cache_limit_bytes") == 32 * MIB)
        time.sleep(0.5)
        self.assertEqual([get(), metric("overload_step")], ["old", 0])
        use(940, 0)
        self.until(lambda: get() == 503)
