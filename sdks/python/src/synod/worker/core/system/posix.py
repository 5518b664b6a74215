"""The worker on macOS and other Unix systems, with sessions and the program `ps`."""

import math
import os
import signal
import time
from collections import defaultdict
from contextlib import suppress

from .interface import Process, System
from .ps import Ps, elapsed_seconds


class Posix(System):
    weaker_guarantees = (
        "A program that starts a session of its own, as a daemon does, is not killed once its parent has ended.",
        "A handler can outlive its lease if the supervisor and its watchdog are both killed.",
    )

    # Only a socket that asks for it sends this signal.
    spare_signal = signal.SIGURG

    def __init__(self) -> None:
        self._ps = Ps()

    def problem(self) -> str | None:
        try:
            self.children_by_parent()
        except OSError as error:
            return f"The worker needs ps to find the programs that handlers start, and can't run it: {error}"
        return None

    def resident_bytes(self, pid: int) -> int:
        try:
            [[_, kibibytes]] = self._ps.columns_of(pid, "rss")
            return int(kibibytes) * 1024
        except (OSError, ValueError):
            return 0

    def adopt_orphans(self) -> None:
        """POSIX has no such call. Instead, `children_by_parent` lists an orphan below the leader of its session."""

    def die_with_parent(self) -> None:
        """POSIX has no such call. The supervisor kills the process group of a watchdog that has died."""

    def children_by_parent(self) -> dict[int, list[Process]]:
        """Zombies are left out, because those that are orphans can't be reaped here."""
        before = self.current_tick()
        rows = self._ps.columns_of_all("ppid", "etime", "state")
        after = math.ceil(time.time())
        children = defaultdict(list)
        for pid, parent, elapsed, state in rows:
            if not state.startswith("Z"):
                age = elapsed_seconds(elapsed)
                process = Process(int(pid), earliest_tick=before - age - 1, latest_tick=after - age)
                children[_parent_or_adopter(int(pid), int(parent))].append(process)
        return children

    def current_tick(self) -> int:
        """A tick is a second of the wall clock, which is what `ps` counts in."""
        return int(time.time())

    def taken_pids(self) -> frozenset[int]:
        children = self.children_by_parent()
        return frozenset(process.pid for parent in (os.getpid(), os.getsid(0)) for process in children.get(parent, []))


def _parent_or_adopter(pid: int, parent: int) -> int:
    """A process inherits its parent's session. If the two differ, it has started its own, or it is an orphan."""
    session = _session_of(pid)
    if session is None or session in (pid, _session_of(parent)):
        return parent
    return session


def _session_of(pid: int) -> int | None:
    """A session's id is that of its leader. Returns None if the process has ended, or the system doesn't tell."""
    with suppress(ProcessLookupError, PermissionError):
        return os.getsid(pid)
    return None
