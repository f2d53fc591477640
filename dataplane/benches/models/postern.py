"""Runs a Gateway of Postern in a namespace of its own, in the cluster of e2e/cluster."""

import json
import secrets
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from string import Template
from typing import Any
from urllib.request import ProxyHandler, build_opener

import servers
from gateway import Gateway
from rigs.waiting import Failure, wait_until

HERE = Path(__file__).resolve().parent
OF_GATEWAY = "--selector=gateway.networking.k8s.io/gateway-name=models"


def kubectl(namespace: str, *arguments: str, text: str = "") -> str:
    command = [str(HERE.parents[2] / "e2e/cluster"), "kubectl", "--namespace", namespace, *arguments]
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(f"kubectl {' '.join(arguments)}: {done.stderr.strip()}")
    return done.stdout


def ready_pods(namespace: str, count: int) -> list[Any]:
    def all_of_them() -> list[Any]:
        pods = json.loads(kubectl(namespace, "get", "pods", OF_GATEWAY, "--output=json"))["items"]
        staying = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]
        ready = [pod for pod in staying if any(it["ready"] for it in pod["status"].get("containerStatuses", []))]
        return ready if len(ready) == count else []

    return wait_until(f"{count} ready pods in {namespace}", all_of_them, 180, pause=3)


def processes_of(pods: list[Any]) -> list[int]:
    containers = [it["containerID"].split("//")[1] for pod in pods for it in pod["status"]["containerStatuses"]]
    found = []
    for groups in Path("/proc").glob("[0-9]*/cgroup"):
        # Other processes end while they are listed.
        with suppress(OSError):
            text = groups.read_text()
            found += [int(groups.parent.name) for it in containers if it in text]
    if len(found) != len(containers):
        raise Failure(f"{len(containers)} containers have {len(found)} processes")
    return found


def wait_for_route(target: str) -> None:
    def responds() -> bool:
        with build_opener(ProxyHandler({})).open(f"http://{target}/v1/models", timeout=5):
            return True

    wait_until(f"the route at {target}", responds, pause=0.5, ignoring=OSError)


def endpoint_slice(port: int) -> str:
    """A slice has one port for all of its addresses, so each simulator needs its own."""
    metadata = {"name": f"servers-{port}", "labels": {"kubernetes.io/service-name": "servers"}}
    content = {"addressType": "IPv4", "ports": [{"name": "http", "port": port}], "endpoints": [{"addresses": [servers.ADDRESS]}]}
    return json.dumps({"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, **content})


@dataclass
class Postern(Gateway):
    namespace: str
    pods: list[str]
    service: str

    def delete_pod(self) -> None:
        kubectl(self.namespace, "delete", "pod", self.pods[0], "--wait=false")


@contextmanager
def started(algorithm: str, replicas: int, backends: list[int]) -> Iterator[Postern]:
    namespace = f"models-{secrets.token_hex(4)}"
    manifests = Template((HERE / "postern.yaml").read_text()).substitute(algorithm=algorithm, replicas=replicas)
    kubectl(namespace, "create", "namespace", namespace)
    try:
        kubectl(namespace, "create", "--filename=-", text="\n---\n".join([manifests, *map(endpoint_slice, backends)]))
        pods = ready_pods(namespace, replicas)
        service = json.loads(kubectl(namespace, "get", "services", OF_GATEWAY, "--output=json"))["items"][0]["spec"]
        targets = [f"{pod['status']['podIP']}:{service['ports'][0]['targetPort']}" for pod in pods]
        address = f"{service['clusterIP']}:80"
        for target in [*targets, address]:
            wait_for_route(target)
        yield Postern(targets, processes_of(pods), namespace, [pod["metadata"]["name"] for pod in pods], address)
    finally:
        kubectl(namespace, "delete", "namespace", namespace, "--wait=false")
