"""Measures one contender on one workload, with simulators of its own."""

import json
import os
import tempfile
import time
from argparse import Namespace
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from subprocess import PIPE
from typing import Any

import postern
import rival
import servers
from gateway import Gateway
from options import POSTERNS
from rigs.processes import running
from rigs.waiting import Failure

Result = dict[str, Any]
# For the p90 of the time to the first token.
LIMIT_SECONDS = 3
# The pod is deleted after the first span, and each later one is compared with that.
SPANS, SPAN_SECONDS = 4, 10
# Of load/pacer.go.
LEAD_IN_SECONDS = 4


def load(targets: list[str], when_warm: Callable[[], None] = lambda: None, **flags: object) -> Result:
    flags |= {"targets": ",".join(targets), "limit": f"{LIMIT_SECONDS}s", "slots": servers.COUNT * servers.SLOTS}
    command = ["load", *(f"-{name}={value}" for name, value in flags.items())]
    with running(command, stdout=PIPE, env=os.environ | {"GOMAXPROCS": "1", "GOGC": "400"}) as process:
        assert process.stdout
        if process.stdout.readline():
            when_warm()
        output = process.stdout.read()
        if process.wait():
            raise Failure(f"the load generator has exited with {process.returncode}")
    result: Result = json.loads(output)
    if result["failed"]:
        raise Failure(f"{result['failed']} of {result['requests']} requests failed, the first with: {result['failure']}")
    return result


def with_costs(gateway: Gateway, **flags: object) -> Result:
    before = gateway.cpu_seconds()
    result = load(gateway.targets, lambda: None, **flags)
    return result | {"cpu": (gateway.cpu_seconds() - before) / result["requests"], "mib": gateway.peak_mib()}


def replacement(gateway: postern.Postern, rate: float, seed: int) -> Result:
    def delete_pod() -> None:
        time.sleep(LEAD_IN_SECONDS + SPAN_SECONDS)
        gateway.delete_pod()

    length = f"{SPANS * SPAN_SECONDS}s"
    # Without new connections, the new pod would get no request.
    result = load([gateway.service], delete_pod, workload="shared", rate=rate, seed=seed, length=length, reconnect=4)
    postern.ready_pods(gateway.namespace, len(gateway.pods))
    spans = [result["tokens"][span * SPAN_SECONDS :][:SPAN_SECONDS] for span in range(SPANS)]
    before, *after = (sum(cached for cached, _ in span) / sum(tokens for _, tokens in span) for span in spans)
    return result | {"before": before, "after": min(after)}


def run(number: int, workload: str, contender: str, options: Namespace) -> Result:
    """`number` gives it ports of its own, below those of clients and of NodePorts."""
    port = 20000 + 20 * number
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="postern-models-")))
        backends = stack.enter_context(servers.simulated(port, folder, large=workload == "cost"))
        gateway: Gateway
        if contender in POSTERNS:
            gateway = stack.enter_context(postern.started(*POSTERNS[contender], backends))
        else:
            gateway = stack.enter_context(rival.started(contender, backends, port + servers.COUNT, folder))
        if workload == "replacement":
            assert isinstance(gateway, postern.Postern)
            result = replacement(gateway, options.rate or 30, options.seed)
        elif workload == "cost":
            result = with_costs(gateway, workload=workload, rate=0.5, seed=options.seed, length="20s")
        else:
            result = with_costs(gateway, workload=workload, rate=options.rate, seed=options.seed, length=f"{options.seconds}s")
    for step in [result, *result["steps"]]:
        del step["tokens"]
    return result
