#!/usr/bin/env python3
"""Measures an overloaded backend beside HAProxy, and the cost of many endpoints or clients. Exits with 1 beyond a bound."""

import argparse
import asyncio
import resource
import sys
import time
from pathlib import Path

import rig

# The backend works on this many requests at once, for this many seconds each.
WORKERS, WORK = 8, 0.2
CAPACITY = WORKERS / WORK
# In seconds: when clients give up, and the times of load before and while responses are counted.
DEADLINE, WARM_UP, COUNTED = 2, 5, 10
CHANGES = ENDPOINTS = 1000


async def busy_backend() -> int:
    """Starts a backend that finishes each request that it has received, even if its client has left."""
    workers = asyncio.Semaphore(WORKERS)

    async def respond() -> bytes:
        async with workers:
            return await asyncio.sleep(WORK, rig.OK)

    return await rig.backend(respond)


async def answered(port: int, load: int) -> float:
    """Sends `load` times the capacity at an even rate. Returns the share of the capacity that is answered in time."""
    began, rate = time.monotonic(), load * CAPACITY

    async def is_counted() -> bool:
        return await rig.status(port, seconds=DEADLINE) == 200 and 0 <= time.monotonic() - began - WARM_UP < COUNTED

    clients = []
    for number in range(int(rate * (WARM_UP + COUNTED))):
        await asyncio.sleep(began + number / rate - time.monotonic())
        clients.append(asyncio.create_task(is_counted()))
    return sum(await asyncio.gather(*clients)) / (CAPACITY * COUNTED)


async def queue(program: str) -> bool:
    """At twice and at ten times a backend's capacity, 90 % of that capacity is answered in time."""
    shares = []
    rules: dict[str, rig.Object] = {"Postern": {}, "Postern, timeouts.request": {"timeouts": {"request": f"{DEADLINE}s"}}}
    # Without `timeout queue`, HAProxy takes the value of `timeout connect`, which is that of Debian's example here.
    timeouts = ["timeout connect 5s", "timeout client 50s", "timeout server 50s"]
    for load in (2, 10):
        for name, rule in rules.items():
            async with rig.postern(program, rig.service(await busy_backend()), {"limits": {"requests": WORKERS}}, **rule) as proxy:
                shares.append(await answered(proxy.port, load))
            print(f"{load} times the capacity, {name}: {shares[-1]:.0%}", flush=True)
        for name, line in {"HAProxy": "", "HAProxy, timeout queue 1s": "timeout queue 1s"}.items():
            async with rig.haproxy(*timeouts, line, f"server app 127.0.0.1:{await busy_backend()} maxconn {WORKERS}") as port:
                print(f"{load} times the capacity, {name}: {await answered(port, load):.0%}", flush=True)
    return min(shares) >= 0.9


async def rollout(program: str) -> bool:
    """WebSockets that were opened under different endpoints take at most 10 MiB more than as many under the same ones."""
    port = await rig.backend(lambda: asyncio.sleep(0, rig.SWITCH))
    policy = {"loadBalancing": {"algorithm": "ConsistentHash", "hashOn": ["client.address"]}}

    async def memory(changes: int) -> float:
        async with rig.postern(program, rig.service(port, ENDPOINTS), policy) as proxy:
            streams = []
            for generation in range(1, CHANGES + 1):
                if generation <= changes:
                    await proxy.change(rig.service(port, ENDPOINTS, generation))
                streams.append(await asyncio.open_connection("127.0.0.1", proxy.port))
                if await rig.exchange(streams[-1], headers=rig.UPGRADE) != 101:
                    sys.exit("a WebSocket was refused")
            # Free pages count too, since mimalloc returns them only while the program allocates.
            await asyncio.sleep(5)
            if any(reader.at_eof() for reader, _ in streams):
                sys.exit("a WebSocket was closed")
            return proxy.memory()

    steady, changing = await memory(0), await memory(CHANGES)
    print(f"{CHANGES} WebSockets: {steady:.1f} MiB, and {changing:.1f} MiB with a change of the endpoints before each")
    return changing - steady <= 10


async def endpoints(program: str) -> bool:
    """With `limits.connections`, a request costs at most 1.2 times as much at 5,000 endpoints as at 10."""
    port, policy, requests = await rig.backend(lambda: asyncio.sleep(0, rig.OK)), {"limits": {"connections": 20}}, 8000
    async with rig.postern(program, rig.service(port, 10), policy) as few, rig.postern(program, rig.service(port, 5000), policy) as many:
        streams = [await asyncio.open_connection("127.0.0.1", proxy.port) for proxy in (few, many)]
        before = few.cpu(), many.cpu()
        # They take turns, so that the noise of the machine affects both alike.
        for stream in streams * requests:
            if await rig.exchange(stream) != 200:
                sys.exit("a request has failed")
        small, large = (few.cpu() - before[0]) / requests, (many.cpu() - before[1]) / requests
    print(f"CPU per request: {small * 1e6:.0f} µs at 10 endpoints, and {large / small:.2f} times as much at 5,000")
    return large <= 1.2 * small


async def crowds(program: str) -> bool:
    """A wave of reconnects and an idle WebSocket stay within the bounds of ../compare/crowds.py."""
    options = ["--postern", program, "--proxies", "postern-quiet", "--scenarios", "wave,idle WebSocket"]
    comparison = await asyncio.create_subprocess_exec(Path(__file__).parents[1] / "compare/run", *options)
    return await comparison.wait() == 0


def main() -> None:
    """Runs the chosen measurements."""
    known = {"queue": queue, "rollout": rollout, "endpoints": endpoints, "crowds": crowds}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("postern", help="the program")
    parser.add_argument("--case", action="append", choices=known, help="measure only this case; repeatable")
    args = parser.parse_args()
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    if failed := [name for name in args.case or known if not asyncio.run(known[name](args.postern))]:
        sys.exit("\n".join(f"FAILED  {name}: {known[name].__doc__}" for name in failed))


if __name__ == "__main__":
    main()
