"""Finds the programs that `fetch` has downloaded, and tells the versions of all programs."""

import functools
import re
import shutil
import subprocess
from pathlib import Path

# Where this nginx keeps large bodies, below its prefix.
NGINX_TEMPORARY = "var/tmp/nginx"


@functools.cache
def folder() -> Path:
    """The folder of the commands. The first call on a machine downloads them."""
    done = subprocess.run([Path(__file__).with_name("fetch")], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise SystemExit(done.returncode)
    return Path(done.stdout.strip())


def program(name: str) -> str:
    """The path of nginx, nginx-debian, haproxy, caddy, gtlsclient, openssl or python3."""
    return str(folder() / name)


def stream_module() -> Path:
    """The module with which nginx-debian forwards connections."""
    return folder().parent / "debian/usr/lib/nginx/modules/ngx_stream_module.so"


def said(pattern: str, *command: str) -> str:
    """The last match of a pattern in what a command prints."""
    output = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
    return str(["unknown", *re.findall(pattern, output)][-1])


def crates(postern: str) -> str:
    """Postern's TLS libraries, from the paths of source files that its messages for panics name."""
    found = re.findall(rb"/(rustls|ring|aws-lc-rs|graviola)-(\d+\.\d+\.\d+)/", Path(postern).read_bytes())
    return ", ".join(sorted({b" ".join(it).decode() for it in found}, reverse=True)) or "unknown"


def versions(posterns: dict[str, str], envoy: str | None, plan: str | None) -> str:
    """A Markdown table of the proxies that are there."""
    number, openssl = r"\d+\.\d+\.\d+", r"OpenSSL \d+\.\d+\.\d+"
    rows = [(name, said(number, path, "--version"), crates(path)) for name, path in posterns.items() if shutil.which(path)]
    nginx, haproxy = (program("nginx-debian" if plan in ("layer4", "http3") else "nginx"), "-V"), (program("haproxy"), "-vv")
    rows.append(("nginx", said(rf"nginx/({number})", *nginx), said(openssl, *nginx)))
    rows.append(("haproxy", said(r"HAProxy version (\S+)", *haproxy), said(openssl, *haproxy)))
    if plan == "http3":
        rows.append(("caddy", said(number, program("caddy"), "version"), said(r"\bgo1\.[\d.]+", program("caddy"), "build-info")))
    elif envoy and shutil.which(envoy):
        rows.append(("envoy", said(number, envoy, "--version"), said(r"/([\w-]*(?:SSL|LC)[\w-]*)", envoy, "--version")))
    return "\n".join(f"| {' | '.join(row)} |" for row in [("proxy", "version", "TLS library"), ("---",) * 3, *rows])
