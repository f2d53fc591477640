"""The pods, certificates and manifests of scenarios."""

import base64
import contextlib
import ipaddress
import json
import shutil
import socket
import ssl
import struct
import subprocess
import threading
from pathlib import Path
from typing import Any

import template
from cluster import EDGE, PREFIX, manifest
from processes import TIMEOUT, Certificates, Network
from rigs import running, wait_for_ports

from .model import (
    OUTSIDE_NAMES,
    Certificate,
    Change,
    Controller,
    Data,
    Gone,
    Ingress,
    Scenario,
    Service,
)

Manifest = dict[str, Any]
PORTS = {"http": 80, "https": 443, "grpc": 50051, "fastcgi": 9000}


def logged(command: list[str], stem: Path) -> contextlib.AbstractContextManager[subprocess.Popen[bytes]]:
    """Runs a process with its output in STEM.out and STEM.err."""
    out, err = stem.with_suffix(".out"), stem.with_suffix(".err")
    return running(command, stdout=out, stderr=err, stdin=subprocess.DEVNULL, cwd=stem.parent)


def serve_fastcgi(server: socket.socket) -> None:
    records = [(6, b"Content-Type: text/plain\r\n\r\nfrom FastCGI"), (6, b""), (3, bytes(8))]
    while True:
        with server.accept()[0] as stream:
            stream.recv(65536)
            stream.sendall(b"".join(struct.pack("!BBHHxx", 1, kind, 1, len(data)) + data for kind, data in records))


class World(contextlib.ExitStack):
    """What all scenarios share: one nginx that is every pod, a DNS server and a CA."""

    def __init__(self, folder: Path, scenarios: list[Scenario]) -> None:
        super().__init__()
        self.folder, self.network = folder, Network(folder)
        self.network.names = dict(OUTSIDE_NAMES)
        self.owners = {address: name for name, address in OUTSIDE_NAMES.items()}
        self.blocks: dict[tuple[str, int], int] = {}
        # One certificate for all saves a process for each.
        secured = [scenario for scenario in scenarios if "'own'" in repr([changes for changes, _ in scenario.phases])]
        self.certificates = Certificates(folder, [scenario.filled(host) for scenario in secured for host in ("@host", "*.@host")])
        self.certificates.make("generated", ["ingress.local"], is_rsa=True)
        self.labels = self.certificates.names

    def start(self) -> None:
        lines = template.preamble("pods") + [
            "server { listen 80; listen 443 ssl http2; listen 50051 http2; access_log off; underscores_in_headers on;",
            "ssl_certificate pod.crt; ssl_certificate_key pod.key; ssl_client_certificate ca.crt; ssl_verify_client optional;",
            "client_max_body_size 8m; client_body_buffer_size 8m; large_client_header_buffers 4 64k;",
            "location / { content_by_lua_file pods.lua; } } }",
        ]
        (self.folder / "pods.conf").write_text("\n".join(lines))
        shutil.copy(Path(__file__).with_name("pods.lua"), self.folder)
        self.enter_context(logged(["nginx", "-p", str(self.folder), "-c", "pods.conf", "-e", "stderr"], self.folder / "pods"))
        threading.Thread(target=serve_fastcgi, args=(socket.create_server(("", PORTS["fastcgi"])),), daemon=True).start()
        wait_for_ports("nginx", 80, seconds=TIMEOUT, log=self.folder / "pods.err")

    def service(self, key: str, service: Service) -> list[Manifest]:
        ports = [{"name": name, "port": port} for name, port in PORTS.items() if service.has_ports]
        if service.external_name:
            spec = {"type": "ExternalName", "externalName": service.external_name, "ports": ports}
            return [manifest("v1", "Service", key, spec=spec)]
        namespace, name = key.split("/")
        block = self.blocks.setdefault((key, service.generation), len(self.blocks) + 1)
        own, *pods = (str(ipaddress.ip_address("198.18.0.0") + 16 * block + number) for number in range(service.pods + 1))
        self.owners |= dict.fromkeys(pods, name) | {own: f"cluster IP of {name}"}
        self.network.names[f"{name}.{namespace}.svc.cluster.local"] = own
        hints = {"hints": {"forZones": [{"name": "east"}]}} if service.has_hints else {}
        endpoints = [{"addresses": [pod], "conditions": {"ready": True}} | hints for pod in pods]
        listed = manifest("discovery.k8s.io/v1", "EndpointSlice", key, addressType="IPv4", ports=ports, endpoints=endpoints)
        listed["metadata"]["labels"] = {"kubernetes.io/service-name": name}
        return [manifest("v1", "Service", key, spec={"ports": ports, "clusterIP": own, "clusterIPs": [own]}), listed]

    def issue(self, label: str, hosts: list[str]) -> str:
        """Makes a certificate, and returns the name of its files. The label `rsa` chooses that kind of key."""
        name = f"issued-{len(self.labels)}"
        self.certificates.make(name, hosts, issuer="ca", is_rsa=label == "rsa")
        self.labels[ssl.PEM_cert_to_DER_cert(self.certificates.read(f"{name}.crt"))] = label
        return name

    def pair(self, key: str, name: str) -> Manifest:
        files = {"tls.crt": f"{name}.crt", "tls.key": f"{name}.key", "ca.crt": "ca.crt"}
        return secret(key, {entry: self.certificates.read(file) for entry, file in files.items()})


def secret(key: str, data: dict[str, str]) -> Manifest:
    """Its type is Opaque, as in upstream's tests."""
    return manifest(
        "v1", "Secret", key, type="Opaque", data={name: base64.b64encode(text.encode()).decode() for name, text in data.items()}
    )


class Objects:
    """The objects that one scenario has at present."""

    def __init__(self, world: World, scenario: Scenario) -> None:
        self.world, self.scenario = world, scenario
        self.present: dict[tuple[str, str], list[Manifest]] = {}
        self.ages: dict[str, int] = {}

    def text(self) -> str:
        return self.scenario.filled(documents([one for several in self.present.values() for one in several]))

    def apply(self, change: Change) -> None:
        key = self.scenario.filled(change.name if "/" in change.name else f"@ns/{change.name}")
        namespace = key.partition("/")[0]
        self.present.setdefault(("Namespace", namespace), [manifest("v1", "Namespace", namespace)])
        match change:
            case Ingress():
                self.present["Ingress", key] = [self.ingress(key, change)]
            case Service():
                self.present["Service", key] = self.world.service(key, change)
            case Certificate(name, hosts, label):
                files = self.world.issue(label or name, [*map(self.scenario.filled, hosts)]) if hosts else name
                self.present["Secret", key] = [self.world.pair(key, files)]
            case Data("Namespace", _, labels):
                self.present["Namespace", namespace][0]["metadata"]["labels"] = labels
            case Data(kind, _, data):
                self.present[kind, key] = [secret(key, data) if kind == "Secret" else manifest("v1", kind, key, data=data)]
            case Gone(kind, _):
                self.present[kind, key] = []

    def ingress(self, key: str, ingress: Ingress) -> Manifest:
        namespace = key.partition("/")[0]
        rules: dict[str, Manifest] = {}
        for text in ingress.rules:
            words = text.split()
            place, backend, kind = words + ["", "app", "Prefix"][len(words) :]
            (host, slash, path), (name, _, port) = place.partition("/"), backend.partition(":")
            rule = rules.setdefault(host, {} if host == "-" else {"host": host or "@host"})
            if slash:
                service = {"name": name, "port": {"name": port} if port.isalpha() else {"number": int(port or 80)}}
                paths = rule.setdefault("http", {"paths": []})["paths"]
                paths.append({"path": slash + path, "pathType": kind, "backend": {"service": service}})
            if name != "missing" and ("Service", f"{namespace}/{name}") not in self.present:
                self.apply(Service(f"{namespace}/{name}"))
        spec = {"ingressClassName": "nginx", "rules": list(rules.values())} | ingress.spec
        if any(entry.get("secretName") == "own" for entry in spec.get("tls", [])):
            self.present.setdefault(("Secret", f"{namespace}/own"), [self.world.pair(f"{namespace}/own", "own")])
        made = manifest("networking.k8s.io/v1", "Ingress", key, spec={name: value for name, value in spec.items() if value})
        made["metadata"]["annotations"] = {PREFIX * ("/" not in name) + name: text for name, text in ingress.annotations.items()}
        made["metadata"]["creationTimestamp"] = f"2024-01-{self.ages.setdefault(key, len(self.ages) + 1):02}T00:00:00Z"
        return made


def installation(controller: Controller) -> list[Manifest]:
    """Returns the objects of ingress-nginx itself, and the class of another controller."""
    words = ["/nginx-ingress-controller", f"--configmap={EDGE}/controller", f"--publish-service={EDGE}/controller"]
    labels = {"app.kubernetes.io/name": "ingress-nginx"}
    ports = [{"name": name, "containerPort": PORTS[name]} for name in ("http", "https")]
    container = {
        "name": "controller",
        "image": "ingress-nginx/controller",
        "args": [*words, *controller.arguments],
        "ports": ports,
    }
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    ports = [{"name": name, "port": PORTS[name], "targetPort": name} for name in ("http", "https")]
    return [
        manifest("v1", "ConfigMap", f"{EDGE}/controller", data={"worker-processes": "1"} | controller.settings),
        manifest("apps/v1", "Deployment", f"{EDGE}/controller", spec={"selector": {"matchLabels": labels}, "template": pod}),
        manifest("v1", "Service", f"{EDGE}/controller", spec={"type": "LoadBalancer", "selector": labels, "ports": ports}),
        manifest("networking.k8s.io/v1", "IngressClass", "nginx", spec={"controller": "k8s.io/ingress-nginx"}),
        manifest("networking.k8s.io/v1", "IngressClass", "other", spec={"controller": "example.test/other"}),
    ]


def documents(manifests: list[Manifest]) -> str:
    return "".join(f"---\n{json.dumps(one)}\n" for one in manifests)
