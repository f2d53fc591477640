"""What each proxy's configuration gains for the scenarios that resemble production."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

import peers
import traffic
from manifests import Manifest, policy, route
from traffic import HOST, HOSTS, PREFIXES, route_name

ACCOUNT = "/account"
# Requests per second that no client reaches.
LIMIT = 1_000_000
# The level of zlib whose output is nearest in size to Postern's, without being smaller.
GZIP_LEVEL = 4


class Setup(NamedTuple):
    """Postern's objects, and the parts of the other templates. In those, $plain and $tls are the proxy's ports."""

    postern: list[Manifest]
    # The parts for each program that can do it.
    peers: dict[str, dict[str, str]]
    is_rsa: bool = False


def nginx_location(name: str, prefix: str, more: str = "", trusted: bool = False) -> str:
    """A route of nginx, which tells the backend as much about the client as Postern does."""
    headers = {
        "Connection": '""', "Host": "$host", "X-Bench": name, "X-Forwarded-Host": "$host",
        "X-Forwarded-For": '"$http_x_forwarded_for, $realip_remote_addr"' if trusted else "$remote_addr",
        "X-Forwarded-Proto": "$http_x_forwarded_proto" if trusted else "$scheme",
        "X-Forwarded-Port": "$http_x_forwarded_port" if trusted else "$server_port",
        "Forwarded": '"for=$remote_addr;host=$host;proto=$scheme"',
    }
    lines = " ".join(f"proxy_set_header {header} {value};" for header, value in headers.items())
    return f"location {prefix} {{ proxy_pass http://backend; {lines} {more} }}\n"


def nginx_server(host: str, *lines: str) -> str:
    """A host of nginx."""
    return f"server {{ listen 127.0.0.1:$plain; listen 127.0.0.1:$tls ssl; server_name {host};\n{''.join(lines)}}}\n"


HAPROXY_FORWARDING = [
    "option forwardfor",
    "option forwarded proto host for",
    "http-request set-header X-Forwarded-Host %[req.hdr(host)]",
]
HAPROXY_UNTRUSTED = [
    "http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]",
    "http-request set-header X-Forwarded-Port %[dst_port]",
]
ENVOY_FORWARDING = "use_remote_address: true"


def haproxy_parts(*lines: str) -> dict[str, str]:
    """Lines for HAProxy's frontend."""
    return {"production": "\n  ".join(lines)}


def traefik_parts(**sections: Mapping[str, object]) -> dict[str, str]:
    """Traefik's routers and middlewares, each by its name."""
    return {part: "\n    ".join(f"{name}: {json.dumps(it)}" for name, it in named.items()) for part, named in sections.items()}


def traefik_router(host: str, prefix: str, *middlewares: str) -> dict[str, object]:
    """A route of Traefik, which sends forwarding headers by itself."""
    return {"rule": f"Host(`{host}`) && PathPrefix(`{prefix}`)", "middlewares": middlewares, "service": "backend"}


def envoy_hosts(routes: dict[str, dict[str, str]]) -> str:
    """Envoy's virtual hosts, from the name of each prefix of each host."""
    return f"\n{' ' * 12}".join(
        "- " + json.dumps({"name": host, "domains": [host], "routes": [
            {
                "match": {"prefix": prefix},
                "route": {"cluster": "backend"},
                "request_headers_to_add": [{"header": {"key": "X-Bench", "value": name}}],
            }
            for prefix, name in names.items()
        ]})
        for host, names in routes.items()
    )


def envoy_extension(kind: str, **config: object) -> dict[str, object]:
    """An extension with its type below `envoy.extensions`."""
    return {"name": kind, "typed_config": {"@type": f"type.googleapis.com/envoy.extensions.{kind}", **config}}


def routes(folder: Path) -> Setup:
    """1,000 routes. HAProxy finds them in a map, as its Ingress controllers do."""
    names = {host: {prefix: route_name(host, prefix) for prefix in PREFIXES} for host in HOSTS}
    nginx = "".join(nginx_server(host, *(nginx_location(name, it) for it, name in names[host].items())) for host in HOSTS)
    file = folder / "routes.map"
    file.write_text("".join(f"{host}{prefix} {name}\n" for host in HOSTS for prefix, name in names[host].items()))
    routers = {name: traefik_router(host, prefix, name) for host in HOSTS for prefix, name in names[host].items()}
    middlewares = {name: {"headers": {"customRequestHeaders": {"X-Bench": name}}} for name in routers}
    return Setup(traffic.routes(), {
        "nginx": {"production": nginx},
        "haproxy": haproxy_parts(f"http-request set-header X-Bench %[base,map_beg({file})]", *HAPROXY_FORWARDING, *HAPROXY_UNTRUSTED),
        "envoy": {"manager": ENVOY_FORWARDING, "hosts": envoy_hosts(names)},
        "traefik": traefik_parts(routers=routers, middlewares=middlewares),
    })


def rsa(_: Path) -> Setup:
    """Nothing but another key: RSA 2048, which is the default of cert-manager."""
    return Setup([], {peer.program: {} for peer in peers.PEERS.values()}, is_rsa=True)


def trusted(_: Path) -> Setup:
    """The client is the last address in X-Forwarded-For that is not trusted, and the backend gets it in X-Real-IP.

    Traefik needs a plugin to put that address into a header.
    """
    trust = "".join(f"set_real_ip_from {it}; " for it in traffic.TRUSTED) + "real_ip_header X-Forwarded-For; real_ip_recursive on;\n"
    nginx = nginx_server(HOST, trust, nginx_location("yes", "/", "proxy_set_header X-Real-IP $remote_addr;", trusted=True))
    # HAProxy has no loop. Each step tests the address that the one before it has set.
    steps = [f"http-request set-src req.hdr_ip(x-forwarded-for,-{n}) if {{ src {' '.join(traffic.TRUSTED)} }}" for n in (1, 2, 3)]
    haproxy = haproxy_parts(*steps, "http-request set-header X-Real-IP %[src]", *HAPROXY_FORWARDING)
    networks = [{"address_prefix": address, "prefix_len": int(bits)} for address, bits in (it.split("/") for it in traffic.TRUSTED)]
    detection = envoy_extension("http.original_ip_detection.xff.v3.XffConfig", xff_trusted_cidrs={"cidrs": networks})
    real_ip = {"append": {"header": {"key": "X-Real-IP", "value": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"}}}
    mutation = envoy_extension("filters.http.header_mutation.v3.HeaderMutation", mutations={"request_mutations": [real_ip]})
    envoy = {"manager": f"original_ip_detection_extensions: {json.dumps([detection])}", "filters": f"- {json.dumps(mutation)}"}
    return Setup([traffic.trust()], {"nginx": {"production": nginx}, "haproxy": haproxy, "envoy": envoy})


def postern_login() -> list[Manifest]:
    """Postern's part of `login`. The others send no headers about the limit either."""
    http = {"path": "/session", "allowedHeaders": ["Cookie"], "allowedResponseHeaders": ["X-User"]}
    ask: Manifest = {"type": "ExternalAuth", "externalAuth": {"protocol": "HTTP", "backendRef": {"name": "web", "port": 80}, "http": http}}
    limit = {"name": "client", "key": ["client.address"], "requests": LIMIT, "per": "1s"}
    return [
        route("account", HOST, ACCOUNT, ask),
        policy("RateLimitPolicy", limits=[limit], headers="None"),
        policy("TrafficPolicy", compression={"encodings": ["gzip"]}),
    ]


def nginx_login() -> str:
    """The part of `login` for nginx."""
    guarded = (
        f"limit_req zone=clients burst={LIMIT} nodelay; "
        "auth_request /session; auth_request_set $user $upstream_http_x_user; proxy_set_header X-User $user; "
        f"gzip on; gzip_types application/json; gzip_vary on; gzip_comp_level {GZIP_LEVEL};"
    )
    session = (
        "location = /session { internal; proxy_pass http://backend/session$request_uri; proxy_pass_request_body off; "
        'proxy_pass_request_headers off; proxy_set_header Connection ""; proxy_set_header Cookie $http_cookie; }\n'
    )
    zone = f"limit_req_zone $binary_remote_addr zone=clients:1m rate={LIMIT}r/s;\n"
    return zone + nginx_server(HOST, nginx_location("account", ACCOUNT, guarded), session)


def envoy_login() -> dict[str, str]:
    """Envoy's part of `login`. Its limit has one bucket for all clients."""
    always = {"default_value": {"numerator": 100}, "runtime_key": "limit"}
    service = {
        "server_uri": {"uri": "backend", "cluster": "backend", "timeout": "10s"},
        "path_prefix": "/session",
        "authorization_response": {"allowed_upstream_headers": {"patterns": [{"exact": "x-user"}]}},
    }
    gzip = envoy_extension("compression.gzip.compressor.v3.Gzip", compression_level=GZIP_LEVEL, window_bits=15, memory_level=8)
    filters = [
        envoy_extension(
            "filters.http.local_ratelimit.v3.LocalRateLimit", stat_prefix="limit", filter_enabled=always, filter_enforced=always,
            token_bucket={"max_tokens": LIMIT, "tokens_per_fill": LIMIT, "fill_interval": "1s"},
        ),
        envoy_extension("filters.http.ext_authz.v3.ExtAuthz", http_service=service, allowed_headers={"patterns": [{"exact": "cookie"}]}),
        envoy_extension("filters.http.compressor.v3.Compressor", compressor_library=gzip),
    ]
    listed = f"\n{' ' * 10}".join(f"- {json.dumps(it)}" for it in filters)
    return {"manager": ENVOY_FORWARDING, "hosts": envoy_hosts({HOST: {ACCOUNT: "account"}}), "filters": listed}


def traefik_login() -> dict[str, str]:
    """Traefik's part of `login`. Its gzip has no setting for the level."""
    service = {"address": "http://127.0.0.1:$backend/session/", "authRequestHeaders": ["Cookie"], "authResponseHeaders": ["X-User"]}
    middlewares: dict[str, object] = {
        "limit": {"rateLimit": {"average": LIMIT, "burst": LIMIT}},
        "session": {"forwardAuth": service},
        # Traefik 3.7.1 answers with zstd if the client accepts it, whatever `encodings` says.
        "account": {"headers": {"customRequestHeaders": {"X-Bench": "account", "Accept-Encoding": "gzip"}}},
        "gzip": {"compress": {"encodings": ["gzip"]}},
    }
    return traefik_parts(routers={"account": traefik_router(HOST, ACCOUNT, *middlewares)}, middlewares=middlewares)


def login(_: Path) -> Setup:
    """A rate limit, a call to a login service, and gzip. HAProxy needs a Lua script or an agent for such a call."""
    return Setup(postern_login(), {"nginx": {"production": nginx_login()}, "envoy": envoy_login(), "traefik": traefik_login()})
