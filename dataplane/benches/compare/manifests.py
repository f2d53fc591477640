"""Builds Postern's manifests for the Gateway `bench`."""

import json
from collections.abc import Iterable
from pathlib import Path

import rigs

Manifest = dict[str, object]
GATEWAY_API, POSTERN_API = "gateway.networking.k8s.io/v1", "postern.dev/v1alpha1"


def manifest(version: str, kind: str, name: str = "bench", **fields: object) -> Manifest:
    """An object in the namespace `bench`."""
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "bench"}, **fields}


def policy(kind: str, **spec: object) -> Manifest:
    """A policy for the whole Gateway."""
    target = {"group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "bench"}
    return manifest(POSTERN_API, kind, spec={"targetRefs": [target], **spec})


def route(name: str, host: str, prefix: str, *filters: Manifest) -> Manifest:
    """A route to the Service `web` that sends its name in `X-Bench`."""
    named = {"type": "RequestHeaderModifier", "requestHeaderModifier": {"set": [{"name": "X-Bench", "value": name}]}}
    rule = {"matches": [{"path": {"value": prefix}}], "filters": [*filters, named], "backendRefs": [{"name": "web", "port": 80}]}
    return manifest(GATEWAY_API, "HTTPRoute", name, spec={"parentRefs": [{"name": "bench"}], "hostnames": [host], "rules": [rule]})


def infrastructure(objects: Iterable[Manifest]) -> Manifest:
    """The Gateway's field of this name, which refers to the PosternParameters if the objects have them."""
    reference = {"group": "postern.dev", "kind": "PosternParameters", "name": "bench"}
    return {"parametersRef": reference} if any(it["kind"] == reference["kind"] for it in objects) else {}


def text(objects: Iterable[Manifest]) -> str:
    """The objects as YAML documents."""
    return "".join(f"---\n{json.dumps(it)}\n" for it in objects)


def write_certificate(folder: Path | str, chain: str, key: str, is_rsa: bool = False) -> None:
    """Writes a self-signed certificate for the Gateway, and its ECDSA P-256 or RSA 2048 key, to files with these names."""
    files = rigs.KeyPair(Path(folder, chain), Path(folder, key))
    rigs.write_certificate(files, "bench.example.com", ["bench.example.com"], is_rsa=is_rsa)
