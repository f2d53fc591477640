"""Express, Django and Flask behind the cache, with sessions, static files and downloads as their documentation sets them up.

Each visitor has to get what the application gives that visitor directly, and assets with a lifetime have to be shared.
"""

import hashlib
import http.client
import os
import re
import shutil
from contextlib import closing
from dataclasses import dataclass, field
from http.cookies import SimpleCookie
from pathlib import Path

from rigs import Failure
from stage import Stage, expect, manifest, route, service

PROGRAMS = Path(__file__).with_name("cache_privacy_programs")
USERS = ("ada", "bob", "eve")
# The responses of all paths but the last depend on the user, be it only in a header.
PATHS = ("/me", "/me/download", "/me/report", "/static/page.html", "/assets/app.js")
POLICIES = ({}, {"defaultTTL": "1h", "ignoreCookies": ["_ga"]})
HTTP = {"name": "http", "port": 80, "protocol": "HTTP"}


@dataclass
class Visitor:
    """A browser without a cache of its own."""

    name: str
    cookies: dict[str, str] = field(default_factory=dict)
    hits: int = 0

    def ask(self, port: int, path: str, method: str = "GET", body: str | None = None) -> tuple[int, str, str | None]:
        """Returns the status, the body, and the header that the applications add for users who are logged in."""
        headers = {"Host": "localhost"}
        if self.cookies:
            headers["Cookie"] = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        if body:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
            client.request(method, path, body, headers)
            response = client.getresponse()
            for line in response.headers.get_all("Set-Cookie", []):
                self.cookies |= {name: cookie.coded_value for name, cookie in SimpleCookie(line).items()}
            self.hits += response.getheader("Cache-Status") == "postern; hit"
            return response.status, response.read().decode(), response.getheader("X-CSRF-Token")

    def log_in(self, port: int) -> None:
        token = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', self.ask(port, "/login")[1])
        form = f"username={self.name}&password=secret" + (f"&csrfmiddlewaretoken={token[1]}" if token else "")
        expect(f"the login of {self.name}", self.ask(port, "/login", "POST", form)[0], 302)


def write_files(stage: Stage) -> None:
    """Writes the applications and their files. Those of the users have one size and one time, as after a batch job."""
    shutil.copytree(PROGRAMS, stage.folder, dirs_exist_ok=True)
    files = {"static/page.html": "page", "assets/app.js": "script"} | {f"keys/{user}.txt": key_of(user) for user in USERS}
    for name, text in files.items():
        (stage.folder / name).parent.mkdir(exist_ok=True)
        os.utime(stage.write(name, text), (1_600_000_000, 1_600_000_000))


def key_of(user: str) -> str:
    return hashlib.sha256(user.encode()).hexdigest()


def differences(direct: int, cached: int) -> list[str]:
    """Lets users and two visitors without a login ask for everything twice, and returns what the cache has changed."""
    users = [Visitor(user) for user in USERS]
    for user in users:
        user.log_in(cached)
        expect(f"the file of {user.name}", user.ask(direct, "/me/download")[:2], (200, key_of(user.name)))
    visitors = [*users, Visitor("a visitor with a cookie", {"_ga": "1"}), Visitor("a visitor without cookies")]
    found = []
    for path in PATHS:
        for visitor in visitors * 2:
            got, right = visitor.ask(cached, path), visitor.ask(direct, path)
            if got != right:
                found.append(f"{visitor.name} gets {got!r:.200} for {path}, not {right!r:.200}")
    expect("users who have got the asset from the cache", [user.name for user in users if user.hits], list(USERS))
    return found


def check(stage: Stage) -> str:
    write_files(stage)
    found = []
    for name in ("express", "django", "flask"):
        backend = stage.port()
        gunicorn = ("gunicorn", "--bind", f"127.0.0.1:{backend}", f"{name}_site:app")
        stage.start(name, *(("node", "express_site.cjs", backend) if name == "express" else gunicorn), port=backend)
        for cache in POLICIES:
            spec = {"targetRefs": [{"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": name}], "cache": cache}
            policy = manifest("TrafficPolicy", name, "postern.dev/v1alpha1", spec=spec)
            port = stage.serve([HTTP], route("HTTPRoute", name), policy, *service(name, backend))[80]
            found += [f"{name} with {cache}: {it}" for it in dict.fromkeys(differences(backend, port))]
            stage.stop("postern")
        stage.stop(name)
    if found:
        raise Failure("\n".join(["the cache changes responses:", *found]))
    return "no visitor of Express, Django or Flask got the page, file or header of another, and assets were shared"
