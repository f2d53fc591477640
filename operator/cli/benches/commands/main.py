"""Measures the CPU time of each command, and of `postern serve` and its requests, at three sizes. Fails if a goal is missed."""

import argparse
import os
import re
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import inputs
import policies
import traffic
from rigs.processes import running
from rigs.waiting import Failure, wait_until

# The most that the CPU time may grow for ten times the input.
MAX_GROWTH = 15
# The most that a case may cost in relation to another one, at the largest size.
MAX_RATIOS = [("diff with a Git revision", "diff of two folders", 1.2), ("test, 100 proofs", "test, 1 proof", 3)]
REQUESTS = 10_000
# What `serve` prints for its HTTP listener.
LISTENING = r"(?m)^http://127\.0\.0\.1:(\d+)"
SHAPES = {
    "a host for each route": inputs.own_host,
    "one host for all": inputs.shared_host,
    "expressions": inputs.expression,
    "invalid expressions": inputs.invalid_expression,
    "serve-at": inputs.served_at,
    "misspelled Services": inputs.misspelled_service,
    "a policy with a selector for each route": inputs.selected,
}


@dataclass
class Case:
    name: str
    # Takes the program and the folder of the inputs. Returns CPU seconds.
    measure: Callable[[Path, Path], float]


@dataclass
class Edit:
    file: str
    old: str
    new: str


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def command(name: str, line: str, code: int = 0) -> Case:
    def measure(postern: Path, folder: Path) -> float:
        before = children_seconds()
        result = subprocess.run([postern, *line.split()], cwd=folder, capture_output=True, text=True, check=False)
        if result.returncode != code:
            raise Failure(f"`postern {line}` has exited with {result.returncode}:\n{result.stdout[-1000:]}{result.stderr[-1000:]}")
        return children_seconds() - before

    return Case(name, measure)


def cpu_seconds(process: int) -> float:
    return time.clock_gettime((~process << 3) | 2)  # CPUCLOCK_SCHED of another process, as clock_getcpuclockid makes it


def seconds_at_rest(process: int) -> float:
    """Waits until a process has stopped working, and returns its CPU time."""
    now = cpu_seconds(process)
    while True:
        time.sleep(0.5)
        before, now = now, cpu_seconds(process)
        if now - before < 0.005:
            return now


@contextmanager
def started(postern: Path, folder: Path, options: str) -> Iterator[tuple[int, Path]]:
    """Runs `postern serve`. Yields its process id and its log, once it listens."""
    log = folder / "serve.log"
    log.write_text("")
    with running([postern, "serve", "--bind=80=127.0.0.1:0", *options.split()], stdout=log, stderr=log, cwd=folder) as process:
        wait_until("postern serve", lambda: re.search(LISTENING, log.read_text()), 600, log=log)
        yield process.pid, log


def server(name: str, manifests: str, edit: Edit | None = None) -> Case:
    """Measures the reload after an edit, or else the start."""

    def measure(postern: Path, folder: Path) -> float:
        with started(postern, folder, f"-f {manifests}") as (process, log):
            before = seconds_at_rest(process)
            if not edit:
                return before
            edited = folder / manifests / edit.file
            original = edited.read_text()
            edited.write_text(original.replace(edit.old, edit.new))
            wait_until("the reload", lambda: "reloading" in log.read_text(), 600, log=log)
            spent = seconds_at_rest(process) - before
        edited.write_text(original)
        return spent

    return Case(name, measure)


def requests(name: str, options: str, path: str = "/", headers: dict[str, str] | None = None) -> Case:
    """Measures requests for one application. Without `Host` among the headers, they have the application's own."""

    def measure(postern: Path, folder: Path) -> float:
        service = f"{inputs.team(inputs.REQUESTED)}/app{inputs.REQUESTED}"
        with traffic.backend() as url, started(postern, folder, f"{options} --backend={service}={url}") as (process, log):
            port = int(re.findall(LISTENING, log.read_text())[0])
            before = seconds_at_rest(process)
            traffic.send(port, path, {"Host": inputs.host(inputs.REQUESTED), **(headers or {})}, REQUESTS)
            return cpu_seconds(process) - before

    return Case(f"{REQUESTS:,} requests, {name}", measure)


def request_cases() -> list[Case]:
    application, shared = f"app{inputs.REQUESTED}", {"Host": inputs.host(0)}
    ingress = "-f ingress --bind=443=127.0.0.1:0"
    return [
        requests("hosts", "-f own_host"),
        requests("hosts, with `--ui`", "-f own_host --ui"),
        requests("paths", "-f shared_host", f"/{application}", shared),
        requests("expressions on one host", "-f shared_expression", f"/v1/{application}/", shared),
        requests("header matches on one path", "-f header_match", headers={**shared, "X-App": application}),
        requests("denied networks", "-f own_host -f networks.yaml"),
        requests("denied header expressions", "-f own_host -f bots.yaml"),
        requests("API keys", "-f own_host -f keys.yaml", headers={"X-API-Key": policies.api_key(inputs.REQUESTED)}),
        requests("allowed groups", "-f own_host -f claims.yaml", headers={"Authorization": policies.bearer()}),
        requests("Ingresses", f"{ingress} --ingress"),
        requests("Ingresses with `--ingress-drop-in`", f"{ingress} --ingress-drop-in"),
    ]


def cases() -> list[Case]:
    found = [
        command("status", "status -f own_host"),
        command("route", f"route -f own_host http://{inputs.host(0)}/"),
        command("table", "table -f own_host"),
        command("policy", "policy -f own_host"),
        command("lint", "lint -f own_host"),
        command("lint, one host for all", "lint -f shared_host"),
        command("lint, expressions on one host", "lint -f shared_expression"),
        command("lint, misspelled Services", "lint -f misspelled_service", 1),
        command("diff of two folders", "diff own_host changed", 1),
        command("diff with a Git revision", "diff HEAD:own_host changed", 1),
        command("test, 100 requests", "test -f own_host requests.json"),
        command("test, 1 proof", "test -f own_host proof.json"),
        command("test, 100 proofs", "test -f own_host proofs.json"),
        command("replay, 10,000 lines", "replay access.log -f own_host --against ingress --log-scheme http"),
        command("from-ingress", "from-ingress -f ingress", 1),
    ]
    new_host = Edit(f"{inputs.team(0)}/app0.yaml", inputs.host(0), "edited.test")
    for shape, application in SHAPES.items():
        found.append(server(f"serve, {shape}: start", application.__name__))
        found.append(server(f"serve, {shape}: reload", application.__name__, new_host))
    found.append(server("serve, an edit makes all expressions invalid", "one_file", Edit("all.yaml", "[0-9]+", "[0-9+")))
    return found + request_cases()


def write_inputs(folder: Path, size: int) -> None:
    for application in [*SHAPES.values(), inputs.shared_expression, inputs.header_match, inputs.ingress]:
        inputs.write_manifests(folder / application.__name__, size, application)
    inputs.write_manifests(folder / "changed", size, lambda it: inputs.own_host(it).replace(inputs.host(0), "new.test"))
    (folder / "one_file").mkdir()
    (folder / "one_file" / "all.yaml").write_text("---\n".join([inputs.GATEWAY, *map(inputs.expression, range(size))]))
    policies.write_all(folder, size)
    inputs.write_requests(folder / "requests.json", size, 100)
    inputs.write_proofs(folder / "proof.json", size, 1)
    inputs.write_proofs(folder / "proofs.json", size, 100)
    inputs.write_log(folder / "access.log", size, 10_000)
    environment = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}
    # A clone has its objects in a pack.
    for line in ["init", "add own_host", "-c user.name=ada -c user.email=ada@example.com -c gc.auto=0 commit -m first", "gc"]:
        subprocess.run(["git", *line.split()], cwd=folder, env=environment, capture_output=True, check=True)


def missed_goals(seconds: dict[str, list[float]], sizes: list[int]) -> list[str]:
    missed = []
    for name, times in seconds.items():
        if sizes[1:] and sizes[-1] == 10 * sizes[-2] and times[-1] > MAX_GROWTH * times[-2]:
            missed.append(f"{name}: ten times the input takes {times[-1] / times[-2]:.1f} times as long, goal {MAX_GROWTH}")
    for name, other, limit in MAX_RATIOS:
        if name in seconds and other in seconds and (ratio := seconds[name][-1] / seconds[other][-1]) > limit:
            missed.append(f"{name}: takes {ratio:.2f} times as long as {other}, goal {limit}")
    return missed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("postern", type=Path)
    parser.add_argument("--before", type=Path, help="another program, which is timed in turns with this one at the largest size")
    parser.add_argument("--sizes", type=int, nargs="+", default=[10, 1000, 10_000], help="numbers of routes")
    parser.add_argument("--rounds", type=int, default=3, help="the lowest time of so many counts")
    parser.add_argument("--only", default="", help="a regular expression for the names of cases")
    options = parser.parse_args()
    postern = options.postern.resolve()
    columns = [f"{size:,} routes" for size in options.sizes] + (["/ before"] if options.before else [])
    print(f"| CPU seconds | {' | '.join(columns)} |\n{'|---' * (len(columns) + 1)}|", flush=True)
    seconds: dict[str, list[float]] = {}
    with tempfile.TemporaryDirectory() as temporary:
        folders = [Path(temporary, str(size)) for size in options.sizes]
        for folder, size in zip(folders, options.sizes, strict=True):
            write_inputs(folder, size)
        runs = [(postern, folder) for folder in folders] + ([(options.before.resolve(), folders[-1])] if options.before else [])
        for case in (it for it in cases() if re.search(options.only, it.name)):
            rounds = [[case.measure(*run) for run in runs] for _ in range(options.rounds)]
            lowest = [min(times) for times in zip(*rounds, strict=True)]
            seconds[case.name] = own = lowest[: len(folders)]
            cells = [f"{it:.2f}" for it in own] + [f"{own[-1] / it:.2f}" for it in lowest[len(folders) :]]
            print(f"| {case.name} | {' | '.join(cells)} |", flush=True)
    missed = missed_goals(seconds, options.sizes)
    for line in missed:
        print(f"FAILED  {line}")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
