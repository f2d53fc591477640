"""Sends requests to both pools of outage.yaml while their picker is killed, removed and brought back. `outage` starts it."""

import json
import subprocess
import sys
import threading
import time
from collections import Counter
from contextlib import closing
from http.client import HTTPConnection, HTTPException

from rigs.waiting import Failure, wait_until

NAMESPACE = "picker-outage"
BODY = json.dumps({"model": "echo", "prompt": "word " * 400})
# Each client sends at most 20 requests a second, and the deadlines of the waits bound their time.
CLIENTS, PAUSE_SECONDS = 3, 0.05
# So many equal outcomes in a row have come from both pods of the Gateway.
STEADY = 60
PICKED, UNPICKED = "200 with the picker", "200 without the picker"


def cluster(*arguments: str) -> str:
    return subprocess.run(["e2e/cluster", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


def kubectl(*arguments: str) -> str:
    return cluster("kubectl", "--namespace", NAMESPACE, *arguments)


def outcome(address: str, pool: str) -> str:
    try:
        with closing(HTTPConnection(address, timeout=15)) as connection:
            connection.request("POST", f"/{pool}", BODY, {"Content-Type": "application/json"})
            response = connection.getresponse()
            response.read()
    except (OSError, HTTPException) as error:
        return type(error).__name__
    if response.status != 200:
        return str(response.status)
    # The picker adds it to each response that it sees.
    return PICKED if response.getheader("x-conformance-test-served-endpoint") else UNPICKED


def main(address: str) -> None:
    seen: dict[str, list[str]] = {"open": [], "close": []}
    done = threading.Event()

    def send(pool: str) -> None:
        while not done.wait(PAUSE_SECONDS):
            seen[pool].append(outcome(address, pool))

    def settle(what: str, **expected: str) -> None:
        begin, earlier = time.monotonic(), {pool: len(it) for pool, it in seen.items()}
        wait_until(what, lambda: all(seen[pool][earlier[pool] :][-STEADY:] == [it] * STEADY for pool, it in expected.items()))
        print(f"{what} after {time.monotonic() - begin:.1f} s", flush=True)

    def restarts() -> str:
        return kubectl("get", "pods", "--selector=app=picker", "--output=jsonpath={..restartCount}")

    clients = [threading.Thread(target=send, args=(pool,)) for pool in seen for _ in range(CLIENTS)]
    for client in clients:
        client.start()
    try:
        settle("the picker is used", open=PICKED, close=PICKED)
        # Until now, the Gateway may still have been starting.
        for outcomes in seen.values():
            outcomes.clear()
        cluster("kill", NAMESPACE, kubectl("get", "pods", "--selector=app=picker", "--output=jsonpath={.items[0].metadata.name}"))
        wait_until("the restart of the picker", lambda: restarts() != "0", pause=1)
        settle("the killed picker is used again", open=PICKED, close=PICKED)
        kubectl("scale", "deployment/picker", "--replicas=0")
        settle("without a picker, FailOpen serves and FailClose gives 503", open=UNPICKED, close="503")
        kubectl("scale", "deployment/picker", "--replicas=1")
        settle("the new picker is used", open=PICKED, close=PICKED)
    finally:
        done.set()
        for client in clients:
            client.join()
        for pool, outcomes in seen.items():
            print(f"Fail{pool.title()}:", ", ".join(f"{count} times {it}" for it, count in Counter(outcomes).items()))
    if set(seen["open"]) - {PICKED, UNPICKED}:
        raise Failure("FailOpen has lost requests")
    if set(seen["close"]) - {PICKED, "503"}:
        raise Failure("FailClose has served without the picker, or has failed with something else than 503")
    print("passed")


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except Failure as failure:
        sys.exit(f"FAILED  {failure}")
