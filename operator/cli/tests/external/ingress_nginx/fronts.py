"""Clusters for `--ingress-drop-in` alone: requests as a load balancer passes them on, with headers and framing that proxies treat
differently."""

from collections.abc import Iterator
from dataclasses import replace
from random import Random

import generate
from client import Request
from cluster import Cluster
from features import BASE_SETTINGS

BALANCER = "127.0.9.1"
TRUSTED = {"proxy-real-ip-cidr": "127.0.9.0/24"}
FRONTS = {
    "none": {},
    "headers": {"use-forwarded-headers": "true"} | TRUSTED,
    "chain": {"use-forwarded-headers": "true", "compute-full-forwarded-for": "true", "generate-request-id": "false"},
    "address": {"enable-real-ip": "true", "forwarded-for-header": "CF-Connecting-IP", "enable-underscores-in-headers": "true"}
    | TRUSTED,
    "protocol": {"use-proxy-protocol": "true"},
}
UNUSUAL = {
    "CF-Connecting-IP": "192.0.2.5",
    "Forwarded": "for=192.0.2.6",
    "Keep-Alive": "timeout=5",
    "Proxy": "http://proxy.test",
    "SOAPAction": "order",
    "True-Client-IP": "192.0.2.9",
    "Via": "1.1 cache",
    "X-Forwarded-Host": "outer.test",
    "X-Forwarded-Port": "8443",
    "X-Forwarded-Scheme": "https",
    "X-Internals": "1",
    "X-Original-Forwarded-For": "192.0.2.10",
    "X-Stream": "1",
    "X_Team": "blue",
}


def passed_on(random: Random, front: str, request: Request) -> Request:
    headers = dict(request.headers) | {name: value for name, value in UNUSUAL.items() if random.random() < 0.15}
    request = replace(request, is_chunked=0 < request.size <= 1024 and random.random() < 0.5)
    if front == "protocol":
        request = replace(request, proxied=(request.source, random.choice([80, 443, 443, 8443])), is_http2=False)
    elif front == "address":
        headers["CF-Connecting-IP"] = request.source
    elif front != "none":
        headers["X-Forwarded-For"] = ", ".join(filter(None, [headers.get("X-Forwarded-For"), request.source]))
        headers["X-Forwarded-Proto"] = random.choice(["https", "https", "http"])
    if front != "none":
        request = replace(request, source=BALANCER, sni=None if request.is_http2 else random.choice([None, "", "origin.test"]))
    return replace(request, headers=tuple(headers.items()))


def clusters(seed: int, count: int) -> Iterator[tuple[Cluster, list[list[Request]]]]:
    """Yields a cluster for each front, with `count` sets in all, and the requests of each set."""
    for front, settings in FRONTS.items():
        random, ingresses, sets = Random(f"{seed} {front}"), [], []
        for name in (f"s{number}" for number in range(min(100, max(1, count // len(FRONTS))))):
            while not generate.is_loadable(made := generate.random_set(random, name, name, False), BASE_SETTINGS):
                pass
            ingresses += made
            requests = generate.random_requests(random, name, made, generate.REQUESTS_PER_SET)
            sets.append([passed_on(random, front, request) for request in requests])
        yield Cluster(f"front-{front}", ingresses, BASE_SETTINGS | settings, needs_drop_in=True), sets
