"""Starts and stops the proxies and the backend, and reads their CPU time and memory."""

import base64
import contextlib
import http.client
import json
import os
import re
import signal
import string
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import peers
import pod
from manifests import write_certificate
from rigs import free_ports, wait_for_ports, wait_until

HERE = os.path.dirname(os.path.abspath(__file__))
# What setups.py adds to the templates.
PARTS = ["production", "manager", "hosts", "filters", "routers", "middlewares"]
SIZES = {"1 KiB": 1 << 10, "16 KiB": 1 << 14, "64 KiB": 1 << 16, "1 MiB": 1 << 20}
PROXY_CORE, LOAD_CORE = (str(core) for core in sorted(os.sched_getaffinity(0))[:2])


class Proxy:
    """A running proxy, and the requests that it gets."""

    def __init__(self, plain, tls, process, path="/", headers=()):
        self.plain, self.tls, self.process, self.path, self.headers = plain, tls, process, path, headers

    def at(self, path, headers=()):
        """The same process with other requests."""
        return Proxy(self.plain, self.tls, self.process, path, headers)

    def memory(self, field="VmRSS"):
        """Resident MiB, or another field of the status in /proc, children included."""
        statuses = [Path(f"/proc/{pid}/status").read_text() for pid in family(self.process.pid)]
        return sum(int(re.search(rf"{field}:\s+(\d+)", status).group(1)) for status in statuses) / 1024

    @contextlib.contextmanager
    def paused(self):
        """Stops all its threads until the end of the `with` block."""
        pids = family(self.process.pid)
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            threads = [file for pid in pids for file in Path(f"/proc/{pid}/task").glob("*/status")]
            wait_until("a proxy to stop", lambda: all("(stopped)" in it.read_text() for it in threads), pause=0.01)
            yield
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)

    def close(self):
        """Ends the process before the others, and waits for that."""
        self.process.terminate()
        self.process.wait(60)


class Started:
    """The backend and the proxies, until the end of the `with` block."""

    def __init__(self, folder, args):
        self.folder, self.args, self.backend, self.running, self.processes = folder, args, None, {}, []
        self.peers = peers.of(args.only)

    def __enter__(self):
        try:
            self.start_all()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            try:
                process.wait(10)
            except subprocess.TimeoutExpired:
                process.kill()

    def start_all(self):
        certificate(self.folder)
        os.mkdir(os.path.join(self.folder, "rsa"))
        certificate(os.path.join(self.folder, "rsa"), is_rsa=True)
        files(self.folder)
        os.makedirs(os.path.join(self.folder, peers.NGINX_TEMPORARY))
        self.backend = self.start_backend()
        self.spawn("sockets", LOAD_CORE, [sys.executable, os.path.join(HERE, "websocket.py"), str(self.backend)])
        self.running = (self.args.start or Started.start_each)(self)
        time.sleep(1)

    def start_each(self):
        return {name: self.start(name) for name in self.args.proxies}

    def start_backend(self, *prefix):
        [port] = free_ports(1)
        config = self.written("backend.conf", body="x" * 1023 + "\\n", backend=port)
        self.spawn(f"backend-{port}", LOAD_CORE, [*prefix, peers.program("nginx"), "-p", self.folder, "-c", config])
        wait_for_ports("the backend", port, seconds=10, log=Path(self.log(f"backend-{port}")))
        return port

    def start(self, name, *options, parts=None, backend=None, is_rsa=False, **infrastructure):
        """A proxy. Parts fill the template of a peer. Options are for Postern, and further keywords for its Gateway.

        It has answered a request, unless `backend` is the port of another backend than the common one.
        """
        plain, tls = pod.free_ports()
        keys = os.path.join(self.folder, "rsa") if is_rsa else self.folder
        values = dict(plain=plain, tls=tls, backend=backend or self.backend, keys=keys)
        if name in self.peers:
            command = self.peer_command(self.peers[name], parts or {}, values)
        else:
            command = [*self.postern_command(name, infrastructure, **values), *options]
            if pod.is_dataplane(command[0]):
                command = pod.command(command[0], [self.args.postern, *command[1:]], plain, keys)
        process, log = self.spawn(name, ",".join([PROXY_CORE, LOAD_CORE][: self.args.workers]), command), Path(self.log(name))
        wait_for_ports(name, plain, tls, process=process, log=log)
        if not backend:
            wait_until(f"{name} to forward a request", lambda: forwards(plain), ignoring=ConnectionError, log=log)
        return Proxy(plain, tls, process)

    def peer_command(self, peer, parts, values):
        values = values | dict(folder=self.folder, here=HERE, fetched=peers.folder().parent, workers=self.args.workers)
        filled = lambda text: string.Template(text).safe_substitute(values)
        values |= {part: filled(text) for part, text in {**dict.fromkeys(PARTS, ""), **peer.parts, **parts}.items()}
        values["config"] = self.written(peer.template, **values)
        environment = [f"{name}={value}" for name, value in peer.environment.items()]
        return ["env", *environment, peers.program(peer.program), *map(filled, peer.arguments.split())]

    def postern_command(self, name, infrastructure, plain, tls, backend, keys):
        pair = dict(certificate=encoded(keys, "server.pem"), key=encoded(keys, "server.key"))
        is_layer4 = self.args.only == "layer4"
        manifests = self.written("layer4/postern.yaml" if is_layer4 else "postern.yaml", infrastructure=json.dumps(infrastructure), backend=backend, **pair)
        binary = dict(self.args.binary).get(name, self.args.dataplane or self.args.postern)
        others = [f"--backend=bench/web:{to}:{backend}" for to in ("81=h2c://127.0.0.6", "82=http://127.0.0.7")]
        more = ["--bind", f"80/udp=127.0.0.1:{plain}"] if is_layer4 else others
        return [
            binary, "serve", "-f", manifests, "--backend", f"bench/web:80=http://127.0.0.1:{backend}",
            "--bind", f"80=127.0.0.1:{plain}", "--bind", f"443=127.0.0.1:{tls}",
        ] + more + ([] if name.endswith("-quiet") else ["--access-log"])

    def written(self, template, **values):
        """A new file: a configuration with its ports and its own path filled in. Postern reloads files that change."""
        text = string.Template(Path(HERE, template).read_text())
        with tempfile.NamedTemporaryFile("w", suffix=os.path.basename(template), dir=self.folder, delete=False) as file:
            file.write(text.substitute(dict(folder=self.folder, backend=self.backend, config=file.name) | values))
        return file.name

    def log(self, name):
        return os.path.join(self.folder, f"{name}.log")

    def spawn(self, name, core, command):
        log = open(self.log(name), "w")
        null = open(os.devnull, "w")
        process = subprocess.Popen(["taskset", "-c", core] + command, stdout=null, stderr=log, cwd=self.folder)
        self.processes.append(process)
        return process

    def cpu(self, name):
        """Seconds of CPU time so far, children included. The clock of a process has nanoseconds, /proc has hundredths."""
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in family(self.running[name].process.pid))


def forwards(port):
    """Whether a request reaches the backend, also behind a login. Traefik listens before it has read its routes."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
        client.request("GET", "/", headers={"Cookie": "session=probe"})
        return client.getresponse().read().endswith(b"x\n")


def encoded(folder, file):
    return base64.b64encode(Path(folder, file).read_bytes()).decode()


def family(pid):
    """A process and its children, and theirs."""
    pids = [pid]
    for thread in os.listdir(f"/proc/{pid}/task"):
        with open(f"/proc/{pid}/task/{thread}/children") as file:
            for child in file.read().split():
                pids += family(int(child))
    return pids


def path(size):
    """Where the backend has a file of one of the SIZES."""
    return f"/files/{size.replace(' ', '')}"


def files(folder):
    """Those files, and an empty message of gRPC."""
    os.mkdir(os.path.join(folder, "files"))
    for name, length in [("/message", 5), *((path(size), length) for size, length in SIZES.items())]:
        with open(folder + name, "wb") as file:
            file.write(bytes(length))


def certificate(folder, is_rsa=False):
    """Self-signed, ECDSA P-256 or RSA 2048: server.pem, server.key, and both.pem for HAProxy."""
    write_certificate(folder, "server.pem", "server.key", is_rsa)
    with open(os.path.join(folder, "both.pem"), "w") as both:
        for part in ("server.pem", "server.key"):
            with open(os.path.join(folder, part)) as file:
                both.write(file.read())
