"""Runs `postern-dataplane`, the program of a Gateway's pods, without an operator: it serves a saved configuration."""

import hashlib
import http.client
import json
import os
import socket
import subprocess
import tempfile
from contextlib import closing
from itertools import pairwise
from pathlib import Path
from typing import Any

from rigs import running, wait_until

# The kind of resource for each field of a configuration that the scenarios use.
KINDS = {
    "listeners": "listener", "routes": "route", "backends": "backend", "certificates": "certificate", "balancing": "balancing",
    "trafficPolicies": "traffic-policy", "listenerPolicies": "listener-policies", "identityHeaders": "identity-headers",
    "rateLimitPolicies": "rate-limit-policy", "listenerLimits": "listener-limits", "http3": "http3", "layer4Routes": "layer4-route",
}
# Seconds that `postern serve` may take to start.
PATIENCE = 60


def is_dataplane(program: str) -> bool:
    """Whether a program is `postern-dataplane`, whatever its file is called."""
    # An instrumented program would count this run, too.
    environment = os.environ | {"LLVM_PROFILE_FILE": os.devnull}
    return subprocess.run([program, "--version"], capture_output=True, check=False, env=environment).stdout.startswith(b"postern-dataplane")


def free_ports() -> tuple[int, int]:
    """Free ports for the listeners 80 and 443, which a data plane can move only by the same offset."""
    while True:
        with socket.create_server(("127.0.0.1", 0)) as plain:
            port = plain.getsockname()[1]
            try:
                socket.create_server(("127.0.0.1", port + 443 - 80)).close()
            except (OSError, OverflowError):
                continue
            return port, port + 443 - 80


def translated(serve: list[str]) -> dict[str, Any]:
    """The configuration of the one Gateway that this command of `postern serve` serves. Its secrets are redacted."""
    port, _ = free_ports()

    def config() -> dict[str, Any]:
        if process.poll() is not None:
            raise SystemExit(f"this command does not show its configuration: {' '.join(serve)}")
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as client:
            client.request("GET", "/config")
            return dict(*json.load(client.getresponse()).values())

    with running([*serve, f"--admin=127.0.0.1:{port}"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        return wait_until(f"the configuration of {' '.join(serve)}", config, PATIENCE, ignoring=ConnectionRefusedError)


def digest(text: str) -> str:
    """The digest of a resource or of a saved configuration."""
    return hashlib.sha256(text.encode()).hexdigest()[:32]


def saved(config: dict[str, Any], key: str) -> str:
    """A configuration in the format of `--state`, with this private key for its certificates."""
    for certificate in config["certificates"].values():
        certificate["key"] = key
    if unknown := config.keys() - KINDS.keys():
        raise SystemExit(f"the configuration has {', '.join(sorted(unknown))}: add it to KINDS in {Path(__file__).name}")
    bodies = {f"{KINDS[field]}/{name}": json.dumps(it) for field, named in config.items() for name, it in named.items()}
    record = json.dumps({"version": digest(""), "resources": {name: [digest(it), it] for name, it in bodies.items()}, "refused": {}})
    return f"postern-last-good 3 {digest(record)} {record}\n"


def parameter_flags(serve: list[str]) -> list[str]:
    """The flags of a data plane for the PosternParameters in the last file of `serve`, which `manifests.text` has written."""
    file = [value for flag, value in pairwise(serve) if flag == "-f"][-1]
    objects = [json.loads(document) for document in Path(file).read_text().split("---\n") if document.startswith("{")]
    settings = next(found["spec"]["dataPlane"] for found in objects if found["kind"] == "PosternParameters")
    trusted = settings.pop("trustedProxies", None)
    if not trusted or settings != {"clientAddress": {"from": "TrustedProxies"}}:
        raise SystemExit(f"the parameters in {file} have no flags: add them to parameter_flags in {Path(__file__).name}")
    return [f"--trusted-proxies={','.join(trusted)}", "--client-address=trusted-proxies"]


def command(dataplane: str, serve: list[str], plain: int, folder: str) -> list[str]:
    """The command with which a data plane does what `serve` does, with its listener 80 at the port `plain`."""
    own = Path(tempfile.mkdtemp(dir=folder))
    (own / "state").write_text(saved(translated(serve), Path(folder, "server.key").read_text()))
    return [
        dataplane, f"--state={own}/state", "--bind=127.0.0.1", f"--port-offset={plain - 80}", "--admin=127.0.0.1:0", "--drain=1",
        # Without these files, it never connects.
        f"--channel=https://127.0.0.1:{plain}", f"--ca={own}/none", f"--token={own}/none",
        *(parameter_flags(serve) if "--all-parameters" in serve else []),
        *([] if "--access-log" in serve else ["--no-access-log"]),
    ]
