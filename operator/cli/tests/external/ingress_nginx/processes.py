"""Runs the backends, nginx and Postern for one cluster, with the certificates and the DNS server that they need."""

import contextlib
import json
import os
import shutil
import socket
import ssl
import subprocess
import threading
from pathlib import Path

import template
from cluster import EDGE, EXTERNAL_HOSTS, PASSWORDS
from controller import Controller
from rigs import KeyPair, running, wait_for_ports, write_certificate

HERE = Path(__file__).parent
# Where each proxy listens.
PROXIES = {"nginx": template.ADDRESS, "converted": "127.0.1.2", "live": "127.0.1.3", "drop-in": "127.0.1.4"}
# Long enough for a loaded machine, short enough to notice.
TIMEOUT = 60


class Network:
    """Prepares the namespaces that `run` has made. `names` is what the DNS server knows."""

    def __init__(self, folder):
        if os.getpid() != 1:
            raise SystemExit("start this test with its script `run`, which gives it a network of its own")
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        # Postern does not send requests for external hosts to loopback addresses, so the pods have others.
        subprocess.run(["ip", "address", "add", "198.18.0.0/15", "dev", "lo"], check=True)
        (folder / "resolv.conf").write_text("nameserver 127.0.0.1\n")
        subprocess.run(["mount", "--bind", folder / "resolv.conf", "/etc/resolv.conf"], check=True)
        self.names = {}
        server = socket.socket(type=socket.SOCK_DGRAM)
        server.bind(("127.0.0.1", 53))
        threading.Thread(target=self.serve, args=(server,), daemon=True).start()

    def serve(self, server):
        while True:
            query, client = server.recvfrom(4096)
            server.sendto(self.resolve(query), client)

    def resolve(self, query):
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1 : at + 1 + query[at]].decode().lower())
            at += 1 + query[at]
        address = self.names.get(".".join(labels))
        is_answered = bool(address) and query[at + 1 : at + 3] == b"\0\1"
        head = query[:2] + bytes([0x81, 0x80 if address else 0x83, 0, 1, 0, is_answered, 0, 0, 0, 0])
        record = b"\xc0\x0c\0\1\0\1\0\0\1\0\0\4" + socket.inet_aton(address) if is_answered else b""
        return head + query[12 : at + 5] + record


class Certificates:
    """Files in a folder: `own` for the hosts of the Ingresses, `default`, `pod`, and `client` from `ca`, and the client `stranger`."""

    def __init__(self, folder, hosts):
        self.folder = folder
        self.make("ca", [])
        self.make("stranger", ["stranger.test"])
        for name, names in {
            "own": hosts or ["none.test"],
            "default": ["default.test"],
            "pod": ["pod.test"],
            "client": ["client.test"],
        }.items():
            self.make(name, names, issuer="ca")
        self.names = {ssl.PEM_cert_to_DER_cert(self.read(f"{name}.crt")): name for name in ("own", "default", "pod")}

    def make(self, name, hosts, issuer=None, is_rsa=False):
        files, ca = KeyPair.named(self.folder, name), issuer and KeyPair.named(self.folder, issuer)
        write_certificate(files, name, hosts, issuer=ca, is_ca=not hosts, is_rsa=is_rsa)

    def read(self, file):
        return (self.folder / file).read_text()

    def secrets(self):
        pairs = {
            name: {"tls.crt": self.read(f"{name}.crt"), "tls.key": self.read(f"{name}.key")}
            for name in ("own", "default", "client")
        }
        authority = {"ca.crt": self.read("ca.crt")}
        return pairs | {"ca": authority, "client": pairs["client"] | authority}


class Running(contextlib.ExitStack):
    """The processes of a cluster, which end with the `with` block. Their files are in `folder`."""

    def __init__(self, cluster, folder, postern, proxies):
        super().__init__()
        self.cluster, self.folder, self.postern, self.proxies = cluster, folder, postern, proxies
        self.controller = Controller(cluster)
        self.certificates = Certificates(folder, self.controller.certified_hosts())
        # The verdicts are those for each proxy.
        self.verdicts, self.waiting = {}, []
        # The subjects of the verdicts that the drop-in switch has for all Ingresses.
        self.general: set[str] = set()

    def start(self):
        self.write("surroundings.json", self.cluster.surroundings(self.certificates))
        self.write("ingresses.json", [ingress.manifest() for ingress in self.cluster.ingresses])
        self.start_backends()
        self.start_nginx()
        if "live" in self.proxies:
            flags = [word.replace("--", "--ingress-") for word in self.flags()]
            self.serve("live", "ingresses.json", "--ingress", "--ingress-annotations", *flags)
        if "drop-in" in self.proxies:
            self.replace_controller()
        if {"converted", "live"} & set(self.proxies):
            self.convert()
        if "live" in self.proxies and self.cluster.name == "fixed":
            # The other clusters have no annotation whose verdict depends on the mode, which saves a process for each.
            self.verdicts["live"] = self.from_ingress("live.json", ["--live", *self.flags()])["verdicts"]
        if "converted" in self.proxies:
            self.serve("converted", "converted.json")
        for wait in self.waiting:
            wait()

    def write(self, file, objects):
        (self.folder / file).write_text("".join(f"---\n{json.dumps(it)}\n" for it in objects))

    def spawn(self, name, command, address, ports):
        log = self.folder / f"{name}.out"
        log.write_text("")
        process = self.enter_context(running(command, stdout=log, stderr=log, stdin=subprocess.DEVNULL, cwd=self.folder))
        self.waiting.append(lambda: wait_for_ports(name, *ports, address=address, seconds=TIMEOUT, process=process, log=log))

    def nginx(self, name, text, address, ports):
        (self.folder / f"{name}.conf").write_text(text)
        shutil.copy(HERE / f"{name}.lua", self.folder)
        self.spawn(name, ["nginx", "-p", self.folder, "-c", f"{name}.conf", "-e", "stderr"], address, ports)

    def start_backends(self):
        lines = template.preamble("backends") + ["server {", "listen 8080;", "listen 8081 http2;", "listen 8443 ssl http2;"]
        lines += [f"listen {address}:80; listen {address}:443 ssl;" for address in EXTERNAL_HOSTS.values()]
        lines += [
            "ssl_certificate pod.crt; ssl_certificate_key pod.key; ssl_client_certificate ca.crt; ssl_verify_client optional;"
        ]
        lines += ["access_log off; client_max_body_size 8m; client_body_buffer_size 8m; underscores_in_headers on;"]
        lines += ["location / { content_by_lua_file backends.lua; }", "}", "}"]
        lines += ["stream { server { listen 5353 udp; return 'pod $server_addr'; } }"]
        (self.folder / "backends.log").touch()
        self.nginx("backends", "\n".join(lines), "127.0.0.1", [8443])

    def start_nginx(self):
        (self.folder / "users.auth-file").write_text(PASSWORDS["users"]["auth"])
        (self.folder / "user-map.auth-map").write_text("".join(f"{user}:{it}\n" for user, it in PASSWORDS["user-map"].items()))
        (self.folder / "settings.lua").write_text("return " + template.lua(template.lua_configuration(self.controller)))
        self.nginx("proxy", template.configuration(self.controller), PROXIES["nginx"], [80, 443])

    def flags(self):
        """Returns what stands for the flags of the controller."""
        flags = ["--config-map", f"{EDGE}/controller", "--default-certificate", f"{EDGE}/default"]
        return flags + ["--default-backend", f"{EDGE}/errors:80"] * self.cluster.has_default_backend

    def replace_controller(self) -> None:
        settings = ["nginx", f"gateway={EDGE}/nginx", "ssl-passthrough=true"]
        settings += [f"{protocol}-services={EDGE}/{protocol}" for protocol in self.cluster.streams]
        flags = ["--ingress-drop-in", "--ingress-class", ",".join(settings), *(word.replace("--", "--ingress-") for word in self.flags())]
        self.serve("drop-in", "ingresses.json", *flags)
        report = self.from_ingress("drop-in.json", flags)
        self.verdicts["drop-in"], self.general = report["verdicts"], {verdict["subject"] for verdict in report["general"]}

    def convert(self):
        flags = self.flags() + ["--gateway", f"{EDGE}/shared", "--create-gateway"] * self.cluster.is_shared
        flags += [word for protocol in self.cluster.streams for word in (f"--{protocol}-services", f"{EDGE}/{protocol}")]
        conversion = self.from_ingress("conversion.json", flags)
        self.verdicts |= dict.fromkeys(("converted", "live"), conversion["verdicts"])
        self.write("converted.json", conversion["objects"])

    def from_ingress(self, file: str, flags: list[str]) -> dict:
        command = [self.postern, "from-ingress", "-f", "ingresses.json", "-f", "surroundings.json", "-o", "json", *flags]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=10 * TIMEOUT, check=False)
        if done.returncode not in (0, 1) or not done.stdout:
            raise SystemExit(f"{self.cluster.name}: from-ingress exits with {done.returncode}:\n{done.stderr}")
        (self.folder / file).write_text(done.stdout)
        return json.loads(done.stdout)

    def serve(self, name, file, *flags):
        streams = [
            port + "/udp" * (protocol == "udp") for protocol, services in self.cluster.streams.items() for port in services
        ]
        ports = ["80", "443"] + streams * (name != "live")
        binds = [word for port in ports for word in ("--bind", f"{port}={PROXIES[name]}:{port.removesuffix('/udp')}")]
        command = [self.postern, "serve", "-f", file, "-f", "surroundings.json", "--all-parameters", *binds, *flags]
        self.spawn(name, command, PROXIES[name], [80, 443])
