"""Decides whether the handler first gets the outcome of a step, or that of the wait beside it.

Only the cluster knows whether the wait is over. So a step that ends is held until the wait's write has been repeated.
If the wait is over by then, the handler gets its outcome first. Otherwise the step's write names the wait as still
open, which puts the step first in the journal, and so in every replay.
"""

from __future__ import annotations

import asyncio
import threading
from concurrent.futures import Future

from synod._journal.running_steps import RunningStep, RunningSteps
from synod._journal.runtimes import Runtime


class BeginningWaits:
    """The waits that the handler has called, and that the cluster has not stored yet.

    A step's function may block its event loop, so it is called only when no wait on that loop is beginning. Otherwise
    the wait's time and its called jobs would start only after the step.
    """

    def __init__(self, steps: RunningSteps) -> None:
        self._steps = steps
        self._loops: dict[str, asyncio.AbstractEventLoop] = {}

    def add(self, name: str, runtime: Runtime) -> None:
        if runtime.loop is not None:
            self._loops[name] = runtime.loop

    def discard(self, name: str) -> None:
        if self._loops.pop(name, None) is not None:
            self._steps.notify()

    async def settle(self, runtime: Runtime) -> None:
        """Returns when no wait is beginning on the caller's event loop."""
        await self._steps.until(lambda: runtime.loop not in self._loops.copy().values(), runtime)


class OpenWait:
    """A wait that is under way, and the steps that have ended beside it. Any thread may use it."""

    def __init__(self, name: str, steps: RunningSteps) -> None:
        self.name = str.__str__(name)
        self.has_begun = False
        """Whether the cluster has stored the wait."""
        self.is_raced = False
        """Whether steps ran when the wait's write was sent, or when its stored outcome was due."""
        self._steps = steps
        self._held: list[tuple[RunningStep, Future[None]]] = []
        self._is_closed = False
        self._lock = threading.Lock()

    @property
    def held_count(self) -> int:
        return len(self._held)

    def hold(self, step: RunningStep) -> Future[None]:
        """Returns a future that completes when the step may store its outcome, and give it to the handler."""
        released: Future[None] = Future()
        with self._lock:
            self._held.append((step, released))
            is_closed = self._is_closed
        if is_closed:
            self.close()
        self._steps.notify()
        return released

    def release(self, count: int) -> None:
        """Releases the steps that have ended first."""
        with self._lock:
            released, self._held = self._held[:count], self._held[count:]
        for step, future in released:
            step.has_outcome_under_way = True
            future.set_result(None)

    def close(self) -> None:
        """Releases the steps that are still held, which have lost."""
        with self._lock:
            self._is_closed = True
            running = self._steps.active()
            self._steps.losers.update(step for step, _ in self._held if step in running)
        self.release(self.held_count)
