"""Describes a running contender, and reads what its processes have used."""

import time
from dataclasses import dataclass
from pathlib import Path


@dataclass
class Gateway:
    # ADDRESS:PORT of each replica.
    targets: list[str]
    processes: list[int]

    def cpu_seconds(self) -> float:
        # This is the clock of clock_getcpuclockid, which Python lacks. /proc counts only in steps of 10 ms.
        return sum(time.clock_gettime(~process << 3 | 2) for process in self.processes)

    def peak_mib(self) -> float:
        statuses = (Path(f"/proc/{process}/status").read_text() for process in self.processes)
        return sum(int(status.split("VmHWM:")[1].split()[0]) for status in statuses) / 1024
