"""Finds the processes that this child's code has started, and knows who started them."""

import os
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from typing import Generic, TypeVar

from synod.worker.core.system import host
from synod.worker.core.system.interface import Process

Owner = TypeVar("Owner")

_MAX_RECORDS = 4_096


@dataclass(slots=True)
class Moment:
    """A point in time to compare the starts of processes with."""

    tick: int
    taken_pids: Collection[int]
    """Orders the starts that the tick is too coarse for: a process with one of these ids is older."""


@dataclass(frozen=True)
class Program(Generic[Owner]):
    pid: int
    owner: Owner | None
    root: Process
    """The process itself or its ancestor, whichever is directly below the child or the watchdog."""
    is_orphan: bool
    """Whether the watchdog has adopted the root, whose parent has ended."""

    def started_after(self, moment: Moment) -> bool:
        # Some sandboxes report 0 for every process.
        if self.root.earliest_tick > moment.tick or self.root.earliest_tick == 0:
            return True
        return self.root.latest_tick >= moment.tick and self.root.pid not in moment.taken_pids


class ProgramTable(Generic[Owner]):
    def __init__(self) -> None:
        self._records: dict[int, tuple[Owner, int]] = {}
        """The owner of each recent process id, with the tick at which it was recorded."""
        self._taken_pids: Collection[int] = ()

    def now(self) -> Moment:
        self._taken_pids = host.taken_pids()
        return self.roughly_now()

    def roughly_now(self) -> Moment:
        """Needs no system call. A process from the current tick counts as later, unless it was there at `now`."""
        return Moment(host.current_tick(), self._taken_pids)

    def may_have_changed_since(self, moment: Moment) -> bool:
        return not moment.taken_pids or moment.taken_pids != self.now().taken_pids

    def record(self, pid: int, owner: Owner) -> None:
        self._records.pop(pid, None)
        self._records[pid] = (owner, host.current_tick())
        if len(self._records) > _MAX_RECORDS:
            for oldest in list(self._records)[: _MAX_RECORDS // 4]:
                self._records.pop(oldest, None)

    def running(self) -> Iterator[Program[Owner]]:
        """Lists parents before their children. A process without a record has the owner of its parent."""
        children = host.children_by_parent()
        orphans = [process for process in children.pop(os.getppid(), []) if process.pid != os.getpid()]
        pending: list[tuple[Process, Program[Owner]]] = [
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

    def _owner_of(self, process: Process) -> Owner | None:
        owner, recorded_tick = self._records.get(process.pid, (None, 0))
        # A process that is younger than the record has only inherited the id.
        return owner if process.earliest_tick <= recorded_tick else None
