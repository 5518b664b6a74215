"""Knows the owner of each piece of work. `patches` reports the work."""

import asyncio
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any, Literal
from weakref import WeakKeyDictionary

from synod.worker.core.child.process import Call, Process
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.safeguards._imports import Imports, observe_imports
from synod.worker.safeguards._ownership.programs import Moment, ProgramTable

Activity = threading.Thread | Future[Any] | asyncio.Task[Any]
"""Something that runs inside this process. A future stands for a call that was submitted to a pool."""


@dataclass(eq=False, slots=True)
class Work:
    """The owner of whatever one attempt's code starts. What that starts in turn has the same owner."""

    key: int
    started: Moment
    state: Literal["running", "succeeded", "abandoned", "infrastructure"] = "running"
    has_activities: bool = False
    has_programs: bool = False
    has_rival: bool = False
    """Whether other code has run programs meanwhile, so that a process of unknown origin may be theirs."""


INFRASTRUCTURE = Work(0, Moment(0, ()), "infrastructure")
"""Owns the workers of pools, multiprocessing's helpers, and whatever an import starts. These serve all attempts."""

_current: ContextVar[Work | None] = ContextVar("synod_work", default=None)


@contextmanager
def acting_for(work: Work) -> Iterator[None]:
    token = _current.set(work)
    try:
        yield
    finally:
        _current.reset(token)


class Tracker(ChildSafeguard):
    """Any thread may use it. It has no lock, because a handler may fork while another thread holds one."""

    def __init__(self, process: Process) -> None:
        self.has_claims = False
        self.has_run_programs = False
        self.programs = ProgramTable[Work]()
        self._process = process
        self._loaded = self.programs.now()
        self._active: dict[int, Work] = {}
        """The attempts that run, or that have been abandoned and whose work is not gone yet."""
        self._owners: WeakKeyDictionary[Activity, Work] = WeakKeyDictionary()

    def process_started(self) -> None:
        self._loaded = self.programs.now()
        observe_imports(Imports(), _import_for_all)

    def attempt_started(self, call: Call) -> None:
        if self.has_run_programs:
            work = Work(call.run.key, self.programs.now())
            work.has_rival = any(other.has_programs for other in self.active())
        else:
            work = Work(call.run.key, self.programs.roughly_now())
        self._active[work.key] = work
        _current.set(work)

    def attempt_ended(self, call: Call) -> None:
        key = call.run.key
        self._active[key].state = "succeeded" if call.has_succeeded else "abandoned"
        if call.cleanups:
            call.cleanups += (partial(self._forget, key),)
        else:
            del self._active[key]

    def work_of(self, call: Call) -> Work:
        return self._active[call.run.key]

    def active(self) -> list[Work]:
        return list(self._active.copy().values())

    def current(self) -> Work | None:
        # A new thread doesn't inherit context variables.
        return _current.get() or self._owners.get(threading.current_thread())

    def claim(self, activity: Activity, work: Work) -> None:
        self.has_claims = work.has_activities = True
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
        """Returns what still runs, except for daemon threads."""
        if not work.has_activities:
            return []
        return [it for it, owner in self._claims() if owner is work and _is_alive(it) and not _is_daemon(it)]

    def has_live_work(self, work: Work) -> bool:
        """Whether anything that the attempt has started still runs, even a daemon thread."""
        if work.has_activities and any(owner is work and _is_alive(it) for it, owner in self._claims()):
            return True
        return work.has_programs and any(self.programs_of(work))

    def programs_of(self, work: Work) -> tuple[list[int], list[int]]:
        """Returns the ids of the processes that the attempt has started, and of those that it may have started."""
        own: list[int] = []
        suspected: list[int] = []
        # Native code starts processes without passing the patches.
        is_alone = not self._process.is_shared and not work.has_rival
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

    def has_background_activities(self, *, with_daemons: bool = False) -> bool:
        """Whether something that a successful attempt has started still runs inside this process."""
        return any(
            owner.state == "succeeded" and _is_alive(activity) and self.can_proceed(activity)
            for activity, owner in self._claims()
            if with_daemons or not _is_daemon(activity)
        )

    def has_background_work(self, *, with_daemons: bool = False) -> bool:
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

    def can_proceed(self, activity: Activity) -> bool:
        """False for a task whose event loop is closed, or is a handler's own and doesn't run at the moment."""
        if not isinstance(activity, asyncio.Task):
            return True
        loop = activity.get_loop()
        return loop.is_running() or (loop is self._process.loop and not loop.is_closed())

    def _forget(self, key: int) -> None:
        del self._active[key]

    def _claims(self) -> Iterator[tuple[Activity, Work]]:
        # Unlike `items`, `keyrefs` is safe while other threads add entries.
        for reference in self._owners.keyrefs():
            if (activity := reference()) is not None and (owner := self._owners.get(activity)):
                yield activity, owner


def _import_for_all(run_module: Callable[[], None]) -> None:
    """A module runs only once, so what it starts doesn't belong to the attempt that imports it first."""
    with acting_for(INFRASTRUCTURE):
        run_module()


def _is_daemon(activity: Activity) -> bool:
    return isinstance(activity, threading.Thread) and activity.daemon


def _is_alive(activity: Activity) -> bool:
    if isinstance(activity, threading.Thread):
        return activity.is_alive()
    if isinstance(activity, asyncio.Task) and activity.get_loop().is_closed():
        return False
    return not activity.done()
