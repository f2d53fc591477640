"""Ingresses with ModSecurity, and an nginx that loads the same rules in the way of ingress-nginx."""

import json
import textwrap

SETTINGS = "/etc/nginx/modsecurity/modsecurity.conf"
CORE = "/etc/nginx/owasp-modsecurity-crs/nginx-modsecurity.conf"
BLOCKING = f"Include {SETTINGS}\nSecRuleEngine On"
# The rule of the Core Rule Set that refuses PUT.
EXCLUSION = 'SecAction "id:10,phase:1,pass,nolog,ctl:ruleRemoveById=911100"'
ADDED = textwrap.dedent(r"""
    SecRule &REQUEST_HEADERS:X-Front-Door "@eq 0" "id:20,phase:1,deny,status:401,msg:\'no front door\'"
    SecRule REQUEST_URI_RAW "@rx ^/private/a%20b\\?c$" "id:21,phase:1,deny,status:404"
    SecRule REQUEST_FILENAME "@streq /closed" "id:22,phase:1,deny,status:410"
    SecRule ARGS:note "@streq firewall-test" "id:23,phase:2,deny,status:406"
    SecRule REMOTE_ADDR "@ipMatch 127.0.0.7" "id:24,phase:1,deny,status:451"
    SecRule REQUEST_HEADERS:X_Note "@streq firewall-test" "id:25,phase:1,deny,status:409"
    SecRule REQUEST_HEADERS:Host "!@endsWith .test" "id:26,phase:1,deny,status:421"
""").strip()

Settings = dict[str, str]


def alone(snippet: str) -> Settings:
    return {"enable-modsecurity": "true", "enable-owasp-core-rules": "true", "modsecurity-snippet": snippet}


# The keys of the ConfigMap, and the annotations of each Ingress by its name.
INSTALLATIONS: dict[str, tuple[Settings, dict[str, Settings]]] = {
    "annotations": (
        {},
        {
            "plain": alone(BLOCKING),
            "excluded": alone(f"{BLOCKING}\n{EXCLUSION}"),
            "added": alone(f"{BLOCKING}\n{ADDED}"),
            "detecting": alone(f"Include {SETTINGS}\n{ADDED}"),
            "off": {},
            "longest": {"enable-modsecurity": "true", "modsecurity-snippet": "SecRuleEngine On\n#".ljust(4089, "-") + "."},
        },
    ),
    "ConfigMap": (
        {"enable-modsecurity": "true", "enable-owasp-modsecurity-crs": "true", "modsecurity-snippet": BLOCKING},
        {
            "plain": {},
            "excluded": {"modsecurity-snippet": EXCLUSION},
            "added": {"modsecurity-snippet": ADDED},
            "detecting": {"modsecurity-snippet": f"SecRuleEngine DetectionOnly\n{ADDED}"},
            "off": {"enable-modsecurity": "false"},
        },
    ),
}


def manifests(keys: Settings, ingresses: dict[str, Settings]) -> str:
    """Returns the ConfigMap, the firewall's Service, and each Ingress in a namespace of its name, for the host NAME.test."""
    objects: list[object] = []

    def add(version: str, kind: str, namespace: str, name: str, annotations: Settings | None = None, **fields: object) -> None:
        metadata = {"namespace": namespace, "name": name, "annotations": annotations or {}}
        objects.append({"apiVersion": version, "kind": kind, "metadata": metadata, **fields})

    common = {"allow-snippet-annotations": "true", "enable-underscores-in-headers": "true"}
    add("v1", "ConfigMap", "edge", "settings", data={**common, **keys})
    add("v1", "Service", "edge", "firewall", spec={"ports": [{"port": 8080}]})
    for name, own in ingresses.items():
        path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
        spec = {"ingressClassName": "nginx", "rules": [{"host": f"{name}.test", "http": {"paths": [path]}}]}
        annotations = {f"nginx.ingress.kubernetes.io/{key}": value for key, value in own.items()}
        add("networking.k8s.io/v1", "Ingress", name, "web", annotations, spec=spec)
        add("v1", "Service", name, "web", spec={"ports": [{"port": 80}]})
    return "".join(f"---\n{json.dumps(item)}\n" for item in objects)


def directives(settings: Settings, core: str) -> str:
    """Returns what ingress-nginx writes into the `http` block for its ConfigMap, or into a location for an Ingress."""
    switch, snippet = settings.get("enable-modsecurity"), settings.get("modsecurity-snippet")
    lines = [f"modsecurity {'on' if switch == 'true' else 'off'};"] if switch else []
    lines += [f"modsecurity_rules '\n{snippet}\n';"] if snippet else []
    lines += [f"modsecurity_rules_file {CORE};"] if core in settings else []
    return "\n".join(lines)


def reference(keys: Settings, ingresses: dict[str, Settings], port: int, backend: int) -> str:
    """Returns the configuration of an nginx that has the rules itself, in front of the backend."""
    servers = "".join(
        f"server {{ listen {port}; server_name {name}.test; location / {{\n{directives(own, 'enable-owasp-core-rules')}\n"
        f"proxy_pass http://127.0.0.1:{backend}; }} }}\n"
        for name, own in ingresses.items()
    )
    return (
        "load_module /usr/lib/nginx/modules/ngx_http_modsecurity_module.so;\n"
        "daemon off; pid /run/reference.pid; error_log stderr; events {}\n"
        f"http {{ access_log off; underscores_in_headers on;\n{directives(keys, 'enable-owasp-modsecurity-crs')}\n{servers}}}\n"
    )
