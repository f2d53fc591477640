"""What changes while `serve` runs: addresses, certificates, passwords, variables and kustomizations."""

import base64
import hashlib
import ssl
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

from machine import HOSTS, SHOP, Machine, get, presented

DEV = "postern serve --dev --bind 443=443"
PAIR = f"--secret default/{SHOP}:tls.crt=tls/fullchain.pem --secret default/{SHOP}:tls.key=tls/privkey.pem"
POLICY = """---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: staff}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: shop}]
  authentication: {anyOf: [{basic: {secretRef: {name: staff}}}]}
"""
PINNED = """apiVersion: postern.dev/v1alpha1
kind: BackendPolicy
metadata: {name: shop}
spec:
  targetRefs: [{group: "", kind: Service, name: shop}]
  tls: {verify: Pinned, fingerprints: ["SHA-256"]}
"""


def user(name: str) -> str:
    return f"{name}:{{SHA}}{base64.b64encode(hashlib.sha1(b'secret').digest()).decode()}\n"


def get_as(name: str) -> str | int:
    return get("authorization: Basic " + base64.b64encode(f"{name}:secret".encode()).decode())


class Changes(Machine):
    def setUp(self) -> None:
        super().setUp()
        self.application("127.0.0.2", 3000, "old")
        self.application("127.0.0.3", 3000, "new")
        self.sh(f"postern init --host {SHOP}=http://127.0.0.2:3000")

    def test_backend_may_be_absent_and_moves(self) -> None:
        self.serve(f"{DEV} -f postern.yaml --backend default/shop=http://app:3000")
        self.says("cannot resolve the backend `app`")
        self.assertEqual(get(), 503)
        self.write("hosts", HOSTS + "127.0.0.2 app\n")
        self.until(lambda: get() == "old")
        self.sh("sed -i s/127.0.0.2/app/ postern.yaml")
        self.serve(f"{DEV} -f postern.yaml")
        self.until(lambda: get() == "old")
        self.write("hosts", HOSTS + "127.0.0.3 app\n")
        self.until(lambda: get() == "new")

    def test_name_does_not_lead_to_a_special_address(self) -> None:
        self.write("hosts", HOSTS + "0.0.0.0 app\n")
        self.application("127.0.0.1", 3000, "local")
        self.sh("sed -i s/127.0.0.2/app/ postern.yaml")
        self.serve(f"{DEV} -f postern.yaml")
        self.says("gets no requests at 0.0.0.0")
        self.assertEqual(get(), 503)

    def test_https_backend_gets_no_cleartext(self) -> None:
        self.write("hosts", HOSTS + "127.0.0.2 app\n")
        self.sh(f"postern init tls --host {SHOP}=https://app:3000")
        self.serve(f"{DEV} -f tls")
        self.until(lambda: get() == 502)

    def test_certificate_is_replaced_without_a_failed_handshake(self) -> None:
        first, second, third = (self.certificate(f"archive/{number}") for number in range(3))
        self.sh("mkdir live tls; ln -s $PWD/archive/0/* live; ln -s $PWD/live/* tls")
        self.serve(f"postern serve -f postern.yaml --production {PAIR}")
        done = threading.Event()

        def keep_asking() -> None:
            while not done.wait(0.02):
                self.assertEqual(get(), "old")

        with ThreadPoolExecutor() as pool:
            client = pool.submit(keep_asking)
            try:
                self.sh("ln -sf $PWD/archive/1/privkey.pem live")
                self.says("does not match")
                self.assertEqual(presented(), first)
                self.sh("ln -sf $PWD/archive/1/fullchain.pem live")
                self.until(lambda: presented() == second)
                self.sh("cat archive/2/fullchain.pem >tls/fullchain.pem; rm tls/privkey.pem")
                self.says("no PEM private key")
                self.assertEqual(presented(), second)
                self.sh("cp archive/2/privkey.pem tls")
                self.until(lambda: presented() == third)
            finally:
                done.set()
            client.result()

    def test_passwords_are_revoked_and_fail_closed(self) -> None:
        self.write("policy.yaml", POLICY)
        self.write("users", user("ada"))
        self.serve(f"{DEV} -f . --secret default/staff:auth=users")
        self.assertEqual([get_as("ada"), get_as("bob")], ["old", 401])
        self.write("users", user("bob"))
        self.until(lambda: [get_as("ada"), get_as("bob")] == [401, "old"])
        self.sh("rm users; mkfifo users")
        self.until(lambda: get_as("bob") == 500)

    def test_variables_are_read_again_unless_they_are_broken(self) -> None:
        self.sh("sed -i 's/127.0.0.2/${APP}/' postern.yaml; echo APP=127.0.0.2 >values")
        self.serve(f"{DEV} -f postern.yaml --var-file values")
        for text, cause in [("OTHER=127.0.0.3\n", "`values` has lost APP"), ("APP is 127.0.0.3\n", "line 1")]:
            self.write("values", text)
            self.says(cause)
            self.assertEqual(get(), "old")
        self.write("values", "APP=127.0.0.3\n")
        self.until(lambda: get() == "new")

    def test_edit_without_an_event_in_the_folder_applies(self) -> None:
        self.sh("mkdir outside links hard chain; mv postern.yaml outside; ln outside/postern.yaml hard")
        self.sh("ln -s ../outside/postern.yaml links; ln -s ../links/postern.yaml chain")
        text = self.read("outside/postern.yaml")
        self.write("outside/next.yaml", text.replace("127.0.0.2", "127.0.0.3"))
        for path, edit in [
            ("hard", "cat outside/next.yaml >outside/postern.yaml"),
            ("chain/postern.yaml", "ln -sf ../outside/next.yaml links/postern.yaml"),
        ]:
            self.write("outside/postern.yaml", text)
            self.serve(f"{DEV} -f {path}")
            self.assertEqual(get(), "old")
            self.sh(edit)
            self.until(lambda: get() == "new")

    def test_mounted_file_is_followed_once_its_writer_has_finished(self) -> None:
        text = self.read("postern.yaml")
        self.write("postern.yaml", text + POLICY)
        self.write("users", user("ada"))
        self.sh("mkdir 'a volume'; touch 'a volume/all.yaml'; mount --bind postern.yaml 'a volume/all.yaml'")
        self.addCleanup(self.sh, "umount 'a volume/all.yaml'")
        self.serve(f"{DEV} -f 'a volume/all.yaml' --secret default/staff:auth=users")
        with (self.folder / "postern.yaml").open("w", buffering=1) as file:
            file.write(text.replace("127.0.0.2", "127.0.0.3"))
            self.says("all.yaml` is still open for writing")
            self.assertEqual([get(), get_as("ada")], [401, "old"])
            file.write(POLICY)
        self.until(lambda: get_as("ada") == "new")
        self.sh("sed -i s/127.0.0.3/127.0.0.2/ postern.yaml")
        self.says("is mounted from a file that was replaced")

    def test_hard_link_is_followed_once_its_writer_has_finished(self) -> None:
        text = self.read("postern.yaml")
        self.write("postern.yaml", text + POLICY)
        self.write("users", user("ada"))
        self.sh("mkdir served; ln postern.yaml served/all.yaml")
        self.serve(f"{DEV} -f served/all.yaml --secret default/staff:auth=users")
        self.until(lambda: get_as("ada") == "old")
        with (self.folder / "postern.yaml").open("w", buffering=1) as file:
            file.write(text.replace("127.0.0.2", "127.0.0.3"))
            self.says("all.yaml` is still open for writing")
            self.assertEqual([get(), get_as("ada")], [401, "old"])
            file.write(POLICY)
        self.until(lambda: get_as("ada") == "new")

    def test_metric_has_the_expiry_of_the_served_certificate(self) -> None:
        self.certificate("tls")
        self.serve(f"postern serve -f postern.yaml --production {PAIR} --admin 127.0.0.1:9000")
        expiry = ssl.cert_time_to_seconds(self.sh("openssl x509 -in tls/fullchain.pem -noout -enddate").strip().split("=")[1])
        series = f'postern_certificate_expiry_timestamp_seconds{{namespace="default",secret="{SHOP}"}} {expiry}\n'
        self.assertIn(series, self.sh("curl -s 127.0.0.1:9000/metrics"))

    def test_status_says_why_an_order_has_failed(self) -> None:
        ca = "--state state --acme https://127.0.0.1:14000/dir --acme-accept-terms"
        self.serve(f"postern serve -f postern.yaml --production {ca} --admin 127.0.0.1:9000")
        self.until(lambda: "its order failed: the request to https://127.0.0.1:14000/dir" in self.sh("curl -s 127.0.0.1:9000/status"))
        self.assertNotIn("create it", self.sh("curl -s 127.0.0.1:9000/status"))

    def test_self_signed_application_is_reached_as_init_says(self) -> None:
        self.certificate("app", "app.test")
        self.assertIn("verify: Pinned", self.sh(f"postern init pinned --host {SHOP}=https://127.0.0.1:8443", 2))
        self.sh(f"postern init pinned --host {SHOP}=http://127.0.0.1:8443")
        fingerprint = self.sh("openssl x509 -in app/fullchain.pem -noout -fingerprint -sha256").strip().split("=")[1]
        self.write("pinned/policy.yaml", PINNED.replace("SHA-256", fingerprint))
        command = "openssl s_server -quiet -www -accept 127.0.0.1:8443 -cert app/fullchain.pem -key app/privkey.pem"
        application = self.enterContext(subprocess.Popen(command.split(), cwd=self.folder))
        self.addCleanup(application.kill)
        self.serve(f"{DEV} -f pinned")
        self.until(lambda: "s_server" in str(get()))

    def test_marks_and_line_ends_change_nothing(self) -> None:
        certificate = self.certificate("tls")
        clean = {name: self.read(name) for name in ["postern.yaml", "tls/fullchain.pem", "tls/privkey.pem"]}
        clean |= {"policy.yaml": POLICY, "users": user("ada")}
        for start, newline, end in [("\ufeff", "\n", ""), ("", "\r\n", ""), ("", "\n", "\n \n"), ("\ufeff", "\r\n", "\r\n\r\n")]:
            for name, text in clean.items():
                self.write(name, start + text.replace("\n", newline) + end)
            self.write(
                "secrets",
                self.secret(SHOP, {"tls.crt": "tls/fullchain.pem", "tls.key": "tls/privkey.pem"})
                + self.secret("staff", {"auth": "users"}),
            )
            for secrets in [f"{PAIR} --secret default/staff:auth=users", "-f secrets"]:
                self.serve(f"postern serve --production -f . {secrets}")
                self.assertEqual([presented(), get(), get_as("ada")], [certificate, 401, "old"], repr(start + newline + end))
                self.stop()

    def test_secret_outside_of_git_is_no_change(self) -> None:
        self.certificate("tls")
        self.sh("mkdir k8s; mv postern.yaml k8s; git init -qb main; git add k8s")
        self.sh("git -c user.name=test -c user.email=test@example.com commit -qm Add")
        self.write("k8s/secret.yaml", self.secret(SHOP, {"tls.crt": "tls/fullchain.pem", "tls.key": "tls/privkey.pem"}))
        self.assertIn("write `main:k8s`", self.sh("postern diff main k8s", 3))
        self.sh("postern diff main:k8s k8s", 1)
        self.sh("postern diff main:k8s k8s --assume-secrets")
