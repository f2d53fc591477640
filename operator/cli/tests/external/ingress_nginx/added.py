"""The headers that nginx's configuration adds to responses. Only these may differ where a verdict speaks of added headers."""

import re
import shlex
from dataclasses import dataclass

from client import Exchange
from controller import Controller
from locations import config_map, cors
from template import hsts

Headers = set[tuple[str, str]]


@dataclass(frozen=True)
class Added:
    """The names in lower case with their values, by where the configuration has them."""

    of_controller: Headers
    of_server: Headers
    of_location: Headers

    def are_extra(self, name: str, before: list[str] | None, after: list[str] | None) -> bool:
        """Returns whether Postern has an added header where nginx has none, or the location's value for that of the ConfigMap."""
        ours = self.of_location if before else self.of_controller | self.of_server | self.of_location
        return has_all(ours, name, after) and (not before or has_all(self.of_controller, name, before))


def has_all(headers: Headers, name: str, values: list[str] | None) -> bool:
    return bool(values) and all((name, str(value)) in headers for value in values or [])


def of_directives(text: str) -> Headers:
    found = set()
    for directive, arguments in re.findall(r"(add_header|more_set_headers) ([^;]*);", text):
        words = shlex.split(arguments)
        pairs = [words[:2]] if directive == "add_header" else [word.split(": ", 1) for word in words if ": " in word]
        found |= {(name.lower(), value) for name, value in pairs}
    return found


def of_config_map(key: str) -> Headers:
    return {(name.lower(), value) for name, value in config_map(key).items()}


def for_request(controller: Controller, host: str, theirs: Exchange) -> Added:
    """Returns the headers of the location that nginx has chosen. If it has chosen none, those of all locations of the host count."""
    request, server = theirs.request, controller.servers.get(host)
    own = {("strict-transport-security", hsts(controller.settings))} if controller.settings.is_on("hsts") else set()
    for location in server.locations if server else []:
        if location.ingress and theirs.ingress in ("", location.ingress.key):
            text = "\n".join([location.annotations.text("configuration-snippet"), *cors(location.annotations)])
            origin = "*" if "set $http_origin *;" in text else dict(request.headers).get("Origin", "")
            own |= of_directives(text.replace("$http_origin", origin).replace("$host", request.host))
            own |= of_config_map(location.annotations.text("custom-headers"))
    return Added(of_config_map(controller.settings.text("add-headers")), of_directives(server.snippet if server else ""), own)
