#!/usr/bin/env python3
"""Counts Postern's instructions, allocations, system calls and clock reads for a request or a connection: see README.md."""

import argparse
import json
import shutil
import sys
import tempfile
from pathlib import Path

from counting import cases, clock, measure
from counting.profile import FIGURES

RECORD = Path(__file__).with_name("counts.json")
TOLERANCE = 0.02
# The tolerance of figures near zero, such as one allocation in a hundred requests.
LEAST = 0.02
Figures = dict[str, float]


def arguments(names: list[str]) -> argparse.Namespace:
    """Parses the command line, and checks that the programs are there."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("postern", help="the program, with its symbols")
    parser.add_argument("--case", action="append", choices=names, help="count only this case; repeatable")
    parser.add_argument("--profiles", type=Path, metavar="DIR", help="keep the profiles in this folder, for callgrind_annotate")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--record", action="store_true", help=f"write the figures of the counted cases to {RECORD.name}")
    mode.add_argument("--check", action="store_true", help=f"fail if a figure is more than 2 %% above that in {RECORD.name}")
    mode.add_argument("--dataplane", help="count this build of postern-dataplane, which compiles faster; not for guards")
    args = parser.parse_args()
    if missing := [it for it in (args.postern, "valgrind", "vgdb", "nm", "objdump", "openssl", "taskset") if not shutil.which(it)]:
        parser.error(f"missing: {' '.join(missing)}")
    return args


def shown(value: float) -> str:
    """A figure with the digits that matter."""
    return f"{value:,.0f}" if value >= 1000 else f"{value:.2f}"


def cell(value: float, recorded: float | None) -> str:
    """A figure, with its change if that is above the noise."""
    change = (value / recorded - 1) * 100 if recorded else 0
    return shown(value) + (f" ({change:+.1f} %)" if abs(change) >= 0.5 else "")


def grown(name: str, counted: Figures, recorded: Figures) -> list[str]:
    """A line for each figure of a case that is too high, or has no record."""
    lines = []
    for figure, value in counted.items():
        if figure not in recorded:
            lines.append(f"{name}: {figure} are not recorded")
        elif value > recorded[figure] + max(recorded[figure] * TOLERANCE, LEAST):
            lines.append(f"{name}: {figure} have grown from {shown(recorded[figure])} to {cell(value, recorded[figure])}")
    return lines


def count(
    postern: str, dataplane: str | None, chosen: dict[str, cases.Case], recorded: dict[str, Figures], profiles: Path | None,
) -> dict[str, Figures]:
    """Counts the cases, and prints a row of a Markdown table after each."""
    guards = cases.guards()
    print(f"| case | per | {' | '.join(FIGURES)} | instructions added to plain |\n{'|---' * (3 + len(FIGURES))}|", flush=True)
    counted: dict[str, Figures] = {}
    for name, case in chosen.items():
        exact = measure.count(postern, dataplane, case, profiles / name.replace(" ", "") if profiles else None)
        counted[name] = {figure: round(value, None if value >= 1000 else 2) for figure, value in exact.items()}
        cells = [cell(value, recorded.get(name, {}).get(figure)) for figure, value in counted[name].items()]
        plain = counted.get("plain") if name in guards else None
        added = f"{(exact['instructions'] / plain['instructions'] - 1) * 100:+.1f} %" if plain else ""
        print(f"| {name} | {case.unit} | {' | '.join(cells)} | {added} |", flush=True)
    return counted


def main() -> None:
    """Counts, and records or checks the figures."""
    known = cases.scenarios() | cases.guards()
    args = arguments(list(known))
    recorded: dict[str, Figures] = json.loads(RECORD.read_text()) if RECORD.exists() and not args.dataplane else {}
    if args.profiles:
        args.profiles.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="postern-counts-") as folder:
        stopped = clock.stopped(args.dataplane or args.postern, Path(folder))
        if not stopped:
            message = "the clock can be stopped only in a program for x86-64 that has its symbols and is linked statically"
            if args.record or args.check:
                sys.exit(f"{message}\nhint: `.ci/run programs` builds one")
            print(f"note: {message}, so these figures include timers", file=sys.stderr)
        postern, dataplane = (args.postern, stopped or args.dataplane) if args.dataplane else (stopped or args.postern, None)
        counted = count(postern, dataplane, {it: known[it] for it in args.case or known}, recorded, args.profiles)
    # Fewer instructions would mean that the policy of the class is not applied.
    of_class, of_gateway = (counted.get(it, {}).get("instructions") for it in ("class-jwt", "jwt"))
    if of_class and of_gateway and abs(of_class / of_gateway - 1) > TOLERANCE:
        sys.exit(f"a request takes {of_class:,} instructions under a policy of the class, and {of_gateway:,} under the Gateway's")
    if args.record:
        merged = recorded | counted
        lines = [f"  {json.dumps(name)}: {json.dumps(merged[name])}" for name in known if name in merged]
        RECORD.write_text("{\n" + ",\n".join(lines) + "\n}\n")
    if args.check and (lines := [it for name in counted for it in grown(name, counted[name], recorded.get(name, {}))]):
        sys.exit("\n".join([*lines, "hint: --profiles shows where. If the cost is intended, run --record and commit the result"]))


if __name__ == "__main__":
    main()
