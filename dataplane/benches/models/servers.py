"""Runs eight of llm-d's simulated model servers."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from subprocess import STDOUT

from rigs.ports import wait_for_ports
from rigs.processes import running

# The address of the node of e2e/cluster, which its pods reach too.
ADDRESS = "172.30.0.2"
COUNT = 8
# How many requests a server works on at once. Others wait.
SLOTS = 3
PREFILL_MICROSECONDS = 1500

# An event of a stream costs the machine as much as a real one, so answers have few tokens, and slow ones.
USUAL = {
    "max-num-seqs": SLOTS,
    "max-model-len": 8192,
    "kv-cache-size": 480,
    "prefill-time-per-token": f"{PREFILL_MICROSECONDS}us",
    "inter-token-latency": "90ms",
}
# For the cost of large requests, where nothing should wait.
LARGE = {
    "max-num-seqs": 16,
    "max-model-len": 102400,
    "kv-cache-size": 16384,
    "prefill-time-per-token": "5us",
    "inter-token-latency": "10ms",
}


@contextmanager
def simulated(first_port: int, folder: Path, *, large: bool) -> Iterator[list[int]]:
    """Yields their ports. They are the ranks of one process, and each has its own cache, queue and metrics."""
    flags = (LARGE if large else USUAL) | {
        "model": "simulated",
        "port": first_port,
        "data-parallel-size": COUNT,
        "seed": 1,
        "latency-calculator": "per-token",
        "prefill-overhead": "20ms",
        # The picker's smallest block. With smaller ones, it would overestimate the size of the caches.
        "block-size": 64,
        "zmq-endpoint": "",
    }
    # Without the dummy, the simulator asks a model hub for a tokenizer.
    command = ["llm-d-inference-sim", "--force-dummy-tokenizer", "--enable-kvcache", *(f"--{k}={v}" for k, v in flags.items())]
    # Fewer threads and collections leave more of the machine to other trials.
    environment = os.environ | {"POD_IP": ADDRESS, "GOMAXPROCS": "1", "GOGC": "400"}
    ports, log = list(range(first_port, first_port + COUNT)), folder / "simulator.log"
    with running(command, env=environment, stdout=log, stderr=STDOUT) as process:
        wait_for_ports("the simulator", *ports, process=process, log=log)
        yield ports
