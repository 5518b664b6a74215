"""Keeps track of the processes that handlers start. This needs Linux; elsewhere only the process group is known."""

import ctypes  # noqa: TID251 (only to call Linux's prctl)
import os
import signal
import sys
from collections import defaultdict
from contextlib import suppress

STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)

_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36


class Process:
    def __init__(self, pid: int, stat: bytes) -> None:
        """`stat` is the content of the file /proc/PID/stat."""
        fields = stat.rpartition(b")")[2].split()
        self.pid = pid
        self.parent = int(fields[1])
        self.start_tick = int(fields[19])
        # A process whose main thread has ended shows as a zombie while its other threads run.
        self.is_zombie = fields[0] == b"Z" and int(fields[17]) <= 1


def adopt_orphans() -> None:
    """Keeps every descendant below this process, even a daemon that forks twice and starts a session of its own."""
    _prctl(_PR_SET_CHILD_SUBREAPER, 1)


def die_with_parent() -> None:
    _prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)


def children_by_parent() -> dict[int, list[Process]]:
    if sys.platform != "linux":
        return {}
    children = defaultdict(list)
    for pid in filter(str.isdigit, os.listdir("/proc")):
        # A process may end at any point in between.
        with suppress(OSError, IndexError), open(f"/proc/{pid}/stat", "rb") as stat:
            process = Process(int(pid), stat.read())
            children[process.parent].append(process)
    return children


def descendants(ancestor: int) -> list[int]:
    """Lists the process ids below `ancestor`, with parents before their children."""
    children = children_by_parent()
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


def _prctl(option: int, value: int) -> None:
    if sys.platform == "linux" and ctypes.CDLL(None, use_errno=True).prctl(option, ctypes.c_ulong(value), 0, 0, 0):
        raise OSError(ctypes.get_errno(), "prctl failed")
