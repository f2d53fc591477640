"""Runs scenarios with the expectations of ingress-nginx against `postern serve --ingress-drop-in`. `run POSTERN --scenarios` starts it.

Postern is set up as `from-ingress --controller` says. The run fails if a scenario differs unless known.py lists it and Postern gives
the verdict that is named there, and if Postern serves a request that upstream refuses.
"""

import argparse
import importlib
import json
import re
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from cluster import EDGE
from processes import TIMEOUT
from rigs import wait_for_ports, wait_until

from .known import KNOWN
from .model import SCENARIOS, Scenario, get, ingress
from .requests import OFFSET, Visitor, send
from .world import Objects, World, documents, installation, logged

OUTCOMES = SAME, ANNOUNCED, SILENT = "same", "differs with a verdict", "differs silently"


class Batch:
    """Scenarios with the same controller, which one Postern serves. They go through their phases together."""

    def __init__(self, world: World, postern: str, scenarios: list[Scenario]) -> None:
        self.world, self.postern, self.scenarios = world, postern, scenarios
        self.folder = world.folder / scenarios[0].namespace
        (self.folder / "input").mkdir(parents=True)
        self.objects = [Objects(world, scenario) for scenario in scenarios]
        self.visitors = [Visitor(world, scenario, self.folder / "serve.out") for scenario in scenarios]
        self.flags = ["-f", "input", "--ingress-drop-in"]
        self.verdicts: list[dict[str, str]] = []

    def write(self, phase: int) -> None:
        for objects in self.objects:
            for changes, _ in objects.scenario.phases[phase : phase + 1]:
                for change in changes:
                    objects.apply(change)
        if phase:
            # Its host shows that the phase is in force.
            self.objects[0].apply(ingress(f"phase-{phase}.test/ missing", temporal_redirect="http://ready.test").named("phase"))
        first = self.scenarios[0]
        text = first.filled(documents(installation(first.controller))) + "".join(objects.text() for objects in self.objects)
        (self.folder / "next").write_text(text)
        (self.folder / "next").replace(self.folder / "input/cluster.yaml")

    def convert(self, *flags: str) -> dict:
        command = [self.postern, "from-ingress", "-o", "json", *flags]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT, check=False)
        if not done.stdout:
            raise SystemExit(f"{self.scenarios[0].name}: {' '.join(command)}: {done.stderr}")
        result = json.loads(done.stdout)
        self.verdicts += [verdict for verdict in result["verdicts"] if verdict["verdict"] in ("changed", "unsupported")]
        return result

    def install(self) -> None:
        """Adds the objects that replace the controller, and the Secrets and flags that the chart makes of the values."""
        result = self.convert("-f", "input", "--controller", f"{EDGE}/controller")
        generated = [self.world.pair(key, "generated") for key in result["values"]["ingress"].get("selfSignedCertificates", [])]
        (self.folder / "input/postern.yaml").write_text(documents(result["objects"] + generated))
        for name, values in result["values"]["ingress"]["classes"].items():
            pairs = [re.sub("([A-Z])", r"-\1", key) + f"={value}" for key, value in values.items()]
            self.flags += ["--ingress-class", ",".join([name, *pairs]).lower()]

    def is_in_force(self, phase: int) -> bool:
        return send(self.world, get(f"phase-{phase}.test/"))["status"] == "302"

    def reload(self, phase: int, errors: Path) -> None:
        """Waits until a phase is in force, or, if it adds an error, until `serve` has named that and changed nothing."""
        self.write(phase)
        first = self.scenarios[0]
        if names := first.errors_added_by(phase):
            line = f"the reload waits: Ingress {first.namespace}/{names[0]} has an error"
            wait_until(f"`{line}`", lambda: line in errors.read_text(), TIMEOUT, pause=0.02, log=errors)
            if self.is_in_force(phase):
                raise SystemExit(f"{first.name}: phase {phase} is in force, although it adds an error")
        else:
            wait_until(f"phase {phase}", partial(self.is_in_force, phase), TIMEOUT, pause=0.02, log=errors)

    def run(self) -> None:
        self.write(0)
        self.install()
        errors = self.folder / "serve.err"
        with logged([self.postern, "serve", "--all-parameters", "--access-log", *self.flags], self.folder / "serve") as process:
            wait_for_ports("Postern", 80 + OFFSET, 443 + OFFSET, seconds=TIMEOUT, process=process, log=errors)
            for phase in range(max(len(scenario.phases) for scenario in self.scenarios)):
                if phase:
                    self.reload(phase, errors)
                with ThreadPoolExecutor(4) as pool:
                    list(pool.map(Visitor.go_through, self.visitors, [phase] * len(self.visitors)))
        if any(objects.ages for objects in self.objects) and any(visitor.differences for visitor in self.visitors):
            self.convert(*self.flags)

    def verdicts_on(self, scenario: Scenario) -> list[str]:
        own = [
            verdict for verdict in self.verdicts if verdict.get("ingress", EDGE).partition("/")[0] in (scenario.namespace, EDGE)
        ]
        return sorted({"{subject}: {message}".format(**verdict) for verdict in own})


def judge(visitor: Visitor, verdicts: list[str]) -> tuple[str, str]:
    """Returns the outcome, and what is wrong with it."""
    subject = KNOWN.get(visitor.scenario.name)
    if not visitor.differences:
        return SAME, "it no longer differs: remove it from known.py" if subject else ""
    if not subject:
        return SILENT, "it differs, and known.py names no verdict for that"
    if not any(subject in verdict for verdict in verdicts):
        return SILENT, f"there is no verdict on {subject}"
    return ANNOUNCED, "a request is served that upstream refuses" * visitor.was_admitted


def main() -> int:
    parser = argparse.ArgumentParser(prog="run POSTERN --scenarios", description=__doc__)
    parser.add_argument("postern", help=argparse.SUPPRESS)
    parser.add_argument("--only", default="", metavar="PATTERN", help="run the scenarios whose names match, such as `canary 2$`")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="leave the manifests and logs in this new folder")
    parser.add_argument("--verbose", action="store_true", help="also print the known differences")
    arguments = parser.parse_args()
    for file in sorted(Path(__file__).parent.glob("cases/*.py")):
        importlib.import_module(f"scenarios.cases.{file.stem}")
    chosen = [scenario for name, scenario in SCENARIOS.items() if re.search(arguments.only, name)]
    if not chosen:
        parser.error("no scenario has such a name")
    batches: dict[str, list[Scenario]] = {}
    for scenario in chosen:
        key = scenario.name if scenario.is_alone else scenario.filled(repr(scenario.controller))
        batches.setdefault(key, []).append(scenario)
    if arguments.keep:
        arguments.keep.mkdir()
    counts: dict[str, Counter[str]] = {}
    has_failed = False
    with tempfile.TemporaryDirectory() as temporary, World((arguments.keep or Path(temporary)).resolve(), chosen) as world:
        world.start()
        for scenarios in batches.values():
            batch = Batch(world, arguments.postern, scenarios)
            batch.run()
            for scenario, visitor in zip(scenarios, batch.visitors, strict=True):
                verdicts = batch.verdicts_on(scenario)
                outcome, fault = judge(visitor, verdicts)
                group = re.match("charts|operation|", scenario.name)[0] or "upstream's tests"
                requests = sum(len(asks) for _, asks in scenario.phases)
                counts.setdefault(group, Counter()).update({outcome: 1, "requests": requests, "differing": visitor.differing})
                has_failed |= bool(fault)
                if fault or (arguments.verbose and outcome != SAME):
                    lines = [*visitor.differences, *(f"verdict: {verdict}" for verdict in verdicts)]
                    print(
                        f"{'FAILED ' * bool(fault)}{scenario.name} ({scenario.title}): {fault or outcome}",
                        *lines,
                        sep="\n    ",
                        flush=True,
                    )
    for group, count in counts.items():
        outcomes = ", ".join(f"{count[name]} {name}" for name in OUTCOMES)
        print(f"{group}: {outcomes}; {count['differing']} of {count['requests']} requests differ")
    return int(has_failed)


sys.exit(main())
