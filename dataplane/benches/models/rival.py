"""Runs Envoy with llm-d's picker."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from string import Template
from subprocess import STDOUT

import servers
from gateway import Gateway
from rigs.ports import LOOPBACK, wait_for_ports
from rigs.processes import running

# The filter needs both values calibrated. README.md has the penalties that were tried.
PREFILL_THROUGHPUT = servers.SLOTS * 1e6 / servers.PREFILL_MICROSECONDS
PENALTY_MS = {"llm-d-tokens": 600, "llm-d-requests": 1200}
AFFINITY = "prefix-cache-affinity-filter"
# The plugins, with the weights of scorers.
PROFILES: dict[str, dict[str, int | None]] = {
    "llm-d-default": {"queue-scorer": 2, "kv-cache-utilization-scorer": 2, "prefix-cache-scorer": 3},
    "llm-d-tokens": {AFFINITY: None, "token-load-scorer": 1},
    "llm-d-requests": {AFFINITY: None, "active-request-scorer": 1},
}


def configuration(name: str, endpoints: Path) -> object:
    sticky = {"peakPrefillThroughput": PREFILL_THROUGHPUT, "maxTTFTPenaltyMs": PENALTY_MS.get(name)}
    parameters = {AFFINITY: sticky, "file-discovery": {"path": str(endpoints)}}
    plugins = [*PROFILES[name], "file-discovery", "metrics-data-source", "core-metrics-extractor"]
    profile = [{"pluginRef": it} | ({"weight": weight} if weight else {}) for it, weight in PROFILES[name].items()]
    return {
        "apiVersion": "llm-d.ai/v1",
        "kind": "EndpointPickerConfig",
        "plugins": [{"type": it, "name": it, "parameters": parameters.get(it, {})} for it in plugins],
        "schedulingProfiles": [{"name": "default", "plugins": profile}],
        "dataLayer": {"discovery": {"endpoints": {"pluginRef": "file-discovery"}}},
    }


@contextmanager
def started(name: str, backends: list[int], first_port: int, folder: Path) -> Iterator[Gateway]:
    listener, grpc, health, metrics = range(first_port, first_port + 4)
    endpoints, envoy_file = folder / "endpoints.json", folder / "envoy.yaml"
    listed = [{"name": f"server-{port}", "address": servers.ADDRESS, "port": str(port)} for port in backends]
    endpoints.write_text(json.dumps({"endpoints": listed}))
    envoy_file.write_text(Template(Path(__file__).with_name("envoy.yaml").read_text()).substitute(listener=listener, picker=grpc))
    picker = ["epp", "--pool-name=models", "--pool-namespace=models", "--config-text", json.dumps(configuration(name, endpoints))]
    picker += [f"--grpc-port={grpc}", f"--grpc-health-port={health}", f"--metrics-port={metrics}"]
    picker += ["--secure-serving=false", "--metrics-endpoint-auth=false", "--tracing=false", "--v=0"]
    if AFFINITY in PROFILES[name]:
        # These read only the size of the caches from the metrics, so scraping every 50 ms would waste their CPU time.
        picker += ["--refresh-metrics-interval=1s", "--metrics-staleness-threshold=10s"]
    envoy = ["envoy", "--config-path", envoy_file, "--disable-hot-restart", "--concurrency", 1, "--log-level", "warn"]
    log = folder / "rival.log"
    # At these rates one thread each is enough, and takes less CPU time than several.
    with (
        running(picker, env=os.environ | {"GOMAXPROCS": "1"}, stdout=log, stderr=STDOUT) as picking,
        running(envoy, stdout=log, stderr=STDOUT) as proxying,
    ):
        wait_for_ports("the picker", grpc, process=picking, log=log)
        wait_for_ports("Envoy", listener, process=proxying, log=log)
        yield Gateway([f"{LOOPBACK}:{listener}"], [picking.pid, proxying.pid])
