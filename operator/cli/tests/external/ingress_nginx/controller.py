"""What the controller of ingress-nginx 1.15 makes of Ingresses: servers, locations and upstreams.

It follows the controller's functions, whose names the docstrings give, and shares nothing with the conversion. The controller is
one that accepts these Ingresses: it allows snippets, and does not validate annotations.
"""

from dataclasses import dataclass, field, replace

from cluster import EDGE, PORTS, Ingress

DEFAULT_SERVER = "_"
DEFAULT_UPSTREAM = "default"
# The defaults of the ConfigMap.
DEFAULTS = {
    "forwarded-for-header": "X-Forwarded-For",
    "generate-request-id": "true",
    "hsts": "true",
    "hsts-include-subdomains": "true",
    "hsts-max-age": "31536000",
    "http-redirect-code": "308",
    "limit-conn-status-code": "503",
    "limit-req-status-code": "503",
    "no-auth-locations": "/.well-known/acme-challenge",
    "no-tls-redirect-locations": "/.well-known/acme-challenge",
    "proxy-body-size": "1m",
    "proxy-connect-timeout": "5",
    "proxy-cookie-domain": "off",
    "proxy-cookie-path": "off",
    "proxy-next-upstream": "error timeout",
    "proxy-next-upstream-timeout": "0",
    "proxy-next-upstream-tries": "3",
    "proxy-read-timeout": "60",
    "proxy-real-ip-cidr": "0.0.0.0/0",
    "proxy-redirect-from": "off",
    "proxy-redirect-to": "off",
    "proxy-request-buffering": "on",
    "proxy-send-timeout": "60",
    "ssl-redirect": "true",
}
# Annotations whose default is the key of the ConfigMap with the same name.
INHERITED = ("proxy-", "ssl-redirect", "force-ssl-redirect", "preserve-trailing-slash", "denylist-source-range")
ALIASES = {"allowlist-source-range": "whitelist-source-range", "limit-allowlist": "limit-whitelist"}


class Values:
    """Annotations, or the keys of the ConfigMap. `read` collects the names that have decided something."""

    def __init__(self, values, inherited=None):
        self.values, self.inherited, self.read = values, inherited, set()

    def text(self, name, default=""):
        for spelling in (name, ALIASES.get(name)):
            if self.values.get(spelling, "").strip():
                self.read.add(spelling)
                return self.values[spelling].strip()
        if self.inherited and (name.startswith(INHERITED) or name == "allowlist-source-range"):
            return self.inherited.text(name, default)
        return default

    def is_on(self, name, default=False):
        value = self.text(name)
        if value in ("1", "t", "T", "true", "TRUE", "True"):
            return True
        return default and value not in ("0", "f", "F", "false", "FALSE", "False")

    def number(self, name, default=0):
        """A value that is no number, such as `60s`, is ignored."""
        texts = [self.text(name), self.inherited.text(name) if self.inherited and name.startswith(INHERITED) else ""]
        return next((int(text) for text in texts if text.isdigit()), default)

    def items(self, name):
        return [item.strip() for item in self.text(name).split(",") if item.strip()]


@dataclass
class Location:
    path: str
    is_exact: bool
    upstream: str
    annotations: Values
    ingress: Ingress | None = None
    # The path as the Ingress has it. It is empty for `/`.
    ingress_path: str = ""
    # Whether an Ingress with the path `/` replaces it.
    is_default: bool = False
    # Whether rewrites and redirects are ignored, as for the backend of an Ingress without rules.
    is_catch_all: bool = False
    error_upstream: str = DEFAULT_UPSTREAM

    def rewriting(self):
        return Values({}) if self.is_catch_all else self.annotations

    def is_rewritten(self):
        """needsRewrite"""
        return self.rewriting().text("rewrite-target") not in ("", self.path)

    def needs_expressions(self):
        """enforceRegexModifier"""
        return self.is_rewritten() or self.rewriting().is_on("use-regex")


@dataclass
class Server:
    locations: list
    aliases: list = field(default_factory=list)
    # `own`, `default`, or empty if no Ingress of the host has `tls`.
    certificate: str = ""
    snippet: str = ""
    ciphers: str = ""
    has_www_redirect: bool = False
    is_passed_through: bool = False
    # The annotations of the first Ingress with auth-tls-secret.
    client_authentication: Values | None = None


@dataclass
class Upstream:
    peers: list
    # Whether a canary was the first to name it. It then gets no location.
    is_canary: bool = False
    # The annotations of the Ingress that was the first to name it.
    annotations: Values = field(default_factory=lambda: Values({}))
    alternatives: list = field(default_factory=list)
    # The annotations that decide on its cookie.
    affinity: Values | None = None


class Controller:
    """The configuration for a cluster: getConfiguration."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.settings = Values(DEFAULTS | cluster.settings)
        # sortIngressSlice
        self.ingresses = sorted(sorted(cluster.ingresses, key=lambda it: it.key, reverse=True), key=lambda it: it.day)
        self.annotations = {it.key: Values(it.annotations, self.settings) for it in self.ingresses}
        self.primaries = [it for it in self.ingresses if not self.annotations[it.key].is_on("canary")]
        self.upstreams, self.servers = {}, {}
        self.create_upstreams()
        self.create_servers()
        self.describe_servers()
        for ingress in self.ingresses:
            for path in ingress.paths:
                self.add_path(ingress, path)
        for ingress in self.ingresses:
            if ingress not in self.primaries:
                self.merge_canary(ingress)
        for server in self.servers.values():
            for location in server.locations:
                self.use_default_backend(location)
            server.locations.sort(key=lambda it: (len(it.path), it.path), reverse=True)
            server.locations = update_locations(server.locations)

    def peers(self, service, port=80):
        return [(pod, PORTS[port][1]) for pod in self.cluster.services[service]]

    def create_upstreams(self):
        """createUpstreams"""
        default = self.peers(f"{EDGE}/errors") if self.cluster.has_default_backend else [("127.0.0.1", 8181)]
        self.upstreams[DEFAULT_UPSTREAM] = Upstream(default)
        for ingress in self.ingresses:
            backends = [(ingress.default_backend, 80)] if ingress.default_backend else []
            for service, port in backends + [(path.service, path.port) for path in ingress.paths]:
                peers = self.peers(f"{ingress.namespace}/{service}", port)
                made = Upstream(peers, ingress not in self.primaries, self.annotations[ingress.key])
                self.upstreams.setdefault(upstream_name(ingress, service, port), made)

    def create_servers(self):
        """The first half of createServers: each server has a location for `/`."""
        # This location has the proxy settings of the ConfigMap, and none of its guards.
        proxy = {name: value for name, value in self.settings.values.items() if name.startswith("proxy-")}
        everywhere = Location("/", False, DEFAULT_UPSTREAM, Values(proxy | {"enable-global-auth": "false"}), is_default=True)
        self.servers[DEFAULT_SERVER] = Server([everywhere], certificate="default")
        for ingress in self.primaries:
            annotations = self.annotations[ingress.key]
            upstream = upstream_name(ingress, ingress.default_backend) if ingress.default_backend else DEFAULT_UPSTREAM
            if ingress.default_backend and not ingress.paths and everywhere.is_default:
                everywhere = Location("/", False, upstream, annotations, ingress, is_catch_all=True)
                self.servers[DEFAULT_SERVER].locations = [everywhere]
            for host in ingress.hosts:
                root = Location("/", False, upstream, annotations, ingress, is_default=True)
                self.servers.setdefault(host or DEFAULT_SERVER, Server([root]))

    def describe_servers(self):
        """The second half of createServers: the first Ingress with a setting decides for the host."""
        for ingress in self.primaries:
            annotations = self.annotations[ingress.key]
            for host in ingress.hosts:
                server = self.servers[host or DEFAULT_SERVER]
                server.aliases = server.aliases or annotations.items("server-alias")
                server.snippet = server.snippet or annotations.text("server-snippet")
                server.is_passed_through |= annotations.is_on("ssl-passthrough")
                if ingress.tls_hosts and not server.certificate:
                    # extractTLSSecretName also takes a Secret of other hosts whose certificate is valid for this one.
                    is_covered = any(covers(name, host) for name in self.certified_hosts())
                    server.certificate = "own" if ingress.has_secret and is_covered else "default"
        for server in self.servers.values():
            server.aliases = sorted(set(server.aliases) - set(self.servers))

    def certified_hosts(self):
        """Returns the names in the certificate `own`."""
        return sorted({host for ingress in self.ingresses for host in ingress.tls_hosts})

    def add_path(self, ingress, path):
        """getBackendServers"""
        annotations = self.annotations[ingress.key]
        server = self.servers.get(path.host) or self.servers[DEFAULT_SERVER]
        server.ciphers = server.ciphers or annotations.text("ssl-ciphers")
        if not server.client_authentication and annotations.text("auth-tls-secret"):
            server.client_authentication = annotations
        name = upstream_name(ingress, path.service, path.port)
        if self.upstreams[name].is_canary:
            return
        # SetDefaultNGINXPathType makes Prefix of ImplementationSpecific.
        new = Location(path.path, path.kind == "Exact", name, annotations, ingress)
        # Only the first location with the path is looked at.
        old = next((it for it in server.locations if it.path == new.path), None)
        if not old or old.is_exact != new.is_exact:
            server.locations.append(new)
        elif old.is_default:
            server.locations[server.locations.index(old)] = new
        if any(it is new for it in server.locations):
            server.has_www_redirect |= annotations.is_on("from-to-www-redirect")
        if annotations.text("affinity") == "cookie":
            self.upstreams[name].affinity = annotations

    def merge_canary(self, ingress):
        """mergeAlternativeBackends"""
        for path in ingress.paths:
            name = upstream_name(ingress, path.service, path.port)
            server = self.servers.get(path.host or DEFAULT_SERVER)
            if not server or name not in self.upstreams:
                continue
            is_merged = False
            for location in server.locations:
                if location.upstream == name:
                    break
                primary = self.upstreams.get(location.upstream)
                is_same = (location.path, location.is_exact) == (path.path, path.kind == "Exact")
                if is_same and primary and location.upstream != DEFAULT_UPSTREAM and not primary.is_canary:
                    primary.alternatives.append(name)
                    if self.annotations[ingress.key].text("affinity-canary-behavior") != "legacy":
                        self.upstreams[name].affinity = primary.affinity
                    is_merged = True
            else:
                if not is_merged:
                    del self.upstreams[name]

    def use_default_backend(self, location):
        """The end of getBackendServers: the annotation default-backend, for errors and for a Service without pods."""
        if location.upstream == DEFAULT_UPSTREAM:
            return
        is_empty = not self.upstreams[location.upstream].peers
        if (is_empty or location.annotations.text("custom-http-errors")) and location.annotations.text("default-backend"):
            service = f"{location.ingress.namespace}/{location.annotations.text('default-backend')}"
            location.error_upstream = "custom-" + service.replace("/", "-")
            self.upstreams[location.error_upstream] = Upstream(self.peers(service))
            if is_empty:
                # It is a copy of the empty upstream, with its canary.
                copy = replace(self.upstreams[location.upstream], peers=self.peers(service))
                location.upstream = f"{location.error_upstream}-{location.upstream}"
                self.upstreams[location.upstream] = copy

    def www_redirects(self):
        """BuildRedirects: returns the host that each redirected host leads to."""
        hosts = [host for host, server in sorted(self.servers.items()) if server.has_www_redirect]
        redirects = {host.removeprefix("www.") if host.startswith("www.") else f"www.{host}": host for host in hosts}
        return {source: host for source, host in redirects.items() if source not in self.servers}

    def certificates(self):
        """configureCertificates: returns the certificate of each name that has one."""
        names = {}
        for host, server in sorted(self.servers.items()):
            if server.certificate and host != DEFAULT_SERVER:
                names[host] = server.certificate
                valid = self.certified_hosts() if server.certificate == "own" else []
                names |= {alias: "own" for alias in server.aliases if any(covers(name, alias) for name in valid)}
        for source, host in self.www_redirects().items():
            if self.servers[host].certificate == "own" and any(covers(name, source) for name in self.certified_hosts()):
                names[source] = "own"
        return names


def upstream_name(ingress, service, port=80):
    return f"{ingress.namespace}-{service}-{port}"


def covers(name, host):
    """Returns whether a name in a certificate is valid for a host."""
    return name == host or name == "*." + host.partition(".")[2]


def update_locations(locations):
    """updateServerLocations: adds a slash to prefixes, and locations for the paths as they are."""
    exact = {it.path for it in locations if it.is_exact}
    updated = []
    for location in locations:
        if location.path != "/":
            location.ingress_path = location.path
        if location.path == "/" or location.is_exact or location.needs_expressions():
            updated.append(location)
            continue
        updated.append(replace(location, path=location.path.removesuffix("/") + "/"))
        if location.path not in exact:
            updated.append(replace(location, is_exact=True))
    return updated
