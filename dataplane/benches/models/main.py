"""Runs the trials side by side. `run` starts it in the network namespace of the cluster's node."""

import json
import sys
from argparse import Namespace
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed

import table
import trial
from options import CASES, CONTENDERS, POSTERNS, RIVALS, parse
from rigs.waiting import Failure

# If the load generator is later than this, the contenders have waited for the CPU too.
MOST_LAG_SECONDS = 0.1


def contenders(workload: str, options: Namespace) -> list[str]:
    names: list[str] = options.contenders or ([*RIVALS, "prefix-2"] if workload in CASES else CONTENDERS)
    return [name for name in names if workload != "replacement" or name in POSTERNS]


def report(workload: str, name: str, result: trial.Result) -> None:
    steps = ", ".join(f"{it['rate']:.1f}/s {it['p90']:.2f} s {it['cached']:.0%}" for it in result["steps"])
    print(f"{workload} {name}: {steps}", file=sys.stderr)
    if (lag := max(it["lag"] for it in result["steps"])) > MOST_LAG_SECONDS:
        print(f"warning: its requests were sent {lag:.2f} s late. Use an idle machine, or fewer --jobs", file=sys.stderr)


def side_by_side(plan: list[tuple[str, str]], jobs: int, options: Namespace) -> Iterator[tuple[str, str, trial.Result | None]]:
    """Yields each trial when it ends, without a result if it has failed."""
    pool = ThreadPoolExecutor(jobs)
    try:
        trials = {pool.submit(trial.run, number, *it, options): it for number, it in enumerate(plan)}
        for done in as_completed(trials):
            workload, name = trials[done]
            result = None
            try:
                result = done.result()
                report(workload, name, result)
            except Failure as failure:
                print(f"FAILED  {workload} {name}: {failure}", file=sys.stderr)
            yield workload, name, result
    finally:
        pool.shutdown(cancel_futures=True)


def main() -> int:
    options = parse()
    results: table.Results = json.loads(options.results.read_text()) if options.results and options.results.exists() else {}
    results |= {workload: {} for workload in options.workloads if workload not in results}
    plan = [(workload, name) for workload in options.workloads for name in contenders(workload, options)]
    code = 0
    # A rival's trial takes twice the CPU time.
    for names, jobs in (list(POSTERNS), options.jobs), (RIVALS, max(1, options.jobs // 2)):
        for workload, name, result in side_by_side([it for it in plan if it[1] in names], jobs, options):
            if result:
                results[workload][name] = result
            else:
                results[workload].pop(name, None)
                code = 1
            if options.results:
                options.results.write_text(json.dumps(results, indent=1) + "\n")
    # At a fixed rate, the ratios of rates say nothing.
    compared = {workload: it for workload, it in results.items() if workload in CASES or not options.rate}
    print("\n\n".join(filter(None, [table.figures(results), table.goals(compared)])))
    return code


if __name__ == "__main__":
    sys.exit(main())
