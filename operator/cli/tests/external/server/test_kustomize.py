"""`serve -k` while its inputs are written. A script stands in for Kustomize."""

from machine import SHOP, Machine, get
from test_changes import DEV, POLICY, get_as, user

SERVE = f"{DEV} -k overlay"
# Without /proc, writers are as invisible as those of another user.
UNPRIVILEGED = f"unshare --mount sh -c 'mount -t tmpfs none /proc && exec {SERVE}'"
KUSTOMIZE = """#!/bin/sh -e
cat base/postern.yaml base/policy.yaml
echo "---\n{apiVersion: v1, kind: Secret, metadata: {name: staff}, data: {auth: '$(base64 -w0 base/users)'}}"
. ./afterwards
"""
BASE = """resources: [postern.yaml, policy.yaml]
secretGenerator: [{name: staff, files: [auth=users], options: {disableNameSuffixHash: true}}]
configMapGenerator: [{name: app, literals: [LOG=../log]}]
"""
FIRST_HALF = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n"


class Kustomize(Machine):
    def setUp(self) -> None:
        super().setUp()
        self.application("127.0.0.2", 3000, "old")
        self.application("127.0.0.3", 3000, "new")
        self.write("bin/kustomize", KUSTOMIZE)
        self.sh(f"postern init base --host {SHOP}=http://127.0.0.2:3000; chmod +x bin/kustomize; touch afterwards")
        self.write("overlay/kustomization.yaml", "resources: [../base]\n")
        self.write("base/kustomization.yaml", BASE)
        self.write("base/policy.yaml", POLICY)
        self.write("base/users", user("ada"))

    def test_emptied_manifest_keeps_its_guard(self) -> None:
        self.serve(SERVE)
        self.write("base/policy.yaml", "---\n")
        self.says("policy.yaml` is empty")
        self.assertEqual([get(), get_as("ada")], [401, "old"])

    def test_emptied_password_file_revokes_everybody(self) -> None:
        self.serve(SERVE)
        self.assertEqual(get_as("ada"), "old")
        self.write("base/users", "")
        self.until(lambda: get_as("ada") == 500)

    def test_reload_waits_for_an_invisible_writer(self) -> None:
        self.serve(UNPRIVILEGED)
        with (self.folder / "base/policy.yaml").open("w", buffering=1) as file:
            file.write(FIRST_HALF)
            self.sh("sed -i s/127.0.0.2/127.0.0.3/ base/postern.yaml")
            self.says("policy.yaml` is still open for writing")
            self.assertEqual([get(), get_as("ada")], [401, "old"])
            file.write(POLICY)
        self.until(lambda: get_as("ada") == "new")
        self.assertNotIn("lost protection", self.read("log"))

    def test_start_waits_for_a_writer(self) -> None:
        with (self.folder / "base/policy.yaml").open("w", buffering=1) as file:
            file.write(FIRST_HALF)

            def finish() -> None:
                self.says("policy.yaml`, which is still open for writing")
                file.write(POLICY)
                file.close()

            self.serve(SERVE, finish)
        self.assertEqual(get(), 401)

    def test_script_whose_input_changes_runs_again_and_may_fail_later(self) -> None:
        self.sh("mv base/policy.yaml whole")
        self.write("base/policy.yaml", FIRST_HALF)
        self.write("afterwards", "[ ! -e whole ] || mv whole base/policy.yaml\n")
        server = self.serve(SERVE)
        self.assertEqual(get(), 401)
        self.sh(f"echo false >afterwards; kill -HUP {server}")
        self.says("`kustomize build overlay` failed")
        self.assertEqual([get(), get_as("ada")], [401, "old"])

    def test_failed_build_is_repeated_without_a_change(self) -> None:
        self.serve(SERVE)
        self.write("afterwards", "false\n")
        self.sh("sed -i s/127.0.0.2/127.0.0.3/ base/postern.yaml")
        self.says("`kustomize build overlay` failed")
        self.assertEqual(get_as("ada"), "old")
        self.write("afterwards", "")
        self.until(lambda: get_as("ada") == "new")

    def test_script_runs_again_for_the_patch_of_a_plugin(self) -> None:
        self.write("base/kustomization.yaml", BASE + "transformers: [plugin.yaml]\n")
        self.write("base/plugin.yaml", "kind: PatchTransformer\npath: patch.yaml\n")
        self.write("afterwards", "test ! -e base/patch.yaml\n")
        self.serve(SERVE)
        self.write("base/patch.yaml", FIRST_HALF)
        self.says("`kustomize build overlay` failed")
