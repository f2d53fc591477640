"""Compares the JSON schemas with what Postern accepts."""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from common import HERE, ROOT, documents, postern
from jsonschema import Draft7Validator

RELEASED = ROOT / "operator/cli/tests/repository/released"


class Schemas(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([sys.executable, "-B", ROOT / "charts/release/pack/schemas.py", folder], check=True)
            cls.validators = {path.stem: Draft7Validator(json.loads(path.read_text())) for path in Path(folder).iterdir()}

    def test_schemas_are_valid(self) -> None:
        for validator in self.validators.values():
            Draft7Validator.check_schema(validator.schema)

    def test_samples_of_releases_are_accepted(self) -> None:
        used = set()
        for path in [*RELEASED.glob("*/*.yaml"), ROOT / "docs/quickstart.tests.yaml", HERE / "health.yaml"]:
            for document in documents(path):
                name = "tests" if isinstance(document, list) else f"{document['kind'].lower()}_v1alpha1"
                if name in self.validators:
                    used.add(name)
                    self.validators[name].validate(document)
        self.assertEqual(used, set(self.validators))

    def test_schema_and_program_agree_on_mistakes(self) -> None:
        target = {"group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "web"}
        for is_valid, fields in (
            (True, {"requestBody": {"max": 1024}}),
            (True, {"requestBody": {"max": "1Mi"}, "retry": None}),
            (True, {"compression": {"minBytes": None}}),
            (False, {"requestBody": None}),
            (False, {"requestBdy": {"max": "1Mi"}}),
            (False, {"requestBody": {"max": "1 MB"}}),
            (False, {"targetRefs": [target | {"section": "http"}]}),
            (False, {"enforce": ["everything"]}),
            (False, {"enforce": ["compression", "compression"]}),
        ):
            spec = {"targetRefs": [target], "compression": {}, **fields}
            metadata = {"name": "limits", "namespace": "cafe"}
            policy = {"apiVersion": "postern.dev/v1alpha1", "kind": "TrafficPolicy", "metadata": metadata, "spec": spec}
            with self.subTest(fields):
                self.assertEqual(self.validators["trafficpolicy_v1alpha1"].is_valid(policy), is_valid)
                result = postern("status", "-f", ROOT / "docs/quickstart.yaml", "-f", "-", stdin=json.dumps(policy))
                self.assertEqual(result.returncode == 0, is_valid, result)

    def test_schema_of_tests_has_the_names_that_the_program_lists(self) -> None:
        validator = self.validators["tests"]
        case = validator.schema["definitions"]["request"]["properties"]
        expect = case["expect"]["properties"]
        for names, mistake in (
            (case, {"unknown": 1}),
            (expect, {"expect": {"unknown": 1}}),
            (expect["protection"]["enum"], {"expect": {"protection": "unknown"}}),
            (expect["settings"]["propertyNames"]["enum"], {"expect": {"settings": {"unknown": 1}}}),
            (validator.schema["definitions"]["verdict"]["enum"], {"expect": {"verdict": "unknown"}}),
        ):
            tests = [{"request": "GET http://cafe.localhost/", "expect": {"status": 404}, **mistake}]
            with self.subTest(mistake):
                self.assertFalse(validator.is_valid(tests))
                error = postern("test", "-f", ROOT / "docs/quickstart.yaml", "-", stdin=json.dumps(tests)).stderr
                self.assertCountEqual(re.findall(r"one of (\w+(?:, \w+)*)", error)[0].split(", "), names)

    def test_entries_with_every_have_the_fields_of_the_program(self) -> None:
        validator = self.validators["tests"]
        fields = validator.schema["definitions"]["every"]["properties"]
        entry = {"every": {"host": "cafe.localhost"}, "expect": {"namespace": "cafe"}}
        validator.validate([entry])
        for names, mistake in (
            (fields, {"unknown": {"unknown": 1}}),
            (fields["expect"]["properties"], {"expect": {"unknown": 1}}),
            (validator.schema["definitions"]["selector"]["properties"], {"every": {"unknown": 1}}),
        ):
            tests = [entry | mistake]
            with self.subTest(mistake):
                self.assertFalse(validator.is_valid(tests))
                error = postern("test", "-f", ROOT / "docs/quickstart.yaml", "-", stdin=json.dumps(tests)).stderr
                self.assertCountEqual(re.findall(r"one of (\w+(?:, \w+)*)", error)[0].split(", "), names)
