"""Reads the command line. As a program, it checks it before `run` starts a cluster, and prints what becomes of that cluster."""

import argparse
from collections.abc import Callable
from pathlib import Path

RIVALS = ["llm-d-default", "llm-d-tokens", "llm-d-requests"]
# The algorithm, and the number of replicas.
POSTERNS = {"least-request": ("LeastRequest", 2), "prefix-2": ("Prefix", 2), "prefix-4": ("Prefix", 4)}
CONTENDERS = [*RIVALS, *POSTERNS]
WORKLOADS = ["shared", "skewed", "conversations", "unshared"]
HELD_OUT = "held-out"
CASES = ["cost", "replacement"]


def some_of(known: list[str]) -> Callable[[str], list[str]]:
    def names(text: str) -> list[str]:
        if unknown := set(text.split(",")) - set(known):
            raise argparse.ArgumentTypeError(f"{','.join(sorted(unknown))} is none of {','.join(known)}")
        return text.split(",")

    return names


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="dataplane/benches/models/run", description="README.md describes the method.")
    add = parser.add_argument
    add("--contenders", type=some_of(CONTENDERS), help=f"which of {','.join(CONTENDERS)}")
    usual = [*WORKLOADS, *CASES]
    add("--workloads", type=some_of([*usual, HELD_OUT]), default=usual, help=f"which of {','.join(usual)}, or {HELD_OUT}")
    add("--rate", type=float, default=0, help="send this many requests per second, instead of searching for the highest rate")
    add("--seconds", type=int, default=25, help="for which each rate is measured (%(default)s)")
    add("--seed", type=int, default=1, help="of the prompts and of their times (%(default)s)")
    add("--jobs", type=int, default=4, help="trials of Postern at once (%(default)s), and half as many of the rivals")
    add("--results", type=Path, metavar="JSON", help="add the results to this file, and also show those that it has")
    add("--keep", action="store_true", help="leave the cluster running. One that was running before always stays")
    options = parser.parse_args()
    if options.rate and options.results:
        parser.error("--results does not go with --rate, since it holds the highest rates")
    return options


if __name__ == "__main__":
    print("keep" if parse().keep else "remove")
