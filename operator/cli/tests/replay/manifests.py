"""A shop as Gateway API objects, and 20 changes to it."""

import json
from collections.abc import Iterable
from pathlib import Path
from random import Random
from typing import Any

Object = dict[str, Any]
GROUP = "gateway.networking.k8s.io"
PORTS = {"web": 9001, "api": 9002, "search": 9003, "files": 9004, "spare": 9005}
# Each route has a host, a prefix and a Service.
ROUTES = {
    "web": ("shop.test", "/web", "web"),
    "api": ("shop.test", "/api", "api"),
    "search": ("shop.test", "/api/search", "search"),
    "slow": ("shop.test", "/slow", "api"),
    "files": ("cdn.test", "/files", "files"),
}


def resource(version: str, kind: str, name: str, **spec: object) -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "shop"}, "spec": spec}


def gateway() -> Object:
    listener = {"name": "http", "port": 80, "protocol": "HTTP"}
    return resource(f"{GROUP}/v1", "Gateway", "edge", gatewayClassName="postern", listeners=[listener])


def service(name: str) -> Object:
    return resource("v1", "Service", name, ports=[{"port": 80}])


def route(name: str, host: str, prefix: str, *services: str, match: Object | None = None, **rule: object) -> Object:
    rule["matches"] = [{"path": {"value": prefix}} | (match or {})]
    rule["backendRefs"] = [{"name": backend, "port": 80} for backend in services]
    return resource(f"{GROUP}/v1", "HTTPRoute", name, parentRefs=[{"name": "edge"}], hostnames=[host], rules=[rule])


def policy(kind: str, target: str, **spec: object) -> Object:
    return resource("postern.dev/v1alpha1", kind, target, targetRefs=[{"group": GROUP, "kind": "HTTPRoute", "name": target}], **spec)


def moved(host: str, status: int) -> Object:
    redirect = {"type": "RequestRedirect", "requestRedirect": {"hostname": host, "statusCode": status}}
    return route("moved", "shop.test", "/moved", filters=[redirect])


def write(path: str, objects: Iterable[Object]) -> None:
    Path(path).write_text("\n---\n".join(map(json.dumps, objects)))


def shop(*changed: Object) -> list[Object]:
    """Return the shop, in which `changed` replace the objects of the same kind and name."""
    users = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "users", "namespace": "shop"}}
    users["stringData"] = {"auth": "ada:$2b$05$lyJbd2wV3zvxySaRqqzBs.pmjefZs9kBynjr8I5Ip0ub8vInS4f4K"}
    routes = [route(name, *parts) for name, parts in ROUTES.items()]
    objects = [gateway(), users, *map(service, PORTS), *routes, moved("new.test", 302), *changed]
    return list({(entry["kind"], entry["metadata"]["name"]): entry for entry in objects}.values())


def changes(random: Random) -> dict[str, Object]:
    def pick() -> str:
        return random.choice(["web", "api", "search", "files"])

    def edited(host: str = "", suffix: str = "", to: str = "{}", **rule: object) -> Object:
        name = pick()
        old_host, prefix, backend = ROUTES[name]
        return route(name, host or old_host, prefix + suffix, *to.format(backend).split(), **rule)

    def rival(**match: object) -> Object:
        return route("rival", *ROUTES[pick()][:2], "spare", match=match)

    rewrite = {"type": "URLRewrite", "urlRewrite": {"path": {"type": "ReplacePrefixMatch", "replacePrefixMatch": "/v2"}}}
    limit = {"name": "hourly", "key": ["client.address"], "requests": 1, "per": "1h", "burst": random.randint(2, 6)}
    return {
        "another backend": edited(to="spare"),
        "a missing backend": edited(to="gone"),
        "another host": edited(host="other.test"),
        "a longer prefix": edited(suffix="/items"),
        "an exact path": route("api", *ROUTES["api"], match={"path": {"type": "Exact", "value": "/api"}}),
        "one method": edited(match={"method": "GET"}),
        "a rewrite": edited(filters=[rewrite]),
        "a split": edited(to="{} spare"),
        "a route for all paths": route("rest", "shop.test", "/", "spare"),
        "an expression": route("next", "shop.test", "/", "spare", match={"path": {"type": "RegularExpression", "value": "/apiv.*"}}),
        "an unlogged header": rival(headers=[{"name": "x-beta", "value": "1"}]),
        "the user agent": rival(headers=[{"name": "user-agent", "value": "app"}]),
        "a query parameter": rival(queryParams=[{"name": "page", "value": "2"}]),
        "a redirect's status": moved("new.test", 301),
        "a redirect's target": moved("newer.test", 302),
        "an address list": policy("AccessPolicy", pick(), addresses={"deny": ["127.0.0.2/32"]}),
        "a password": policy("AccessPolicy", pick(), authentication={"anyOf": [{"basic": {"secretRef": {"name": "users"}}}]}),
        "a body limit": policy("TrafficPolicy", pick(), requestBody={"max": "4Ki"}),
        "a timeout": route("slow", *ROUTES["slow"], timeouts={"request": "50ms"}),
        "a rate limit": policy("RateLimitPolicy", pick(), limits=[limit]),
    }
