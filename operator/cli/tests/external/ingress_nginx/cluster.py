"""The objects of a cluster with ingress-nginx, as nginx's model reads them and as manifests for Postern."""

import base64
import hashlib
from dataclasses import dataclass, field

PREFIX = "nginx.ingress.kubernetes.io/"
# The namespace of the controller.
EDGE = "edge"
# The ports of every Service: its name and the port of the pods, by number.
PORTS = {80: ("http", 8080), 8080: ("alt", 8080), 443: ("https", 8443), 50051: ("grpc", 8081)}
# backends.lua tells by the address what it has to be. Services that have another name are applications.
NETWORKS = {"auth": "198.19.0", "errors": "198.19.1", "mirror": "198.19.2"}
EXTERNAL_HOSTS = {"sso.external.test": "198.19.0.250", "shadow.external.test": "198.19.2.250"}
USERS = {"ann": "sesame", "bob": "builder"}


@dataclass(frozen=True)
class Path:
    """A path of an Ingress. The host is empty for all hosts."""

    host: str
    path: str
    kind: str
    service: str
    port: int = 80


@dataclass
class Ingress:
    """An Ingress. Its annotations have no prefix."""

    namespace: str
    name: str
    annotations: dict
    paths: list
    tls_hosts: list = field(default_factory=list)
    default_backend: str = ""
    day: int = 1
    # Without a Secret, the hosts have the default certificate.
    has_secret: bool = True

    @property
    def key(self):
        return f"{self.namespace}/{self.name}"

    @property
    def hosts(self):
        return list(dict.fromkeys(path.host for path in self.paths))

    def manifest(self):
        def backend(service, port=80):
            return {"service": {"name": service, "port": {"number": port}}}

        rules = []
        for host in self.hosts:
            own = [it for it in self.paths if it.host == host]
            paths = [{"path": it.path, "pathType": it.kind, "backend": backend(it.service, it.port)} for it in own]
            rules.append({"http": {"paths": paths}} | ({"host": host} if host else {}))
        spec = {"ingressClassName": "nginx"} | ({"rules": rules} if rules else {})
        if self.tls_hosts:
            spec["tls"] = [{"hosts": self.tls_hosts} | ({"secretName": "own"} if self.has_secret else {})]
        if self.default_backend:
            spec["defaultBackend"] = backend(self.default_backend)
        made = manifest("networking.k8s.io/v1", "Ingress", self.key, spec=spec)
        made["metadata"]["annotations"] = {PREFIX + name: value for name, value in self.annotations.items()}
        made["metadata"]["creationTimestamp"] = f"2024-01-{self.day:02}T00:00:00Z"
        return made


@dataclass
class Cluster:
    """What one nginx serves: sets of Ingresses with different hosts, and the settings of the controller."""

    name: str
    ingresses: list
    # The data of the controller's ConfigMap.
    settings: dict = field(default_factory=dict)
    has_default_backend: bool = False
    # Whether the conversion has one Gateway for all namespaces. Otherwise all Ingresses must be in one namespace.
    is_shared: bool = True
    # The data of the ConfigMaps of TCP and UDP services, by protocol.
    streams: dict = field(default_factory=dict)
    # Whether only `--ingress-drop-in` is meant to handle its requests as nginx does.
    needs_drop_in: bool = False

    def __post_init__(self):
        self.namespaces = sorted({ingress.namespace for ingress in self.ingresses} | {EDGE})
        names = {(namespace, name) for namespace in self.namespaces for name in NETWORKS}
        for ingress in self.ingresses:
            used = [path.service for path in ingress.paths] + [ingress.default_backend]
            names |= {(ingress.namespace, name) for name in used if name}
        # The addresses of the pods of each Service.
        self.services = {}
        for number, (namespace, name) in enumerate(sorted(names), 1):
            if name in NETWORKS:
                pods = [f"{NETWORKS[name]}.{self.namespaces.index(namespace) + 1}"]
            else:
                count = 0 if name.startswith("empty") else 3 if name.startswith("many") else 1
                pods = [f"198.18.{number // 60}.{number % 60 * 4 + pod + 1}" for pod in range(count)]
            self.services[f"{namespace}/{name}"] = pods
        self.owners = {pod: key for key, pods in self.services.items() for pod in pods}
        self.owners |= {address: host for host, address in EXTERNAL_HOSTS.items()}

    def addresses(self):
        """Returns what DNS knows."""
        names = {"{1}.{0}.svc.cluster.local".format(*key.split("/")): pods[0] for key, pods in self.services.items() if pods}
        return names | EXTERNAL_HOSTS

    def surroundings(self, certificates):
        """Returns the manifests of everything but the Ingresses."""
        made = [manifest("v1", "Namespace", name) for name in self.namespaces]
        for key, pods in self.services.items():
            ports = [{"name": name, "port": port, "targetPort": target} for port, (name, target) in PORTS.items()]
            ports.append({"name": "udp", "port": 53, "targetPort": 5353, "protocol": "UDP"})
            made.append(manifest("v1", "Service", key, spec={"ports": ports} | {"clusterIP": pods[0] if pods else "None"}))
            ports = [{"name": it["name"], "port": it["targetPort"], "protocol": it.get("protocol", "TCP")} for it in ports]
            endpoints = [{"addresses": [pod], "conditions": {"ready": True}} for pod in pods]
            made.append(
                manifest("discovery.k8s.io/v1", "EndpointSlice", key, addressType="IPv4", ports=ports, endpoints=endpoints)
            )
            made[-1]["metadata"]["labels"] = {"kubernetes.io/service-name": key.split("/")[1]}
        for namespace in self.namespaces:
            for name, data in (certificates.secrets() | PASSWORDS).items():
                encoded = {key: base64.b64encode(value.encode()).decode() for key, value in data.items()}
                kind = "kubernetes.io/tls" if "tls.crt" in data else "Opaque"
                made.append(manifest("v1", "Secret", f"{namespace}/{name}", type=kind, data=encoded))
            made += [manifest("v1", "ConfigMap", f"{namespace}/{name}", data=data) for name, data in HEADERS.items()]
        # Where Ingresses are served as they are, even the Service of `global-auth-url` needs a grant.
        tenants = [{"group": "networking.k8s.io", "kind": "Ingress", "namespace": it} for it in self.namespaces if it != EDGE]
        for start in range(0, len(tenants), 16):
            grant = {"from": tenants[start : start + 16], "to": [{"group": "", "kind": "Service", "name": "auth"}]}
            made.append(manifest("gateway.networking.k8s.io/v1", "ReferenceGrant", f"{EDGE}/auth-{start}", spec=grant))
        maps = {"controller": self.settings} | self.streams
        return made + [manifest("v1", "ConfigMap", f"{EDGE}/{name}", data=data) for name, data in maps.items()]


def manifest(version, kind, key, **fields):
    *namespace, name = key.split("/")
    metadata = {"name": name} | ({"namespace": namespace[0]} if namespace else {})
    return {"apiVersion": version, "kind": kind, "metadata": metadata} | fields


def hashed(user):
    return "{SHA}" + base64.b64encode(hashlib.sha1(USERS[user].encode()).digest()).decode()


# The Secrets and ConfigMaps that each namespace has.
PASSWORDS = {"users": {"auth": f"ann:{hashed('ann')}\n"}, "user-map": {"bob": hashed("bob")}}
HEADERS = {
    "response-headers": {"X-Team": "blue", "Cache-Control": "private, max-age=5"},
    "global-headers": {"X-Edge": "one", "X-Frame-Options": "SAMEORIGIN"},
    "request-headers": {"X-Tenant": "acme", "X-Asked-Host": "$host"},
}
