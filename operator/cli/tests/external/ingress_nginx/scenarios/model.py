"""The words that scenarios are written in. In every text, `@ns` is the scenario's own namespace and `@host` its own host."""

import base64
from dataclasses import dataclass, field, replace
from typing import Any

# A pod outside of any Service, and the names that the test's DNS server has for it and for a second one.
OUTSIDE = "198.19.255.1"
OUTSIDE_NAMES = {"one.outside.test": OUTSIDE, "two.outside.test": "198.19.255.2"}


@dataclass(frozen=True)
class Ingress:
    """An Ingress. A rule is `[HOST]PATH [SERVICE[:PORT] [PATHTYPE]]`, where the host `-` is none. Without a path, it has no `http`."""

    rules: tuple[str, ...]
    annotations: dict[str, str]
    name: str = "main"
    # Replaces fields of the spec. None removes one.
    spec: dict[str, Any] = field(default_factory=dict)
    # A reload that adds it has to wait, and so would the edits of other scenarios in the same process.
    has_error: bool = False

    def named(self, name: str) -> "Ingress":
        """The name may begin with a namespace."""
        return replace(self, name=name)

    def having(self, **spec: Any) -> "Ingress":
        return replace(self, spec=self.spec | spec)

    def annotated(self, **annotations: object) -> "Ingress":
        return replace(self, annotations=self.annotations | dashed(annotations))

    def with_error(self) -> "Ingress":
        return replace(self, has_error=True)

    def tls(self, *hosts: str, secret: str = "own") -> "Ingress":
        """The Secret `own` exists without being declared, and is valid for the scenario's host and its subdomains."""
        return self.having(tls=[{"hosts": list(hosts or ["@host"]), "secretName": secret}])


@dataclass(frozen=True)
class Service:
    """A Service. Those that rules name exist with one pod without being declared, except for `missing`."""

    name: str
    pods: int = 1
    # Pods of another generation have other addresses.
    generation: int = 0
    external_name: str = ""
    has_ports: bool = True
    has_hints: bool = False


@dataclass(frozen=True)
class Certificate:
    """A Secret with a certificate for the hosts, its key and the CA. The fact `certificate` is its label, or else its name."""

    name: str
    hosts: tuple[str, ...]
    label: str = ""


@dataclass(frozen=True)
class Data:
    """A ConfigMap or a Secret, or a Namespace with its labels."""

    kind: str
    name: str
    data: dict[str, str]


@dataclass(frozen=True)
class Gone:
    """Deletes an object."""

    kind: str
    name: str


@dataclass(frozen=True)
class Controller:
    """Keys of the controller's ConfigMap, and its arguments. Scenarios that agree on them share a process, unless they are alone."""

    settings: dict[str, str] = field(default_factory=dict)
    arguments: tuple[str, ...] = ()
    is_alone: bool = False


@dataclass(frozen=True)
class Ask:
    """A request, and claims about what comes of it: `FACT = TEXT`, `FACT ~ PATTERN`, `FACT !~ PATTERN`, `FACT >= NUMBER`, `no FACT`.

    requests.py lists the facts.
    """

    url: str
    headers: tuple[str, ...] = ()
    claims: tuple[str, ...] = ()
    method: str = "GET"
    body: str = ""
    port: int = 0
    # By default, it is the host. An empty one is not sent.
    sni: str | None = None
    has_certificate: bool = False
    # The client's address and the destination port in a header of the PROXY protocol.
    proxied: tuple[str, int] | None = None
    # Whether it has the first cookie that the scenario was given.
    has_session: bool = False
    is_grpc: bool = False
    times: int = 1
    is_parallel: bool = False

    def gives(self, *claims: int | str) -> "Ask":
        """A number stands for the status."""
        return replace(self, claims=tuple(f"status = {claim}" if isinstance(claim, int) else claim for claim in claims))


Change = Ingress | Service | Certificate | Data | Gone


@dataclass
class Scenario:
    name: str
    title: str
    controller: Controller
    # Each phase changes objects while Postern runs, and then sends requests.
    phases: list[tuple[list[Change], list[Ask]]]

    @property
    def namespace(self) -> str:
        return self.name.translate(str.maketrans("/_ ", "---"))

    def errors_added_by(self, phase: int) -> list[str]:
        """Returns the names of the Ingresses for which the reload of a phase has to wait."""
        changes = [change for changes, _ in self.phases[phase : phase + 1] for change in changes]
        return [change.name for change in changes if phase and isinstance(change, Ingress) and change.has_error]

    @property
    def is_alone(self) -> bool:
        return self.controller.is_alone or any(map(self.errors_added_by, range(len(self.phases))))

    def filled(self, text: str) -> str:
        return text.replace("@ns", self.namespace).replace("@host", f"{self.namespace}.test")


SCENARIOS: dict[str, Scenario] = {}


@dataclass
class Source:
    """Where expectations come from. For a file of upstream's test/e2e, a scenario's number is the position of the test in it."""

    path: str

    def __call__(self, number: int | str, title: str, *steps: Change | Controller | Ask) -> None:
        parts = [step for step in steps if isinstance(step, Controller)]
        settings = {key: value for part in parts for key, value in part.settings.items()}
        controller = Controller(settings, sum((part.arguments for part in parts), ()), any(part.is_alone for part in parts))
        phases: list[tuple[list[Change], list[Ask]]] = [([], [])]
        for step in steps:
            if isinstance(step, Ask):
                assert step.claims, f"{title}: a request claims nothing"
                phases[-1][1].append(step)
            elif not isinstance(step, Controller):
                if phases[-1][1]:
                    phases.append(([], []))
                phases[-1][0].append(step)
        name = f"{self.path} {number}"
        assert name not in SCENARIOS and phases[-1][1], f"{name} is there twice, or does not end with a request"
        SCENARIOS[name] = Scenario(name, title, controller, phases)


def dashed(values: dict[str, object]) -> dict[str, str]:
    return {key.replace("_", "-"): str(value).lower() if isinstance(value, bool) else str(value) for key, value in values.items()}


def ingress(*rules: str, **annotations: object) -> Ingress:
    """By default, the prefix `/` of the scenario's host leads to the Service `app`."""
    return Ingress(rules or ("/",), dashed(annotations))


def config(**settings: object) -> Controller:
    return Controller(dashed(settings))


def arguments(*words: str) -> Controller:
    return Controller(arguments=words)


def get(url: str = "/", *headers: str, **fields: Any) -> Ask:
    """The URL is a target on the scenario's host, or begins with another host."""
    return Ask("http://" + "@host" * url.startswith("/") + url, headers, **fields)


def https(url: str = "/", *headers: str, **fields: Any) -> Ask:
    return Ask("https://" + "@host" * url.startswith("/") + url, headers, **fields)


def basic(credentials: str) -> str:
    return "Authorization: Basic " + base64.b64encode(credentials.encode()).decode()


ALONE = Controller(is_alone=True)
SNIPPETS = config(allow_snippet_annotations=True, annotations_risk_level="Critical")
NO_SNIPPETS = config(annotations_risk_level="Critical")
FORWARDED = config(use_forwarded_headers=True)
PROXIED = config(use_proxy_protocol=True)
PASSTHROUGH = arguments("--enable-ssl-passthrough")
OK = get().gives(200, "service = app")
APP = {"service": {"name": "app", "port": {"number": 80}}}
# bcrypt of `sesame`.
HASH = "$2a$04$abcdefghijklmnopqrstuuinwY/tkBVrn3xrxQI/TgnMHhkvl85RW"
USERS = Data("Secret", "users", {"auth": f"ann:{HASH}\n"})
PASSWORD = ingress(auth_type="basic", auth_secret="users", auth_realm="staff only")
# The first is in that Secret, and pods accept the second at any path with `verify` or `auth`.
ANN, BOB = basic("ann:sesame"), basic("bob:builder")
LOGIN = ingress(auth_url=f"http://{OUTSIDE}/verify", auth_signin="http://$host/start")
