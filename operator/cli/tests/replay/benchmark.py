"""Measures the CPU time and the memory of `postern replay`, for some lines and for ten times as many."""

import json
import math
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from random import Random

from manifests import gateway, route, service, write

# The limit for 5,000 routes.
MIB = 200
BATCH = 1000
AGENT = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"


def of_ingress_nginx(index: int, path: str, client: str) -> str:
    return (
        f'{client} - - [01/Mar/2026:10:00:00 +0000] "GET {path}?page=2 HTTP/1.1" 200 512 "-" "{AGENT}" 420 0.004 '
        f"[shop-s{index}-80] [] 10.1.0.7:8080 512 0.004 200 0123456789abcdef0123456789abcdef\n"
    )


def of_postern(index: int, path: str, client: str) -> str:
    return (
        f'{{"time":"2026-03-01T10:00:00.123456Z","http.request.method":"GET","url.scheme":"http","server.address":"h{index // 10}.test",'
        f'"server.port":80,"url.path":"{path}","network.protocol.version":"1.1","http.response.status_code":200,'
        f'"client.address":"{client}","client.port":40000,"listener":"http","route":"HTTPRoute/shop/r{index}","rule":0,'
        f'"backend":"shop/s{index}:80","endpoint":"10.1.0.7:8080","http.request.body.size":0,"http.response.body.size":512,'
        '"duration.first_byte":0.003,"duration":0.004}\n'
    )


def measure(command: list[str], line: Callable[[int, str, str], str], lines: int, routes: int) -> tuple[float, float]:
    """Return CPU seconds and MiB. No two paths are equal, and one line in 100 is a difference with a first segment of its own."""
    random = Random(1)

    def generate(number: int) -> str:
        index = random.randrange(routes)
        path = f"/p{index}/items/{number}" if number % 100 else f"/gone{number}"
        return line(index, path, f"10.{number >> 16 & 255}.{number >> 8 & 255}.{number & 255}")

    with Path("report.json").open("w") as report, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=report) as process:
        for start in range(0, lines, BATCH):
            process.stdin.write("".join(map(generate, range(start, min(start + BATCH, lines)))).encode())
        process.stdin.close()
        usage = os.wait4(process.pid, 0)[2]
    counts, different = json.loads(Path("report.json").read_text())["lines"], len(range(0, lines, 100))
    assert (counts["same"], counts["different"]) == (lines - different, different), counts
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def main(program: str, lines: int, routes: int, max_seconds: float) -> int:
    objects = [gateway()]
    for index in range(routes):
        objects += [service(f"s{index}"), route(f"r{index}", f"h{index // 10}.test", f"/p{index}", f"s{index}")]
    write("routes.yaml", objects)
    has_failed = False
    for name, line, options in [("Postern", of_postern, []), ("ingress-nginx, --against", of_ingress_nginx, ["--against=routes.yaml"])]:
        command = [program, "replay", "-", "-f", "routes.yaml", "-o", "json", *options]
        (seconds, mib), (more_seconds, more_mib) = (measure(command, line, count, routes) for count in (lines, 10 * lines))
        print(f"{name}: {lines:,} lines {seconds:.1f} s, {mib:.0f} MiB; {10 * lines:,} lines {more_seconds:.1f} s, {more_mib:.0f} MiB")
        has_failed |= math.isfinite(max_seconds) and (seconds > max_seconds or more_seconds > 12 * seconds)
        has_failed |= max(mib, more_mib) > MIB or more_mib > 1.15 * mib
    if has_failed:
        print(f"FAILED: the limits are {max_seconds:g} s and {MIB} MiB, and ten times as long in the same memory")
    return has_failed


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])))
