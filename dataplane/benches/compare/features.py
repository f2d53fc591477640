"""Posterns that show what a feature costs, and what a mirror's backend or a collector does to the latency of the request itself."""

import http.client
import json
import os
import socket

# Paths of features.yaml: the first is what the others are compared with.
FEATURES = [
    "none", "RequestHeaderModifier", "ResponseHeaderModifier", "URLRewrite", "CORS", "RequestMirror", "ExternalAuth",
    "retry", "sessionPersistence", "BackendTLSPolicy", "headers",
]


def filters(started):
    """One Postern. All requests have the same headers, and their path decides which feature they meet."""
    proxy = postern(started, f"127.0.0.2:{started.backend}")
    client = http.client.HTTPConnection("127.0.0.1", proxy.plain)
    client.request("GET", "/sessionPersistence")
    cookie = client.getresponse().getheader("Set-Cookie").split(";")[0]
    headers = ["Origin: https://shop.example.com", "X-Version: v5", f"Cookie: {cookie}"]
    return {feature: proxy.at(f"/{feature}", headers) for feature in FEATURES}


def mirror(started):
    """A Postern for each kind of backend: those that keep their requests would use up the limit for all mirrors of a process."""
    # The mirrors' backends run only while the core of the load generator would idle.
    port = started.start_backend("chrt", "--idle", "0")
    with open(os.path.join(started.folder, "gigabyte"), "wb") as file:
        file.truncate(1 << 30)
    started.silent = socket.create_server(("127.0.0.1", 0), backlog=4096)
    backends = {
        "healthy": f"127.0.0.1:{port}",
        "refuses connections": "127.0.0.1:1",
        "never answers": f"127.0.0.1:{started.silent.getsockname()[1]}",
        "answers after 2 s": f"127.0.0.4:{port}",
        "sends a gigabyte": f"127.0.0.5:{port}",
    }
    none = {name: postern(started, "127.0.0.1:1").at("/none") for name in ("no mirror", "no mirror, again")}
    return none | {name: postern(started, address).at("/RequestMirror") for name, address in backends.items()}


def tracing(started):
    """Posterns with their access log that trace no request, one of a hundred, and all."""
    collector = f"127.0.0.6:{started.backend}"
    sampled = {f"{percent} % sampled": traced(started, collector, "GRPC", percent) for percent in (1, 100)}
    return {"no tracing": started.start("postern"), "disabled": traced(started, collector, "GRPC", 1, "Disabled")} | sampled


def collector(started):
    """A Postern for each state of the collector. All requests are sampled."""
    port = started.start_backend("chrt", "--idle", "0")
    started.silent = socket.create_server(("127.0.0.1", 0), backlog=4096)
    collectors = {
        "healthy": f"127.0.0.1:{port}",
        "healthy, again": f"127.0.0.1:{port}",
        "is gone": "127.0.0.1:1",
        "hangs": f"127.0.0.1:{started.silent.getsockname()[1]}",
        "answers after 1 s": f"127.0.0.4:{port}",
    }
    return {name: traced(started, address, "HTTP", 100) for name, address in collectors.items()}


def traced(started, address, protocol, percent, mode="Enabled"):
    manifests = started.written("tracing.yaml", protocol=protocol, percent=percent, mode=mode)
    reference = dict(group="postern.dev", kind="PosternParameters", name="traced")
    return started.start("postern", "-f", manifests, "--backend", f"bench/collector=http://{address}", parametersRef=reference)


def postern(started, other):
    """With the routes of features.yaml, and this address for the Service that mirrors and authorization use."""
    with open(os.path.join(started.folder, "server.pem")) as file:
        manifests = started.written("features.yaml", authority=json.dumps(file.read()))
    return started.start("postern-quiet", "-f", manifests, "--backend", f"bench/other:80=http://{other}")
