"""Finds the processes that this child's code has started, and knows who started them."""

import os
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Generic, TypeVar

from synod.worker.core import process_tree

Owner = TypeVar("Owner")

_MAX_RECORDS = 4_096
_MAX_PIDS_PER_TICK = 1_000
_TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
_BOOT_CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)


@dataclass(slots=True)
class Moment:
    """A point in time to compare the starts of processes with. It is far cheaper to take than a list of processes."""

    tick: int
    """The time since boot, in the unit in which Linux records a process's start: usually 10 ms."""
    last_pid: int
    """The newest process id, which orders the starts within one tick. It is 0 if the system doesn't tell."""


@dataclass(frozen=True)
class Program(Generic[Owner]):
    pid: int
    owner: Owner | None
    root: process_tree.Process
    """The process itself or its ancestor, whichever is directly below the child or the watchdog."""
    is_orphan: bool
    """Whether the watchdog has adopted the root, whose parent has ended."""

    def started_after(self, moment: Moment) -> bool:
        if self.root.start_tick == moment.tick:
            # Process ids wrap around, so only those just below the newest are older.
            return not 0 <= moment.last_pid - self.root.pid < _MAX_PIDS_PER_TICK
        # Some sandboxes report 0 for every process.
        return self.root.start_tick > moment.tick or self.root.start_tick == 0


class ProgramTable(Generic[Owner]):
    def __init__(self) -> None:
        self._records: dict[int, tuple[Owner, int]] = {}
        """The owner of each recent process id, with the tick at which it was recorded."""
        self._last_pid = 0
        self._load_fd = -1
        with suppress(OSError):
            self._load_fd = os.open("/proc/loadavg", os.O_RDONLY)

    def now(self) -> Moment:
        try:
            self._last_pid = int(os.pread(self._load_fd, 128, 0).split()[4])
        except (OSError, IndexError, ValueError):
            self._last_pid = 0
        return self.roughly_now()

    def roughly_now(self) -> Moment:
        """Needs no system call. A process from the current tick counts as later, unless it was there at `now`."""
        return Moment(_current_tick(), self._last_pid)

    def may_have_changed_since(self, moment: Moment) -> bool:
        return moment.last_pid == 0 or moment.last_pid != self.now().last_pid

    def record(self, pid: int, owner: Owner) -> None:
        self._records.pop(pid, None)
        self._records[pid] = (owner, _current_tick())
        if len(self._records) > _MAX_RECORDS:
            for oldest in list(self._records)[: _MAX_RECORDS // 4]:
                self._records.pop(oldest, None)

    def running(self) -> Iterator[Program[Owner]]:
        """Lists parents before their children. A process without a record has the owner of its parent."""
        children = process_tree.children_by_parent()
        orphans = [process for process in children.pop(os.getppid(), []) if process.pid != os.getpid()]
        pending: list[tuple[process_tree.Process, Program[Owner]]] = [
            (root, Program(root.pid, None, root, is_orphan))
            for roots, is_orphan in ((children.pop(os.getpid(), []), False), (orphans, True))
            for root in roots
        ]
        while pending:
            process, parent = pending.pop()
            program = replace(parent, pid=process.pid, owner=self._owner_of(process) or parent.owner)
            pending.extend((child, program) for child in children.pop(process.pid, []))
            if not process.is_zombie:
                yield program

    def _owner_of(self, process: process_tree.Process) -> Owner | None:
        owner, recorded_tick = self._records.get(process.pid, (None, 0))
        # A process that is younger than the record has only inherited the id.
        return owner if process.start_tick <= recorded_tick else None


def _current_tick() -> int:
    return time.clock_gettime_ns(_BOOT_CLOCK) * _TICKS_PER_SECOND // 1_000_000_000
