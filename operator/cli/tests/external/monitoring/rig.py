"""A backend, some Ingresses, and `postern serve` in place of ingress-nginx, all on the loopback interface."""

import json
import os
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, build_opener

from rigs import KeyPair, free_ports, running, wait_until, write_certificate

Object = dict[str, Any]
GATEWAY_API = "gateway.networking.k8s.io"


class Backend(BaseHTTPRequestHandler):
    """Responds with the status in `X-Status`, after the seconds in `X-Sleep`."""

    protocol_version = "HTTP/1.1"
    arrived = threading.Event()

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.arrived.set()
        if "X-Hang" in self.headers:
            self.close_connection = True
            with suppress(OSError):
                self.rfile.read()
            return
        time.sleep(float(self.headers.get("X-Sleep", 0)))
        head = f"HTTP/1.1 {self.headers.get('X-Status', 200)} OK\r\nContent-Length: 5\r\nX-Note: a \"b\"\r\n\r\n"
        self.wfile.write(head.encode() + (b"" if self.command == "HEAD" else b"hello"))

    do_HEAD = do_POST = do_GET


def resource(version: str, kind: str, name: str, **fields: object) -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "shop"}, **fields}


def ingress(name: str, host: str, paths: dict[str, str], **annotations: str) -> Object:
    """Return an Ingress with a Service for each path. That named `api` is referred to by the name of its port."""
    backends = {path: {"name": to, "port": {"name": "http"} if to == "api" else {"number": 80}} for path, to in paths.items()}
    entries = [{"path": path, "pathType": "ImplementationSpecific", "backend": {"service": to}} for path, to in backends.items()]
    spec: Object = {"ingressClassName": "nginx", "rules": [{"host": host, "http": {"paths": entries}}]}
    if host == "tls.test":
        spec["tls"] = [{"hosts": [host], "secretName": "tls"}]
    made = resource("networking.k8s.io/v1", "Ingress", name, spec=spec)
    made["metadata"]["annotations"] = {f"nginx.ingress.kubernetes.io/{key.replace('_', '-')}": on for key, on in annotations.items()}
    return made


INGRESSES = [
    ingress("web", "shop.test", {"/": "web", "/api": "api", "/down": "down", "/empty": "empty"}),
    ingress("next", "shop.test", {"/": "next"}, canary="true", canary_by_header="X-Canary"),
    ingress("quiet", "shop.test", {"/quiet": "api"}, enable_access_log="false"),
    ingress("silent", "shop.test", {"/silent": "api"}, configuration_snippet="access_log off;"),
    ingress("secure", "tls.test", {"/": "web", "/api": "api"}),
    ingress("files", "files.test", {r"/a\.b/(.*)": "api"}, rewrite_target="/$1"),
]


def wait_for(what: str, has_happened: Callable[[], object]) -> None:
    wait_until(what, has_happened, 90, ignoring=OSError)


def get(port: int, path: str) -> str:
    with build_opener(ProxyHandler({})).open(f"http://127.0.0.1:{port}{path}", timeout=60) as response:
        return response.read().decode()


def send(ports: list[int], line: str, *headers: str, host: str = "shop.test", body: str = "", tls: bool = False) -> bytes:
    """Send a request to the first port, or with TLS to the second, and return the response. With `X-Hang`, leave before it."""
    lines = [line if "HTTP/" in line else f"{line} HTTP/1.1", f"Host: {host}", "Connection: close", *headers]
    lines += [f"Content-Length: {len(body)}"] * bool(body)
    with ExitStack() as stack:
        stream = stack.enter_context(socket.create_connection(("127.0.0.1", ports[tls]), timeout=60))
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode, context.maximum_version = False, ssl.CERT_NONE, ssl.TLSVersion.TLSv1_2
            context.set_ciphers("ECDHE-ECDSA-AES128-GCM-SHA256")
            stream = stack.enter_context(context.wrap_socket(stream, server_hostname=host))
        Backend.arrived.clear()
        stream.sendall("\r\n".join([*lines, "", body]).encode())
        if "X-Hang: 1" in headers:
            Backend.arrived.wait(60)
            return b""
        return stack.enter_context(stream.makefile("rb")).read()


class Rig(unittest.TestCase):
    maxDiff = None

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        backend = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Backend))
        threading.Thread(target=backend.serve_forever, args=[0.05]).start()
        self.addCleanup(backend.shutdown)
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.endpoints = dict.fromkeys(["web", "api", "next"], backend.server_port) | {"down": closed.getsockname()[1]}
        write_certificate(KeyPair.named(self.folder, "tls"), "tls.test", ["tls.test"], days=5, is_ca=True)

    def start(self, name: str, *command: str | Path) -> subprocess.Popen[bytes]:
        return self.enterContext(running(command, stdout=self.folder / f"{name}.log", stop=signal.SIGTERM))

    def write(self, objects: list[Object], settings: Object, telemetry: Object) -> None:
        """Write the objects with their Gateway and Services, the controller's ConfigMap and the Gateway's parameters."""
        listeners: list[Object] = [{"name": "http", "port": 80, "protocol": "HTTP"}, {"name": "tcp", "port": 9000, "protocol": "TCP"}]
        listeners.append({"name": "https", "port": 443, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}})
        own = {"parametersRef": {"group": "postern.dev", "kind": "PosternParameters", "name": "web"}}
        pair = {name: (self.folder / name).read_text() for name in ("tls.crt", "tls.key")}
        stream = {"parentRefs": [{"name": "web"}], "rules": [{"backendRefs": [{"name": "web", "port": 80}]}]}
        common = [
            resource(f"{GATEWAY_API}/v1", "Gateway", "web", spec={"gatewayClassName": "postern", "listeners": listeners, "infrastructure": own}),
            resource(f"{GATEWAY_API}/v1", "TCPRoute", "stream", spec=stream),
            resource("postern.dev/v1alpha1", "PosternParameters", "web", spec={"telemetry": telemetry}),
            resource("v1", "ConfigMap", "nginx", data={"allow-snippet-annotations": "true", "annotations-risk-level": "Critical"} | settings),
            resource("v1", "Secret", "tls", type="kubernetes.io/tls", stringData=pair),
            *(resource("v1", "Service", name, spec={"ports": [{"name": "http", "port": 80}]}) for name in [*self.endpoints, "empty"]),
        ]
        (self.folder / "input").mkdir(exist_ok=True)
        (self.folder / "new").write_text(json.dumps(common + objects))
        (self.folder / "new").rename(self.folder / "input/shop.json")

    def serve(self, *, drop_in: bool = True) -> subprocess.Popen[bytes]:
        self.admin, *self.ports = free_ports(4)
        flags = [f"--bind={port}=127.0.0.1:{local}" for port, local in zip((80, 443, 9000), self.ports, strict=True)]
        flags += [f"--backend=shop/{name}=http://127.0.0.1:{port}" for name, port in self.endpoints.items()]
        flags += ["--ingress-drop-in", "--ingress-gateway=shop/web", "--ingress-config-map=shop/nginx"] * drop_in
        flags += ["--access-log", f"--admin=127.0.0.1:{self.admin}"]
        process = self.start("postern", os.environ["POSTERN"], "serve", "-f", self.folder / "input/shop.json", *flags)
        wait_for("Postern", lambda: get(self.admin, "/readyz"))
        (self.folder / "postern.log").write_text("")
        return process
