"""Records which attempt has started which threads, tasks and programs. `hooks` reports them."""

import asyncio
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, Literal
from weakref import WeakKeyDictionary

from synod.worker.core.child.programs import Moment, ProgramTable

Activity = threading.Thread | Future[Any] | asyncio.Task[Any] | asyncio.TimerHandle
"""Something that runs inside this process. A future stands for a call that was submitted to a pool."""


@dataclass(eq=False)
class Work:
    """One attempt, as the owner of whatever its code starts. What that starts in turn has the same owner."""

    key: int
    package: str
    """The top-level package of the handler."""
    started: Moment
    state: Literal["running", "succeeded", "abandoned"] = "running"
    has_activities: bool = False
    has_programs: bool = False
    pids_before_signal: set[int] = field(default_factory=set)
    """The programs that started before any stop signal had reached this process, and whose end has not been seen."""
    has_interrupted_program: bool = False
    """Whether such a signal seems to have ended one of those programs. The handler may have ignored that."""
    has_rival: bool = False
    """Whether other code has run programs meanwhile, so that a process of unknown origin may be theirs."""
    is_disturbed: bool = False
    """Whether another attempt's tasks were cancelled meanwhile. This attempt may have been awaiting one of them."""


_current: ContextVar[Work | None] = ContextVar("synod_work", default=None)


@contextmanager
def acting_for(work: Work | None) -> Iterator[None]:
    token = _current.set(work)
    try:
        yield
    finally:
        _current.reset(token)


class Tracker:
    """Any thread may use it. It has no lock, because a handler may fork while another thread holds one."""

    def __init__(self, loop: asyncio.AbstractEventLoop, *, is_shared: bool) -> None:
        self.loop = loop
        self.has_used_loop = False
        """Whether an attempt has put tasks or timers on `loop`, which must then run between attempts too."""
        self.has_run_programs = False
        self.programs = ProgramTable[Work]()
        self._is_shared = is_shared
        self._pid = os.getpid()
        self._loaded = self.programs.now()
        self._active: dict[int, Work] = {}
        """The attempts that run, or that have been abandoned and whose work is not gone yet."""
        self._owners: WeakKeyDictionary[Activity, Work] = WeakKeyDictionary()

    @property
    def is_in_fork(self) -> bool:
        return os.getpid() != self._pid

    def modules_loaded(self) -> None:
        self._loaded = self.programs.now()

    def begin(self, key: int, package: str) -> Work:
        work = Work(key, package, self.programs.now())
        if self.has_run_programs:
            work.has_rival = any(other.has_programs for other in self.active())
        self._active[key] = work
        return work

    def enter(self, work: Work) -> None:
        """Makes `work` the owner of what the current context starts from now on."""
        _current.set(work)

    def forget(self, work: Work) -> None:
        del self._active[work.key]

    def active(self) -> list[Work]:
        return list(self._active.copy().values())

    def current(self) -> Work | None:
        # A new thread doesn't inherit context variables.
        return _current.get() or self._owners.get(threading.current_thread())

    def claim(self, activity: Activity, work: Work) -> None:
        work.has_activities = True
        self._owners[activity] = work

    def disown(self, activity: Activity) -> None:
        self._owners.pop(activity, None)

    def program_starts(self, work: Work | None) -> None:
        self.has_run_programs = True
        if work is not None:
            work.has_programs = True
        for other in self.active():
            if other is not work:
                other.has_rival = True

    def activities_of(self, work: Work) -> list[Activity]:
        if not work.has_activities:
            return []
        return [activity for activity, owner in self._claims() if owner is work and _is_alive(activity)]

    def programs_of(self, work: Work) -> tuple[list[int], list[int]]:
        """Returns the ids of the processes that the attempt has started, and of those that it may have started."""
        own: list[int] = []
        suspected: list[int] = []
        # Native code starts processes without passing the hooks.
        is_alone = not self._is_shared and not work.has_rival
        if not work.has_programs and not (is_alone and self.programs.may_have_changed_since(work.started)):
            return own, suspected
        for program in self.programs.running():
            if program.owner is work:
                own.append(program.pid)
            elif program.owner is None and program.started_after(work.started):
                if is_alone:
                    own.append(program.pid)
                elif program.is_orphan:
                    (suspected if work.has_rival else own).append(program.pid)
        return own, suspected

    def has_background_activities(self, *, with_daemons: bool = True) -> bool:
        """Whether something that a successful attempt has started still runs inside this process."""
        return any(
            owner.state == "succeeded" and _is_alive(activity) and not self.is_stalled(activity)
            for activity, owner in self._claims()
            if with_daemons or not (isinstance(activity, threading.Thread) and activity.daemon)
        )

    def has_background_work(self, *, with_daemons: bool = True) -> bool:
        """Like `has_background_activities`, but also looks for programs, which is slow."""
        if self.has_background_activities(with_daemons=with_daemons):
            return True
        abandoned = [work for work in self.active() if work.state == "abandoned"]
        for program in self.programs.running():
            if program.owner is not None:
                if program.owner.state == "succeeded":
                    return True
            elif program.started_after(self._loaded) and not any(program.started_after(it.started) for it in abandoned):
                return True
        return False

    def is_stalled(self, activity: Activity) -> bool:
        """Whether this is a task of a handler's own event loop, which nothing runs at the moment."""
        if not isinstance(activity, asyncio.Task):
            return False
        return activity.get_loop() is not self.loop and not activity.get_loop().is_running()

    def _claims(self) -> Iterator[tuple[Activity, Work]]:
        # Unlike `items`, `keyrefs` is safe while other threads add entries.
        for reference in self._owners.keyrefs():
            if (activity := reference()) is not None and (owner := self._owners.get(activity)):
                yield activity, owner


def _is_alive(activity: Activity) -> bool:
    if isinstance(activity, threading.Thread):
        return activity.is_alive()
    if isinstance(activity, asyncio.TimerHandle):
        return not activity.cancelled() and activity.when() > time.monotonic()
    if isinstance(activity, asyncio.Task) and activity.get_loop().is_closed():
        return False
    return not activity.done()
