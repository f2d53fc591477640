"""Writes the manifests, tests and logs that the commands are timed with. Each application has one file."""

import json
from collections.abc import Callable
from pathlib import Path

# A team has a namespace of its own, with this many applications.
TEAM_SIZE = 20
# The application that gets the timed requests. It exists at each size, and its name is sorted after most others.
REQUESTED = 9
GATEWAY = """\
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge
  namespace: infra
spec:
  gatewayClassName: postern
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes:
        namespaces:
          from: All
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata:
  name: office
  namespace: infra
spec:
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: edge
  addresses:
    allow: [127.0.0.0/8]
"""


def team(index: int) -> str:
    return f"team{index // TEAM_SIZE}"


def host(index: int) -> str:
    return f"app{index}.test"


def service(name: str, namespace: str, annotations: str = "{}") -> str:
    return f"""\
apiVersion: v1
kind: Service
metadata:
  name: {name}
  namespace: {namespace}
  annotations: {annotations}
spec:
  selector:
    app: {name}
  ports:
    - name: http
      port: 80
      targetPort: 8080
---
"""


def route(index: int, namespace: str, hostname: str, path: str, kind: str = "PathPrefix") -> str:
    return f"""\
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: app{index}
  namespace: {namespace}
  labels:
    app: app{index}
spec:
  parentRefs:
    - name: edge
      namespace: infra
  hostnames:
    - {hostname}
  rules:
    - matches:
        - path:
            type: {kind}
            value: "{path}"
      backendRefs:
        - name: app{index}
          port: 80
"""


def own_host(index: int) -> str:
    return service(f"app{index}", team(index)) + route(index, team(index), host(index), "/")


def shared_host(index: int) -> str:
    return service(f"app{index}", team(index)) + route(index, team(index), host(0), f"/app{index}")


def served_at(index: int) -> str:
    annotations = f'{{postern.dev/serve-at: "127.0.0.1:{10000 + index}"}}'
    return service(f"app{index}", "shop", annotations) + route(index, "shop", host(index), "/")


def misspelled_service(index: int) -> str:
    return service(f"ap{index}", "shop") + route(index, "shop", host(index), "/")


def selected(index: int) -> str:
    policy = f"""\
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {{name: app{index}, namespace: shop}}
spec:
  targetSelectors: [{{kind: HTTPRoute, matchLabels: {{app: app{index}}}}}]
  limits: [{{name: rate, requests: 100, per: 1s}}]
"""
    return service(f"app{index}", "shop") + route(index, "shop", host(index), "/") + policy


def expression(index: int) -> str:
    return service(f"app{index}", team(index)) + route(index, team(index), host(index), "/v[0-9]+/.*", "RegularExpression")


def shared_expression(index: int) -> str:
    return service(f"app{index}", team(index)) + route(index, team(index), host(0), f"/v[0-9]+/app{index}/.*", "RegularExpression")


def header_match(index: int) -> str:
    """All routes are in one namespace, so that their names decide in which order they are tried."""
    match = f'        - headers: [{{name: X-App, value: app{index}}}]\n          path:'
    return service(f"app{index}", team(0)) + route(index, team(0), host(0), "/").replace("        - path:", match)


def invalid_expression(index: int) -> str:
    return expression(index).replace("[0-9]+", "[0-9+")


def ingress(index: int) -> str:
    return f"""{service(f"app{index}", team(index))}\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: app{index}, namespace: {team(index)}}}
spec:
  ingressClassName: nginx
  rules:
    - host: {host(index)}
      http:
        paths: [{{path: /, pathType: Prefix, backend: {{service: {{name: app{index}, port: {{number: 80}}}}}}}}]
"""


def write_manifests(folder: Path, size: int, application: Callable[[int], str]) -> None:
    for index in range(size):
        path = folder / team(index) / f"app{index}.yaml"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(application(index))
    if application is not ingress:
        (folder / "gateway.yaml").write_text(GATEWAY)


def spread(size: int, count: int) -> list[int]:
    """Returns `count` applications, evenly spread."""
    return [number * size // count for number in range(count)]


def write_requests(path: Path, size: int, count: int) -> None:
    tests = [
        {"request": f"GET http://{host(it)}/", "client": "127.0.0.1", "expect": {"backend": f"{team(it)}/app{it}:80"}}
        for it in spread(size, count)
    ]
    path.write_text(json.dumps(tests))


def write_proofs(path: Path, size: int, count: int) -> None:
    tests = [{"every": {"backend": f"{team(it)}/app{it}"}, "expect": {"protection": "restricted"}} for it in spread(size, count)]
    path.write_text(json.dumps(tests))


def write_log(path: Path, size: int, count: int) -> None:
    """Writes an access log of ingress-nginx."""
    lines = (
        f'127.0.0.1 - - [01/Jan/2027:00:00:00 +0000] "GET /page{number} HTTP/1.1" 200 5 "-" "curl/8" 80 0.001 '
        f"[{team(it)}-app{it}-80] [] 10.0.0.1:8080 5 0.001 200 {number:032x}\n"
        for number, it in enumerate(spread(size, count))
    )
    path.write_text("".join(lines))
