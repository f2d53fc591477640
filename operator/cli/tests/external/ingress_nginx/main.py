"""Sends the same requests to nginx, to the conversion of the Ingresses, and to the Ingresses served as they are, with and
without `--ingress-drop-in`. `run` starts it.

Fails on a difference that no verdict has announced, on a request that Postern serves though nginx does not, and on an annotation
that is reported as kept without having been compared.
"""

import argparse
import contextlib
import re
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import added
import compare
import fixed
import fronts
import generate
import scripts
from client import Client, Request
from cluster import PREFIX, Cluster
from processes import PROXIES, Network, Running

REFERENCE = Path(__file__).parents[5] / "docs/reference/ingress-nginx.md"


class Comparison:
    def __init__(self, arguments, folder):
        self.arguments, self.folder, self.network = arguments, folder, Network(folder)
        self.proxies = ["nginx", *(arguments.proxy or list(PROXIES)[1:])] if not arguments.nginx_alone else ["nginx"]
        self.counts, self.statuses, self.failures = Counter(), Counter(), {}
        # The annotations that the conversion has kept, and those that had directives in a location of nginx which was compared.
        self.kept, self.compared = set(), set()

    def fail(self, kind, example):
        self.failures.setdefault(kind, []).append(example)

    @contextlib.contextmanager
    def started(self, cluster):
        folder = self.folder / cluster.name
        folder.mkdir(exist_ok=True)
        self.network.names = cluster.addresses()
        proxies = [proxy for proxy in self.proxies if not cluster.needs_drop_in or proxy in ("nginx", "drop-in")]
        if self.arguments.quick and not cluster.name.startswith(("fixed", "front")):
            proxies = [proxy for proxy in proxies if proxy != "drop-in"]
        with Running(cluster, folder, self.arguments.postern, proxies) as running:
            running.start()
            if "drop-in" in proxies and (missing := compare.MASKED - running.general):
                self.fail("drop-in: differences are left out without a verdict", ", ".join(sorted(missing)))
            kept = [it["subject"] for verdicts in running.verdicts.values() for it in verdicts if it["verdict"] == "kept"]
            self.kept |= {subject.rpartition("/")[2] for subject in kept if PREFIX in subject}
            yield running, {proxy: Client(running, proxy) for proxy in proxies}

    def random(self, cluster, sets):
        requests = [request for requests in sets for request in requests]
        with self.started(cluster) as (running, clients), ThreadPoolExecutor(4) as pool:
            exchanges = {proxy: list(pool.map(client.send, requests)) for proxy, client in clients.items()}
            settle(running, clients)
            self.counts["sets"] += len(sets)
            self.counts["Ingresses"] += len(cluster.ingresses)
            for number, request in enumerate(requests):
                self.judge(running, request, {proxy: made[number] for proxy, made in exchanges.items()})

    def scripted(self, cluster: Cluster, requests: list[Request]) -> None:
        with self.started(cluster) as (running, clients), ThreadPoolExecutor(4) as pool:
            exchanges = {proxy: list(pool.map(client.send, requests)) for proxy, client in clients.items()}
            settle(running, clients)
            expected = exchanges.pop("nginx")
            for proxy, made in exchanges.items():
                if sum(ours.status == 500 for ours in made) > len(made) // 2:
                    self.fail(f"{proxy}: most scripts fail closed", cluster.name)
                for theirs, ours in zip(expected, made, strict=True):
                    found, host = scripts.differences(theirs, ours), ours.request.host
                    if found and not scripts.is_closed(ours, running.verdicts[proxy]):
                        own = [ingress.annotations for ingress in cluster.ingresses if host in ingress.hosts]
                        self.fail(f"{proxy}: the snippets of {host}", f"{cluster.name}: {ours.request}\n{found}\n{own}")
                    else:
                        self.counts[f"{proxy}: scripts {'fail closed' if found else 'give the same'}"] += 1

    def judge(self, running, request, exchanges):
        theirs = compare.without_page_calls(exchanges.pop("nginx"))
        self.counts["requests"] += 1
        self.counts["requests that nginx serves"] += theirs.is_served
        self.statuses[theirs.status] += 1
        place = f"{running.cluster.name}, {theirs.ingress or theirs.server}: {request}"
        if not theirs.status:
            self.fail("nginx does not respond", f"{place}\n{theirs.body}")
        annotations = running.controller.annotations.get(theirs.ingress)
        snippet = annotations.values.get("configuration-snippet", "") if annotations else ""
        headers = added.for_request(running.controller, compare.server_of(theirs), theirs)
        for proxy, exchange in exchanges.items():
            ours = compare.without_page_calls(exchange)
            verdicts = compare.announcements(running, proxy, theirs)
            found = compare.differences(theirs, ours, headers, proxy == "drop-in", partial(self.allows, running, proxy))
            left = compare.unannounced(found, verdicts, snippet, theirs, ours, proxy == "drop-in")
            if left and proxy == "drop-in" and compare.is_untrusted(request, running.cluster.settings):
                left = compare.without_claims(left, ours) if self.allows(running, proxy, "untrusted peers") else left
            self.counts[f"{proxy}: {'not announced' if left else 'announced' if found else 'the same'}"] += 1
            if not found and theirs.ingress:
                self.note_compared(running, theirs)
            if left:
                lines = [place, *(f"{aspect}: nginx {before}, Postern {after}" for aspect, (before, after) in left.items())]
                lines += [f"annotations: {annotations and annotations.values}", f"settings: {running.cluster.settings}"]
                lines += [f"{it['verdict']}: {it['subject']}: {it['message']}" for it in verdicts]
                self.fail(f"{proxy}: {theirs.status} -> {ours.status}: {', '.join(left)}", "\n".join(lines))

    def allows(self, running: Running, proxy: str, subject: str) -> bool:
        """Returns whether a general difference is allowed. With the switch, it needs a verdict."""
        if proxy == "drop-in" and subject in running.general:
            self.counts[f"drop-in: general difference: {subject}"] += 1
        return proxy != "drop-in" or subject in running.general

    def note_compared(self, running, theirs):
        for key in (theirs.ingress, f"{theirs.ingress}-canary"):
            if annotations := running.controller.annotations.get(key):
                self.compared |= annotations.read

    def fixed(self, cluster, cases):
        with self.started(cluster) as (running, clients):
            for case in cases:
                self.counts["fixed cases"] += 1
                # These need listeners that the Gateway of `serve --ingress` does not have.
                proxies = [proxy for proxy in clients if proxy != "live" or case not in (fixed.STREAMS, fixed.PASSTHROUGH)]
                own = {proxy: Client(running, proxy) for proxy in proxies}
                with ThreadPoolExecutor() as pool:
                    results = dict(zip(own, pool.map(case.script, own.values(), [case.host] * len(own)), strict=True))
                settle(running, own)
                self.judge_case(running, case, own, results)

    def judge_case(self, running, case, clients, results):
        key = case.ingress().key
        for proxy, result in results.items():
            verdicts = {it["verdict"] for it in running.verdicts.get(proxy, []) if it["ingress"] == key}
            is_unsupported, is_changed = "unsupported" in verdicts, "changed" in verdicts
            is_served = any(it.is_served for it in clients[proxy].exchanges.values())
            if result == case.expected:
                for ingress in case.ingresses() if proxy != "nginx" else ():
                    self.compared |= running.controller.annotations[ingress.key].read
            elif proxy != "nginx" and is_changed and result == case.changed:
                self.counts[f"{proxy}: fixed cases that change as announced"] += 1
            elif proxy != "nginx" and is_unsupported and not is_served:
                self.counts[f"{proxy}: fixed cases that fail closed as announced"] += 1
            else:
                self.fail(f"{proxy}: the case {case.name}", f"expected: {case.expected}\ngot:      {result}")
        if case.is_exact:
            for exchanges in zip(*(client.exchanges.values() for client in clients.values()), strict=True):
                self.judge(running, exchanges[0].request, dict(zip(clients, exchanges, strict=True)))

    def check_coverage(self):
        for proxy in self.proxies[1:]:
            # Otherwise a Postern that refuses everything, and says so, would pass.
            if self.counts[f"{proxy}: announced"] > self.counts[f"{proxy}: the same"] / 4:
                self.fail(f"{proxy}: more than a fifth of the requests differ", "see the counts")
        if missing := (self.kept | documented()) - self.compared:
            self.fail("annotations that can be kept, and were not compared", ", ".join(sorted(missing)))

    def report(self):
        for kind, examples in sorted(self.failures.items()):
            print(f"FAILED {len(examples)} times: {kind}")
            for example in examples[: self.arguments.examples]:
                print("  " + example.replace("\n", "\n    "))
        for name, count in sorted(self.counts.items()):
            print(f"{count:8} {name}")
        print(f"{len(self.compared):8} annotations compared")
        print("statuses of nginx:", ", ".join(f"{status}: {count}" for status, count in sorted(self.statuses.items())))


def documented():
    """Returns the annotations for which the table of converted annotations in the manual names a result."""
    table = REFERENCE.read_text().partition("### Converted")[2].partition("###")[0]
    rows = [line.split("|") for line in table.splitlines() if line.startswith("| `")]
    if not rows:
        raise SystemExit(f"{REFERENCE} has no table below the heading Converted")
    return {name for row in rows if row[2].strip() for name in re.findall(r"`(.*?)`", row[1])}


def settle(running, clients):
    """Waits until the pods get no more requests, since those of mirrors may follow the response, and reads the logs."""
    sizes = [-2, -1]
    while sizes[-1] != sizes[-2]:
        time.sleep(0.1)
        sizes.append((running.folder / "backends.log").stat().st_size)
    for client in clients.values():
        client.complete()


def main():
    parser = argparse.ArgumentParser(prog="run", description=__doc__)
    parser.add_argument("postern")
    parser.add_argument("--sets", type=int, default=10, help="how many random sets of Ingresses to try")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument(
        "--only", default="", metavar="NAME", help="run only this cluster, or all of `fixed-`, `single-`, `front-` or `random-`"
    )
    parser.add_argument("--proxy", action="append", choices=list(PROXIES)[1:], help="compare only this one with nginx")
    parser.add_argument("--quick", action="store_true", help="try the drop-in switch only in `fixed-` and `front-`")
    parser.add_argument("--nginx-alone", action="store_true", help="try the model of ingress-nginx without Postern")
    parser.add_argument(
        "--keep", type=Path, metavar="FOLDER", help="leave the manifests, configurations and logs in this new folder"
    )
    parser.add_argument("--examples", type=int, default=1, help="how many examples to print for each kind of failure")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        if arguments.keep:
            arguments.keep.mkdir()
        comparison = Comparison(arguments, (arguments.keep or Path(temporary)).resolve())
        work = [(comparison.fixed, it) for it in fixed.clusters()]
        work += [(comparison.random, it) for it in generate.single_clusters(arguments.seed)]
        work += [(comparison.random, it) for it in generate.random_clusters(arguments.seed, arguments.sets)]
        work += [(comparison.scripted, made) for made in scripts.clusters(arguments.seed, arguments.sets)]
        work += [(comparison.random, it) for it in fronts.clusters(arguments.seed, arguments.sets)]
        only = arguments.only
        work = [
            it
            for it in work
            if not only or it[1][0].name == only or (only.endswith("-") and f"{it[1][0].name}-".startswith(only))
        ]
        if not work:
            parser.error(f"there is no cluster {only}")
        for method, (cluster, details) in work:
            method(cluster, details)
        if not only:
            comparison.check_coverage()
        comparison.report()
    return 1 if comparison.failures else 0


if __name__ == "__main__":
    sys.exit(main())
