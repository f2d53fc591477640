"""Prints the results, and compares them with the goals."""

from collections.abc import Iterator

from options import CASES, CONTENDERS, RIVALS
from trial import Result

# By workload, and then by contender.
Results = dict[str, dict[str, Result]]
# The least ratios of rates, where they are not the usual ones.
OVER_RIVAL = {"shared": 1.2}
OVER_LEAST_REQUEST = {"shared": 2.0, "conversations": 2.0}


def markdown(head: list[str], rows: list[list[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(head, *rows, strict=True)]
    lines = [head, ["-" * width for width in widths], *rows]
    return "\n".join("| " + " | ".join(map(str.ljust, line, widths)) + " |" for line in lines)


def figures(results: Results) -> str:
    rows = []
    for workload, of_workload in results.items():
        for name in filter(of_workload.__contains__, CONTENDERS):
            it = of_workload[name]
            costs = [f"{it['cpu'] * 1000:.2f}", f"{it['mib']:.0f}"] if "cpu" in it else ["", ""]
            rows.append([workload, name, f"{it['rate']:.1f}", f"{it['p90']:.2f}", f"{it['cached']:.1%}", *costs])
    return markdown(["workload", "contender", "requests/s", "p90, s", "cached", "CPU ms/request", "peak MiB"], rows)


def comparisons(workload: str, name: str, results: dict[str, Result]) -> Iterator[tuple[str, float, str, float]]:
    """Yields what is compared, its value, and its goal."""
    ours, rivals = results[name], [it for it in RIVALS if it in results]
    if workload == "replacement":
        yield "points of cache hits lost", 100 * (ours["before"] - ours["after"]), "at most", 5
    elif workload == "cost" and rivals:
        for key, what in ("cpu", "CPU time"), ("mib", "memory"):
            least, best = min((results[it][key], it) for it in rivals)
            yield f"{what} / {best}", ours[key] / least, "at most", 0.1
    elif workload not in CASES and name != "least-request":
        if rivals:
            most, best = max((results[it]["rate"], it) for it in rivals)
            yield f"rate / {best}", ratio(ours["rate"], most), "at least", OVER_RIVAL.get(workload, 0.95)
        if plain := results.get("least-request"):
            yield "rate / least-request", ratio(ours["rate"], plain["rate"]), "at least", OVER_LEAST_REQUEST.get(workload, 1)


def ratio(ours: float, theirs: float) -> float:
    """Without a rate to compare with, no goal is met."""
    return ours / theirs if theirs else float("nan")


def goals(results: Results) -> str:
    rows = []
    for workload, of_workload in results.items():
        for name in sorted(of_workload.keys() - RIVALS):
            for what, value, side, goal in comparisons(workload, name, of_workload):
                is_met = value >= goal if side == "at least" else value <= goal
                rows.append([workload, name, what, f"{value:.3f}", f"{side} {goal:g}", "met" if is_met else "missed"])
    return markdown(["workload", "contender", "figure", "value", "goal", "result"], rows) if rows else ""
