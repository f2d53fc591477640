"""Containers of runc, whose control groups are below those of this process."""

import ctypes
import json
import os
import subprocess
import uuid
from pathlib import Path
from typing import Any

from machine import TIMEOUT, Machine

CLONE_NEWNET = 0x40000000
# The machine's ID of root in a container with its own users.
ROOT = 1_000_000_000


def bind(source: object, destination: str) -> dict[str, Any]:
    return {"type": "bind", "source": str(source), "destination": destination, "options": ["bind", "ro", "nosuid", "nodev"]}


def tmpfs(destination: str) -> dict[str, Any]:
    return {"type": "tmpfs", "source": "tmpfs", "destination": destination, "options": ["nosuid", "mode=755"]}


def capabilities(*names: str) -> dict[str, list[str]]:
    return {kind: [f"CAP_{name}" for name in names] for kind in ["bounding", "effective", "permitted"]}


class Container:
    """Begins with runc's default: own processes, mounts and devices, and /sys and /proc/sys only for reading."""

    def __init__(self, test: Machine) -> None:
        self.test, self.name = test, f"postern-{uuid.uuid4().hex[:12]}"
        self.runc = f"env -u NOTIFY_SOCKET runc --root {test.folder}/runc"
        test.sh("mkdir rootfs; chmod 755 .; runc spec")
        self.spec = json.loads(test.read("config.json"))
        self.spec["process"] |= {"terminal": False, "rlimits": []}
        self.spec["linux"]["cgroupsPath"] = self.name
        test.addCleanup(test.sh, f"{self.runc} delete --force {self.name}")

    def namespaces(self, *more: str) -> None:
        self.spec["linux"]["namespaces"] = [{"type": kind} for kind in ["pid", "ipc", "uts", "mount", "cgroup", *more]]

    def create(self) -> int:
        """Returns the ID of its first process, which waits for `start`."""
        self.test.write("config.json", json.dumps(self.spec))
        ended = subprocess.run(
            f"{self.runc} create --pid-file pid {self.name} </dev/null >>log 2>&1", shell=True, cwd=self.test.folder, timeout=TIMEOUT, check=False
        )
        self.test.assertEqual(ended.returncode, 0, self.test.read("log"))
        self.pid = int(self.test.read("pid"))
        return self.pid

    def start(self) -> None:
        self.test.sh(f"{self.runc} start {self.name}")

    def stop(self) -> int:
        """Does what `docker stop` does, and returns the exit code. This process inherits that of the container."""
        self.test.sh(f"{self.runc} kill {self.name} TERM")
        code = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        self.test.sh(f"{self.runc} delete {self.name}")
        return code

    def sh(self, command: str) -> str:
        return self.test.sh(f"{self.runc} exec {self.name} {command}")

    def group(self, controller: str = "") -> Path:
        """Returns its control group of version 1 for a controller, or else that of version 2."""
        groups = dict(line.split(":")[1:] for line in Path(f"/proc/{self.pid}/cgroup").read_text().splitlines())
        if controller and controller in groups:
            return Path(f"/sys/fs/cgroup/{controller}{groups[controller]}")
        unified = "/unified" if Path("/sys/fs/cgroup/unified").exists() else ""
        self.test.assertIn(self.name, groups[""])
        return Path(f"/sys/fs/cgroup{unified}{groups['']}")

    def join_network(self) -> None:
        """Moves this thread, and all that it starts, into the container's network until the end of the test."""

        def enter(namespace: int) -> None:
            self.test.assertEqual(ctypes.CDLL(None).setns(namespace, CLONE_NEWNET), 0)
            os.close(namespace)

        self.test.addCleanup(enter, os.open("/proc/self/ns/net", os.O_RDONLY))
        enter(os.open(f"/proc/{self.pid}/ns/net", os.O_RDONLY))
