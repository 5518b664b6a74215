"""Ends the work that an unsuccessful attempt leaves behind."""

import asyncio
import contextvars
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from typing import Any

from synod.worker.core import messages, process_tree
from synod.worker.core.child.link import Link
from synod.worker.core.child.work import Tracker, Work

# Threads and programs that were just told to stop get this long, which saves replacing the process.
_SETTLE_SECONDS = 0.1
_FIRST_POLL_SECONDS = 0.002
_LONGEST_POLL_SECONDS = 0.2


class Leftovers:
    """The work of one abandoned attempt. If it doesn't end in time, the supervisor kills the process."""

    def __init__(self, work: Work, tracker: Tracker, link: Link) -> None:
        self._work = work
        self._tracker = tracker
        self._link = link
        self._cancelled: list[asyncio.Task[Any]] = []
        self._has_cancelled_service = False

    def exist(self) -> bool:
        """Also withdraws the timers and pool calls that have not started."""
        for activity in self._tracker.activities_of(self._work):
            if isinstance(activity, asyncio.TimerHandle | Future):
                activity.cancel()
        return bool(self._tracker.activities_of(self._work)) or any(self._tracker.programs_of(self._work))

    def end_in_background(self) -> None:
        """Sends `Cleared` when nothing is left, and before that `Retire` if the process should not be used again."""
        self._cancel_tasks()
        thread = threading.Thread(target=self._end, name="synod-worker-leftovers", daemon=True)
        # In the attempt's context, this thread would be one of the leftovers.
        contextvars.Context().run(thread.start)

    def _end(self) -> None:
        _poll_while(self._cancel_tasks)
        settled_at = time.monotonic() + _SETTLE_SECONDS
        _poll_while(lambda: time.monotonic() < settled_at and self.exist())
        own, suspected = self._tracker.programs_of(self._work)
        if self._tracker.activities_of(self._work):
            self._retire("left threads or tasks running")
        elif own or suspected:
            self._retire("left programs running", is_certain=not suspected)
        elif self._has_cancelled_service:
            self._retire("left tasks that nothing awaited")
        _poll_while(self._kill_programs)
        self._tracker.forget(self._work)
        self._link.send(messages.Cleared(self._work.key))

    def _retire(self, reason: str, *, is_certain: bool = True) -> None:
        self._link.send(messages.Retire(self._work.key, reason, self._tracker.has_background_work(), is_certain))

    def _cancel_tasks(self) -> bool:
        """Returns whether tasks remain. Tasks that a `finally` block starts are spared until that block has ended."""
        tasks = [
            activity
            for activity in self._tracker.activities_of(self._work)
            if isinstance(activity, asyncio.Task) and not self._tracker.is_stalled(activity)
        ]
        if set(tasks).isdisjoint(self._cancelled):
            self._cancelled = tasks
            for task in tasks:
                # The loop may have been closed meanwhile.
                with suppress(RuntimeError):
                    task.get_loop().call_soon_threadsafe(self._cancel, task)
        return bool(tasks)

    def _cancel(self, task: asyncio.Task[Any]) -> None:
        if task.done():
            return
        # A branch of `gather` has a callback. A task without one may serve an object that later jobs will use, such as
        # a connection pool that was created on first use. That object is broken from now on.
        if not getattr(task, "_callbacks", None):
            self._has_cancelled_service = True
        for other in self._tracker.active():
            other.is_disturbed = True
        task.cancel()

    def _kill_programs(self) -> bool:
        """Returns whether any work remains."""
        for pid in self._tracker.programs_of(self._work)[0]:
            process_tree.kill(pid)
        self._cancel_tasks()
        return self.exist()


def _poll_while(condition: Callable[[], bool]) -> None:
    delay = _FIRST_POLL_SECONDS
    while condition():
        time.sleep(delay)
        delay = min(2 * delay, _LONGEST_POLL_SECONDS)
