"""Helps to start the worker's processes, and finds and kills the processes that handlers start."""

import os
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from . import host

STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)
WATCHDOG_COMMAND = (sys.executable, "-I", "-S", os.path.abspath(f"{__file__}/../../watchdog.py"))


@contextmanager
def stop_signals_blocked() -> Iterator[None]:
    """New processes inherit the mask, and unblock the signals when they are ready to survive them."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def descendants(ancestor: int) -> list[int]:
    """Lists the process ids below `ancestor`, with parents before their children."""
    children = host.children_by_parent()
    found = children.pop(ancestor, [])
    for descendant in found:
        found.extend(children.pop(descendant.pid, []))
    return [process.pid for process in found]


def kill_descendants() -> None:
    """Kills and reaps all descendants, including those that are forked meanwhile."""
    while killed := [pid for pid in descendants(os.getpid()) if kill(pid)]:
        for pid in killed:
            with suppress(ChildProcessError):
                os.waitpid(pid, 0)


def kill(pid: int) -> bool:
    """Sends SIGKILL. Returns False if the process is gone or belongs to another user."""
    try:
        os.kill(pid, signal.SIGKILL)
    except (ProcessLookupError, PermissionError):
        return False
    return True
