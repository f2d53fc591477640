"""Reads the counts from a profile of callgrind."""

import re
from collections import Counter
from pathlib import Path

FIGURES = ("instructions", "allocations", "system calls", "clock reads")
# Rust allocates with mimalloc, and libraries in C with the C library. Small blocks come from `mi_wmalloc_small`.
ALLOCATES = re.compile(r"(mi_w?|__libc_)?([mzc]alloc|rez?alloc|(posix_)?memalign|aligned_alloc)(_aligned|_small)?")
ALLOCATOR = re.compile(rf"_?mi_\w+|_int_\w+|{ALLOCATES.pattern}")
# Valgrind hides the vDSO, with which these make no system call.
CLOCK = re.compile(r"_*(clock_gettime|gettimeofday|time)(64)?(_syscall)?")
# How often the worker waits depends on how many events come at once, and each turn interrupts one wait.
WAITS = re.compile(r"_*epoll_p?wait2?")
# Callgrind charges some system calls of other threads to the function that they interrupt. A function that really makes them has far
# fewer instructions of its own for each.
STRAY = 10_000


def name(line: str) -> str:
    """The function of a line `fn=` or `cfn=`, without its symbol's version and its depth of recursion."""
    return re.split("['@]", line.partition("=")[2])[0]


def read(profile: Path) -> Counter[str]:
    """The sums of the FIGURES. The profile must have uncompressed names, and the events Ir and sysCount first."""
    counts: Counter[str] = Counter()
    executed: Counter[str] = Counter()
    called: Counter[str] = Counter()
    caller = callee = ""
    lines = iter(profile.read_text().splitlines())
    for line in lines:
        if line.startswith("fn="):
            caller = name(line)
        elif line.startswith("cfn="):
            callee = name(line)
        elif line.startswith("calls="):
            calls = int(line.removeprefix("calls=").split()[0])
            if ALLOCATES.fullmatch(callee) and not ALLOCATOR.fullmatch(caller):
                counts["allocations"] += calls
            elif CLOCK.fullmatch(callee) and not CLOCK.fullmatch(caller):
                counts["clock reads"] += calls
            next(lines)  # The cost of the call, which the callee's lines have too.
        elif line[:1].isdigit():
            _, instructions, system_calls, *_ = *line.split(), "0", "0"
            executed[caller] += int(instructions)
            called[caller] += int(system_calls)
    counts["instructions"] = executed.total()
    counts["system calls"] = sum(
        calls for it, calls in called.items() if executed[it] < calls * STRAY and not (CLOCK.fullmatch(it) or WAITS.fullmatch(it))
    )
    return counts
