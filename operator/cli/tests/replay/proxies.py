"""Serves the shop on port 80 with nginx, Traefik or Postern, each of which writes its logs into the current folder."""

import json
import os
import signal
import socket
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from manifests import PORTS, ROUTES
from rigs import is_listening, running, wait_until

INGRESS_FORMAT = (
    '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" '
    "$request_length $request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr "
    "$upstream_response_length $upstream_response_time $upstream_status $request_id"
)


def is_ok(port: int, path: str) -> bool:
    with socket.create_connection(("127.0.0.1", port), timeout=60) as stream:
        stream.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        return b" 200 " in stream.recv(64)


@contextmanager
def proxy(command: list[str], output: str, port: int, path: str = "") -> Iterator[None]:
    def is_ready() -> bool:
        assert process.poll() is None, log.read_text()
        return is_ok(port, path) if path else is_listening(port)

    log = Path(output)
    log.write_text("")
    with running(command, stdout=log, stderr=log, stop=signal.SIGTERM) as process:
        wait_until("the proxy", is_ready, 90, pause=0.05, ignoring=OSError, log=log)
        yield


def postern(program: str, manifests: str, output: str) -> AbstractContextManager[None]:
    backends = [f"--backend=shop/{name}=http://127.0.0.1:{port}" for name, port in PORTS.items()]
    options = ["--bind=80=127.0.0.1:80", "--admin=127.0.0.1:81", "--access-log"]
    # One processor means one worker, whose lines have the order of the requests.
    pinned = ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0))), program]
    return proxy([*pinned, "serve", "-f", manifests, *options, *backends], output, 81, "/readyz")


def nginx() -> AbstractContextManager[None]:
    locations = {"shop.test": "location ~ ^/moved(/|$) { return 302 http://new.test$request_uri; }", "cdn.test": "", "_": ""}
    for host, prefix, service in ROUTES.values():
        body = f"{{ set $proxy_upstream_name shop-{service}-80; proxy_pass http://127.0.0.1:{PORTS[service]}; }}"
        locations[host] += f"location = {prefix} {body} location {prefix}/ {body}"
    servers = "".join(
        f"""server {{ listen 127.0.0.1:80 {"default_server" * (host == "_")}; server_name {host};
            set $proxy_upstream_name "-"; set $proxy_alternative_upstream_name ""; {text} location / {{ return 404; }} }}"""
        for host, text in locations.items()
    )
    folders = "".join(f"{name}_temp_path {name};" for name in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    Path("nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; error_log stderr; events {{}}
        http {{ {folders} log_format ingress '{INGRESS_FORMAT}'; access_log ingress-nginx.log ingress; access_log nginx.log; {servers} }}""")
    return proxy(["nginx", "-p", str(Path.cwd()), "-c", "nginx.conf", "-e", "stderr"], "nginx.out", 80)


def traefik(log_format: str) -> AbstractContextManager[None]:
    def router(host: str, prefix: str, service: str) -> dict[str, object]:
        return {"rule": f"Host(`{host}`) && (Path(`{prefix}`) || PathPrefix(`{prefix}/`))", "service": f"shop-{service}-80"}

    routers = {name: router(*parts) for name, parts in ROUTES.items()}
    routers["moved"] = router("shop.test", "/moved", "web") | {"middlewares": ["moved"]}
    # It responds once this file is in force.
    routers["ready"] = {"rule": "Path(`/ping`)", "service": "ping@internal", "entryPoints": ["admin"]}
    services = {f"shop-{name}-80": {"loadBalancer": {"servers": [{"url": f"http://127.0.0.1:{port}"}]}} for name, port in PORTS.items()}
    moved = {"redirectRegex": {"regex": "^http://shop.test", "replacement": "http://new.test"}}
    Path("routers.yaml").write_text(json.dumps({"http": {"routers": routers, "services": services, "middlewares": {"moved": moved}}}))
    options = f"""--global.checkNewVersion=false --global.sendAnonymousUsage=false --providers.file.filename=routers.yaml
        --entryPoints.web.address=127.0.0.1:80 --entryPoints.admin.address=127.0.0.1:81 --ping.manualRouting
        --entryPoints.admin.observability.accessLogs=false --accessLog.format={log_format} --accessLog.filePath=traefik-{log_format}.log"""
    return proxy(["traefik", *options.split()], "traefik.out", 81, "/ping")


def imitate_envoy_gateway() -> None:
    """Rewrite Traefik's log in the documented default format of Envoy Gateway, since conda-forge has no Envoy."""
    lines = []
    for entry in map(json.loads, Path("traefik-json.log").read_text().splitlines()):
        endpoint, name = entry.get("ServiceAddr"), entry.get("RouterName", "").removesuffix("@file")
        rule = f"httproute/shop/{name}/rule/0"
        line = {
            ":authority": entry["RequestHost"],
            "bytes_received": entry["RequestContentSize"],
            "downstream_local_address": "127.0.0.1:10080",
            "downstream_remote_address": entry["ClientAddr"],
            "duration": entry["Duration"] // 10**6,
            "method": entry["RequestMethod"],
            "protocol": entry["RequestProtocol"],
            "requested_server_name": None,
            "response_code": entry["DownstreamStatus"],
            "response_code_details": "via_upstream" if endpoint else "direct_response" if name else "route_not_found",
            "route_name": f"{rule}/match/0/{entry['RequestHost'].replace('.', '_')}" if name else None,
            "start_time": entry["StartUTC"],
            "upstream_cluster": endpoint and rule,
            "upstream_host": endpoint,
            "x-envoy-origin-path": entry["RequestPath"],
        }
        lines.append(json.dumps(line) + "\n")
    Path("envoy.log").write_text("".join(lines))
