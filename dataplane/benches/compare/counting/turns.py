"""Lets Postern and its load take turns, so that Postern finds the same events at each wake-up, however it is scheduled."""

import os
import signal
import time
from collections.abc import Sequence
from pathlib import Path

from counting.backend import Backend
from counting.clients import Client

PATIENCE = 300


def activity(pid: int) -> list[str] | None:
    """How often each thread has run, or None unless all of them sleep."""
    switches = []
    for thread in Path(f"/proc/{pid}/task").iterdir():
        try:
            status = (thread / "status").read_text()
        except (FileNotFoundError, ProcessLookupError):
            return None
        if "State:\tZ" in status:
            raise SystemExit("Postern has ended")
        if "State:\tS" not in status:
            return None
        switches.append(status[status.index("voluntary_ctxt_switches") :])
    return switches


def await_sleep(pid: int) -> None:
    """Waits until a process has nothing to do. It looks twice, since one thread may wake another that it has just looked at."""
    deadline = time.monotonic() + PATIENCE
    while not ((seen := activity(pid)) and seen == activity(pid)):
        if time.monotonic() > deadline:
            raise SystemExit(f"Postern has been busy for {PATIENCE} s")
        time.sleep(0.002)


def play(pid: int, backend: Backend, clients: Sequence[Client], rounds: int) -> int:
    """Runs rounds, which all clients begin together, against a child process. Returns the number of responses."""
    responses = 0
    await_sleep(pid)
    for _ in range(rounds):
        waiting, deadline = list(clients), time.monotonic() + PATIENCE
        while waiting:
            if time.monotonic() > deadline:
                raise SystemExit(f"{len(waiting)} clients have had no response for {PATIENCE} s")
            os.kill(pid, signal.SIGSTOP)
            os.waitid(os.P_PID, pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
            backend.turn()
            for client in waiting.copy():
                if done := next(client):
                    responses += done
                    waiting.remove(client)
            os.kill(pid, signal.SIGCONT)
            await_sleep(pid)
    return responses
