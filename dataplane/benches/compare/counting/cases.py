"""What is counted: the configuration and the load of each case."""

import base64
import hmac
import json
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

import traffic
from manifests import Manifest, manifest, policy

from counting import clients

SECRET = b"a key for the benchmark, and for nothing else"


class Case(NamedTuple):
    """What is added to the Gateway of postern.yaml, and what its clients do."""

    client: Callable[[clients.Ports, clients.Request], clients.Client] = clients.http1
    request: clients.Request = clients.Request()
    objects: Sequence[Manifest] = ()
    # A round is one request of each client, or one for each stream.
    clients: int = 32
    rounds: int = 60
    unit: str = "request"


def base64url(data: bytes) -> str:
    """The encoding of JOSE."""
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token() -> str:
    """A token of 800 bytes. Its algorithm does not matter, since only the first request verifies it."""
    claims = {"iss": "bench", "sub": "ada", "aud": "bench", "exp": int(time.time()) + 3600, "padding": "x" * 474}
    signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return f"{signed}.{base64url(hmac.digest(SECRET, signed.encode(), 'sha256'))}"


def authenticated(method: Manifest, entries: dict[str, str], headers: dict[str, str]) -> Case:
    """A case with one method of authentication, and its Secret."""
    objects = [policy("AccessPolicy", authentication={"anyOf": [method]}), manifest("v1", "Secret", stringData=entries)]
    return Case(request=clients.Request(headers=headers), objects=objects)


def of_class(case: Case) -> Case:
    """The same case, with policies that target the GatewayClass."""
    target = {"group": "gateway.networking.k8s.io", "kind": "GatewayClass", "name": "postern"}

    def moved(it: Manifest) -> Manifest:
        spec = it.get("spec")
        return it | {"spec": spec | {"targetRefs": [target]}} if isinstance(spec, dict) else it

    return case._replace(objects=[moved(it) for it in case.objects])


def scenarios() -> dict[str, Case]:
    """The cases that `run` has as scenarios, under the same names, except that `plain` is its `h1`."""
    secure = partial(clients.http1, tls=True)
    browser = clients.Request(traffic.HOST, traffic.PATH, traffic.BROWSER)
    return {
        "plain": Case(),
        "h1+tls": Case(secure),
        "h2+tls": Case(clients.http2, clients=8, rounds=30),
        "1 MiB+tls": Case(secure, clients.Request(path=clients.LARGE_PATH), clients=4, rounds=10),
        "browser": Case(clients.http2, browser, traffic.routes(), clients=8, rounds=30),
        "browser-h1": Case(clients.http1, browser, traffic.routes()),
        "trusted": Case(request=clients.Request(headers=traffic.FORWARDED), objects=[traffic.trust()]),
        "connect": Case(clients.connections, rounds=30, unit="connection"),
        "handshake": Case(partial(clients.connections, tls=True), rounds=10, unit="connection"),
        "resumed": Case(partial(clients.connections, tls=True, resume=True), rounds=10, unit="connection"),
    }


def guards() -> dict[str, Case]:
    """The cases that add a guard or its header to `plain`."""
    networks = ["127.0.0.0/8", *(f"10.{n // 100}.{n % 100 * 2}.0/24" for n in range(9_999))]
    limit = {"name": "client", "key": ["client.address"], "requests": 1_000_000, "per": "1s"}
    jwt = {"issuer": "bench", "audiences": ["bench"], "keys": {"secretRef": {"name": "bench"}}}
    key_set = json.dumps({"keys": [{"kty": "oct", "alg": "HS256", "k": base64url(SECRET)}]})
    bearer, key = {"authorization": f"Bearer {token()}"}, SECRET.hex()[:40]
    with_jwt = authenticated({"jwt": jwt}, {"jwks": key_set}, bearer)
    return {
        "addresses": Case(objects=[policy("AccessPolicy", addresses={"allow": networks})]),
        "limit": Case(objects=[policy("RateLimitPolicy", limits=[limit])]),
        "api-key": authenticated({"apiKey": {"secretRefs": [{"name": "bench"}]}}, {"ada": key}, {"x-api-key": key}),
        "jwt": with_jwt,
        "class-jwt": of_class(with_jwt),
        "unchecked-token": Case(request=clients.Request(headers=bearer)),
    }
