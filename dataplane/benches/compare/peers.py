"""The table of the other proxies: how each is fetched and started, and which version it has."""

import functools
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

# Where this nginx keeps large bodies, below its prefix.
NGINX_TEMPORARY = "var/tmp/nginx"
LOGS = "with a log"
NUMBER, OPENSSL, GO = r"\d+\.\d+\.\d+", r"OpenSSL \d+\.\d+\.\d+", r"\bgo1\.[\d.]+"


class Version(NamedTuple):
    """What a proxy says about itself."""

    title: str
    number: str
    tls_library: str
    # What tells it from the same program with other settings.
    remark: str


class Peer(NamedTuple):
    """A proxy. Its arguments and parts may have the variables of its template, such as $workers."""

    title: str
    program: str
    # The file with its settings. $config is the copy in which the variables are replaced.
    template: str
    arguments: str
    # The argument that prints its version, and patterns for the version and the TLS library in that output.
    about: tuple[str, str, str]
    environment: Mapping[str, str] = {}
    parts: Mapping[str, str] = {}
    remark: str = ""

    def version(self) -> Version:
        """Asks the program, which is downloaded if necessary."""
        argument, *patterns = self.about
        number, library = (said(it, program(self.program), argument) for it in patterns)
        return Version(self.title, number, library, self.remark)


NGINX = Peer(
    "nginx", "nginx", "nginx.conf", "-p $folder -c $config", ("-V", rf"nginx/({NUMBER})", OPENSSL),
    # Otherwise glibc returns the large buffers of a request to the kernel, and the next request faults them in again.
    environment={"MALLOC_TRIM_THRESHOLD_": str(256 << 20), "MALLOC_MMAP_THRESHOLD_": str(4 << 20)},
    parts={"access_log": "access_log off;"},
)
HAPROXY = Peer(
    "HAProxy", "haproxy", "haproxy.cfg", "-db -f $config", ("-vv", rf"HAProxy version ({NUMBER})", OPENSSL),
    parts={"bufsize": "16384"},
)
PEERS = {
    "nginx": NGINX,
    "haproxy": HAPROXY,
    # No size suits all scenarios: larger buffers help large bodies over TLS, and slow down small requests.
    "haproxy-64k": HAPROXY._replace(parts={"bufsize": "65536"}, remark="64 KiB buffers"),
    "envoy": Peer(
        "Envoy", "envoy", "envoy.yaml", "-c $config --concurrency $workers -l error --disable-hot-restart",
        ("--version", NUMBER, r"/([\w-]*(?:SSL|LC)[\w-]*)"),
    ),
    "traefik": Peer("Traefik", "traefik", "traefik.yaml", "--configFile=$config", ("version", rf"Version: +({NUMBER})", GO)),
}
NGINX_LOG = NGINX._replace(parts={"access_log": "include $here/nginx-log.conf;"}, remark=LOGS)
CADDY = Peer("Caddy", "caddy", "Caddyfile", "run --adapter caddyfile --config $config", ("build-info", rf"caddy/v2\s+v({NUMBER})", GO))


def of(plan: str | None) -> dict[str, Peer]:
    """The peers that can take part in a plan of `--only`. Two plans have a folder of their own templates."""
    if plan not in ("layer4", "http3"):
        return PEERS | {"nginx-log": NGINX_LOG}
    able = PEERS | {"nginx": NGINX._replace(program="nginx-debian")} | ({"caddy": CADDY} if plan == "http3" else {})
    return {name: peer._replace(template=f"{plan}/{peer.template}") for name, peer in able.items()}


@functools.cache
def folder(*separate: str) -> Path:
    """The folder of the commands that `fetch` has for these arguments. The first call on a machine downloads them."""
    done = subprocess.run([Path(__file__).with_name("fetch"), *separate], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise SystemExit(done.returncode)
    return Path(done.stdout.strip())


def program(name: str) -> str:
    """The path of a program that `fetch` names."""
    common = folder() / name
    return str(common if common.exists() else folder(name) / name)


def said(pattern: str, *command: str) -> str:
    """The last match of a pattern in what a command prints."""
    output = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
    return str(["unknown", *re.findall(pattern, output)][-1])


def postern_version(name: str, path: str) -> Version:
    """The version of a Postern. Its TLS libraries are in the paths of source files that its messages for panics name."""
    found = re.findall(rb"/(rustls|ring|aws-lc-rs|graviola)-(\d+\.\d+\.\d+)/", Path(path).read_bytes())
    crates = ", ".join(sorted({b" ".join(it).decode() for it in found}, reverse=True)) or "unknown"
    return Version("Postern", said(NUMBER, path, "--version"), crates, "" if name.endswith("-quiet") else LOGS)
