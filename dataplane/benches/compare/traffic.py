"""The requests and the routes that resemble production, which the comparison and the counts share."""

import hashlib
from collections.abc import Mapping

from manifests import POSTERN_API, Manifest, manifest, route

# 1,000 routes: each host has each prefix.
HOSTS = [f"host-{n}.example.com" for n in range(200)]
PREFIXES = [f"/app-{n}" for n in range(5)]
HOST, PREFIX = HOSTS[137], PREFIXES[3]
PATH = f"{PREFIX}/orders/2026/48151623?view=summary&page=2"

COOKIES = {"session": 128, "csrf": 32, "consent": 180, "cart": 36, "_ga": 28, "_ga_site": 52, "experiments": 220, "locale": 5}
COOKIE = "; ".join(f"{name}={hashlib.shake_128(name.encode()).hexdigest(size)[:size]}" for name, size in COOKIES.items())
# What Chrome sends when its user follows a link.
BROWSER = {
    "sec-ch-ua": '"Chromium";v="140", "Not=A?Brand";v="24", "Google Chrome";v="140"',
    "sec-ch-ua-mobile": "?0",
    "sec-ch-ua-platform": '"Windows"',
    "upgrade-insecure-requests": "1",
    "user-agent": "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
    "accept": "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,image/apng,*/*;q=0.8",
    "sec-fetch-site": "same-origin",
    "sec-fetch-mode": "navigate",
    "sec-fetch-user": "?1",
    "sec-fetch-dest": "document",
    "referer": f"https://{HOST}{PREFIX}/orders",
    "accept-encoding": "gzip, deflate, br, zstd",
    "accept-language": "en-US,en;q=0.9,de;q=0.8",
    "cookie": COOKIE,
    "priority": "u=0, i",
}

TRUSTED = ["127.0.0.0/8", "10.0.0.0/8"]
CLIENT = "203.0.113.7"
# The client has claimed the first address itself, and has passed two trusted proxies.
FORWARDED = {"x-forwarded-for": f"192.0.2.66, {CLIENT}, 10.0.0.2", "x-forwarded-proto": "https", "x-forwarded-port": "443"}


def http2_fields(headers: Mapping[str, str]) -> list[tuple[str, str]]:
    """Headers as browsers send them over HTTP/2, with each cookie as a field of its own."""
    return [(name, it) for name, value in headers.items() for it in (value.split("; ") if name == "cookie" else [value])]


def route_name(host: str, prefix: str) -> str:
    """What a route sends to the backend in `X-Bench`."""
    return f"{host.partition('.')[0]}-{prefix[1:]}"


def routes() -> list[Manifest]:
    """Postern's manifests for the 1,000 routes."""
    return [route(route_name(host, prefix), host, prefix) for host in HOSTS for prefix in PREFIXES]


def trust() -> Manifest:
    """Postern's parameters for the trusted proxies."""
    settings = {"trustedProxies": TRUSTED, "clientAddress": {"from": "TrustedProxies"}}
    return manifest(POSTERN_API, "PosternParameters", spec={"dataPlane": settings})
