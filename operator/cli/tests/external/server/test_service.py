"""The guide to running on a server, its unit, and what a supervisor relies on."""

import re
import socket
from pathlib import Path

from machine import POSTERN, SHOP, Machine, get
from test_changes import DEV, get_as, user

GUIDE = (Path(__file__).parents[5] / "docs/guides/server.md").read_text()
INIT = f"postern init --host {SHOP}=http://127.0.0.1:3000"
PRODUCTION = "postern serve -f postern.yaml --production"


def blocks(language: str) -> str:
    """Returns the guide's code in a language, with a closed port of the namespace as its CA."""
    code = "".join(re.findall(rf"^```{language}\n(.*?)^```", GUIDE, re.DOTALL | re.MULTILINE))
    return code.replace("\\\n", "").replace("--acme letsencrypt", "--acme https://127.0.0.1:14000/dir")


class Service(Machine):
    def redirect(self, address: str) -> str:
        return self.sh(f"curl -s -w '%{{redirect_url}}' -H 'host: {SHOP}' http://{address}/a")

    def test_commands_print_the_documented_output(self) -> None:
        for name, port in [("shop", 3000), ("wiki", 3001)]:
            self.application("127.0.0.1", port, f"Hello from the {name}\n")
            self.certificate(name, f"{name}.example.com")
        self.env["CURL_CA_BUNDLE"] = "wiki/fullchain.pem"
        examples = blocks("console").split("$ ")[1:]
        self.assertGreater(len(examples), 5)
        for example in examples:
            command, _, printed = example.partition("\n")
            if command.startswith("postern serve"):
                self.serve(command)
                self.assertNotIn("warning", self.read("log"))
            else:
                self.assertIn(printed, self.sh(command))
        self.serve(blocks("sh").splitlines()[0])

    def test_unit_is_valid_and_its_commands_start_and_reload(self) -> None:
        unit = blocks("ini").replace("/usr/local/bin/postern", str(POSTERN))
        self.write("postern.service", unit)
        # Unknown settings are only reported, with exit code 0.
        self.assertNotIn("postern.service", self.sh("env -u NOTIFY_SOCKET systemd-analyze verify ./postern.service"))
        settings = dict(re.findall(r"^(\w+)=(.*)", unit, re.MULTILINE))
        self.sh(f"{INIT} etc")
        self.supervise("@manager")
        start = settings["ExecStart"].replace("/etc/postern", "etc").replace("/var/lib/postern", "state")
        self.env["MAINPID"] = str(self.serve(start))
        self.assertEqual(self.redirect("127.0.0.2"), f"https://{SHOP}/a")
        self.sh(settings["ExecReload"])
        self.says("SIGHUP: reloading")
        self.assertEqual(self.redirect("127.0.0.3"), f"https://{SHOP}/a")

    def test_password_covers_all_routes_of_its_listener(self) -> None:
        self.application("127.0.0.1", 3000, "app")
        self.application("127.0.0.1", 3001, "wiki")
        self.sh(f"{INIT} --host wiki.example.com=http://127.0.0.1:3001")
        route = next(text for text in self.read("postern.yaml").split("---") if "sectionName: shop" in text)
        route = route.replace("{ name: shop }", "{ name: api }").replace("- backendRefs", "- matches: [{path: {value: /api}}]\n      backendRefs")
        self.write("postern.yaml", self.read("postern.yaml") + blocks("yaml") + "---" + route)
        self.write("staff.htpasswd", user("ada"))
        self.serve(f"{DEV} -f postern.yaml --secret default/staff:auth=staff.htpasswd")
        self.assertEqual([get(), get(path="/api"), get_as("ada"), self.sh("curl -sk https://wiki.example.com/")], [401, 401, "app", "wiki"])
        self.assertNotIn("warning", self.read("log"))

    def test_production_does_not_start_without_every_port(self) -> None:
        self.sh(INIT)
        with socket.create_server(("127.0.0.1", 443)):
            self.assertIn("for port 443", self.sh(PRODUCTION, 1))
        gateway = self.read("postern.yaml").split("---")[0].replace("name: web", "name: other")
        for text, cause in [(gateway, "not all could be opened"), (gateway.replace("port:", "prot:"), "is invalid")]:
            self.write("other.yaml", text)
            self.assertIn(cause, self.sh(f"{PRODUCTION} -f other.yaml", 1))
        self.assertIn("has no effect", self.sh(f"{PRODUCTION} --bind 80=0.0.0.0:80 --bind '80=[::]:80'", 2))
        self.manager.setblocking(False)
        self.assertRaises(BlockingIOError, self.manager.recv, 100)

    def test_production_applies_all_parameters(self) -> None:
        self.sh(INIT)
        reference = "  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: web}}\n"
        parameters = "---\n{apiVersion: postern.dev/v1alpha1, kind: PosternParameters, metadata: {name: web},\n"
        parameters += " spec: {dataPlane: {trustedProxies: [127.0.0.0/8], clientAddress: {from: TrustedProxies}}}}\n"
        self.write("postern.yaml", self.read("postern.yaml").replace("  listeners:", reference + "  listeners:") + parameters)
        self.serve(f"{PRODUCTION} --access-log")
        self.sh("curl -s -H 'x-forwarded-for: 127.1.2.3' http://127.0.0.1/")
        self.says("127.1.2.3")

    def test_sighup_opens_a_port_that_has_become_free(self) -> None:
        self.sh(INIT)
        with socket.create_server(("127.0.0.1", 8080)):
            server = self.serve("postern serve -f postern.yaml --dev")
        self.sh(f"kill -HUP {server}")
        self.says("http://127.0.0.1:8080")
        self.assertEqual(self.redirect("127.0.0.1:8080"), f"https://{SHOP}/a")
