"""Compares the samples of one proxy with those of another, and prints tables of Postern beside the best peer."""

import statistics
from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

import published

# A measurement: `proxy`, `scenario`, and fields such as those of TABLES. Those of one proxy are in the order of their rounds.
Sample = dict[str, Any]
# The heading of each table, and what each of its fields adds to the name of a row. Less is better in all of them.
TABLES = {
    "CPU µs per request": {"us": ""},
    "latency, µs": {"p50": ", p50", "p99": ", p99", "p999": ", p99.9"},
    "handshakes that the slowest request waits for": {"waits": ""},
    "memory": {"mib": ", MiB resident", "kib": ", KiB each"},
}


class Estimate(NamedTuple):
    """A median, and its 95 % confidence interval."""

    median: float
    low: float
    high: float


def values(samples: Sequence[Sample], proxy: str, scenario: str, field: str) -> list[Any]:
    """A field of a proxy's samples of a scenario."""
    return [it[field] for it in samples if it["proxy"] == proxy and it["scenario"] == scenario and field in it]


def absent(samples: Sequence[Sample], proxy: str, scenario: str) -> str:
    """The cell of a proxy without a value."""
    return "unsupported" if values(samples, proxy, scenario, "unsupported") else "-"


def estimate(rounds: Sequence[float]) -> Estimate:
    """The median of the rounds, of which there is at least one. With fewer than eight, the interval spans all of them."""
    ordered = sorted(rounds)
    outside = max(int(len(ordered) / 2 - 0.98 * len(ordered) ** 0.5), 0)
    return Estimate(statistics.median(ordered), ordered[outside], ordered[-1 - outside])


def ratio(own: Sequence[float], other: Sequence[float]) -> Estimate | None:
    """Compares two proxies round by round. None unless both have values, and those of the other are above zero."""
    return estimate([a / b for a, b in zip(own, other, strict=True)]) if own and other and min(other) > 0 else None


def figure(value: float) -> str:
    """A value with the digits that matter."""
    return f"{value:,.0f}" if value >= 100 else f"{value:.1f}"


def markdown(heading: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """A table."""
    return "\n".join(f"| {' | '.join(row)} |" for row in [heading, ["---"] * len(heading), *rows])


def against_best(seen: dict[str, list[float]], peers: Sequence[str], posterns: Sequence[str]) -> list[str]:
    """The cells with the best peer, and with each Postern's ratio to it.

    The best has the lowest median. The lowest value of each round would also pick the peers' luck.
    """
    best = min((it for it in peers if seen[it]), key=lambda it: statistics.median(seen[it]), default="-")
    cells = [best]
    for found in (ratio(seen[name], seen.get(best, [])) for name in posterns):
        interval = f" ({found.low:.2f}–{found.high:.2f})" if found and found.low < found.high else ""
        cells.append(f"{found.median:.2f}{interval}" if found else "-")
    return cells


def tables(samples: Sequence[Sample], known_peers: Collection[str]) -> str:
    """The medians of all proxies. A name such as `nginx, sendfile` counts as the peer before its comma."""
    names = list(dict.fromkeys(it["proxy"] for it in samples))
    peers = [it for it in names if it.partition(",")[0] in known_peers]
    posterns = [it for it in names if it not in peers]
    comparing = ["best peer", *(f"{it} / best" for it in posterns)] if peers else []
    parts = []
    for heading, fields in TABLES.items():
        rows = []
        for scenario, field in dict.fromkeys((it["scenario"], field) for it in samples for field in fields if field in it):
            seen = {name: values(samples, name, scenario, field) for name in names}
            cells = [figure(statistics.median(seen[it])) if seen[it] else absent(samples, it, scenario) for it in names]
            rows.append([published.title(scenario) + fields[field], *cells, *(against_best(seen, peers, posterns) if peers else [])])
        if rows:
            parts.append(markdown([heading, *names, *comparing], rows))
    if any(it["scenario"] in published.HELD_OUT for it in samples):
        parts.append(published.FOOTNOTE)
    return "\n\n".join(parts)
