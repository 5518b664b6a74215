"""Keeps track of the processes that handlers start. This needs Linux; elsewhere only the process group is known."""

import ctypes
import os
import signal
import sys
from collections import defaultdict
from contextlib import suppress

_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36


def adopt_orphans() -> None:
    """Keeps every descendant below this process, even a daemon that forks twice and starts a session of its own."""
    _prctl(_PR_SET_CHILD_SUBREAPER, 1)


def die_with_parent() -> None:
    _prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)


def descendants(ancestor: int) -> list[int]:
    """Lists the process ids below `ancestor`, with parents before their children."""
    if sys.platform != "linux":
        return []
    children = defaultdict(list)
    for pid in filter(str.isdigit, os.listdir("/proc")):
        # A process may end at any point in between.
        with suppress(OSError, IndexError), open(f"/proc/{pid}/stat", "rb") as stat:
            parent = stat.read().rpartition(b")")[2].split()[1]
            children[int(parent)].append(int(pid))
    found = children.pop(ancestor, [])
    for descendant in found:
        found.extend(children.pop(descendant, []))
    return found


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


def _prctl(option: int, value: int) -> None:
    if sys.platform == "linux" and ctypes.CDLL(None, use_errno=True).prctl(option, ctypes.c_ulong(value), 0, 0, 0):
        raise OSError(ctypes.get_errno(), "prctl failed")
