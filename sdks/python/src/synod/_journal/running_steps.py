"""The steps of one attempt that have started and not ended."""

from __future__ import annotations

import asyncio
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import timedelta

from synod._journal.runtimes import Runtime
from synod._retries import Retry, RetryRefused
from synod._try_signal import TrySignal


@dataclass(eq=False)
class RunningStep:
    """A step from its preparation until its caller has the stored result, or its error is held."""

    name: str
    loop: asyncio.AbstractEventLoop | None
    started_at: float = field(default_factory=time.monotonic)
    is_start: bool = False
    """A `start` or a patch counts as a running step while it is written, so that no wait suspends the job before it."""
    has_nested_call: bool = False
    has_run: bool = False
    is_in_function: bool = False
    has_outcome_under_way: bool = False
    """Whether the outcome is being stored, and will reach the handler before that of the open wait."""
    signal: TrySignal | None = None
    failed_tries: int = 0
    max_tries: int | None = None
    """None for a step without the option `retry`, which leaves `Context.retry` and crashes to its job."""
    retry_request: Retry | None = None
    """Set once the current try has asked for a retry that the step can have."""
    has_snoozed: bool = False
    next_try_at: float | None = None
    """During a back-off, the `monotonic_seconds` at which it ends."""

    @property
    def duration_ms(self) -> int:
        return round((time.monotonic() - self.started_at) * 1000)

    def ask_for_retry(self, delay: timedelta | None, error: BaseException | None) -> BaseException:
        """Returns what `Context.retry` raises inside the step's function. The first request counts."""
        if self.failed_tries + 1 >= (self.max_tries or 1):
            return RetryRefused("the step asked for a retry, but it has no try left") if error is None else error
        self.retry_request = self.retry_request or Retry(delay, error)
        return self.retry_request


current_step: ContextVar[RunningStep | None] = ContextVar("synod_step", default=None)


class RunningSteps:
    def __init__(self) -> None:
        self._steps: set[RunningStep] = set()
        self.losers: set[RunningStep] = set()
        """The steps that have lost to a wait when they ended, until their outcomes are stored."""
        self._changed: Future[None] | None = None
        self._lock = threading.RLock()

    def add(self, step: RunningStep) -> None:
        with self._lock:
            self._steps.add(step)

    def end(self, step: RunningStep) -> None:
        with self._lock:
            self._steps.discard(step)
        self.end_try(step)

    def end_try(self, step: RunningStep) -> None:
        """Call it when the outcome of a try is stored, or its error is held."""
        step.has_outcome_under_way = False
        self.losers.discard(step)
        self.notify()

    def notify(self) -> None:
        """Makes the callers of `until` check their conditions again."""
        with self._lock:
            changed, self._changed = self._changed, None
        if changed is not None:
            changed.set_result(None)

    def active(self) -> list[RunningStep]:
        with self._lock:
            # A step on an event loop that the handler has stopped will never end.
            return [step for step in self._steps if step.loop is None or step.loop.is_running()]

    def has_outcome_under_way(self) -> bool:
        return any(step.has_outcome_under_way for step in self.active())

    def has_step_at_work(self) -> bool:
        """Whether a step runs that is not in a back-off."""
        return any(step.next_try_at is None for step in self.active())

    def enclosing(self) -> RunningStep | None:
        """The step inside whose function the caller runs."""
        step = current_step.get()
        return step if step in self._steps else None

    async def settle(self, runtime: Runtime, timeout_seconds: float | None = None) -> bool:
        """Waits until no step runs. Returns False if the timeout has passed first."""
        return await self.until(lambda: not self.active(), runtime, timeout_seconds)

    async def until(self, is_met: Callable[[], bool], runtime: Runtime, timeout_seconds: float | None = None) -> bool:
        """Waits for a condition on the steps. Returns False if the timeout has passed first."""
        deadline = None if timeout_seconds is None else time.monotonic() + timeout_seconds
        while True:
            with self._lock:
                if is_met():
                    return True
                changed = self._changed = self._changed or Future()
            if deadline is not None and time.monotonic() >= deadline:
                return False
            await runtime.wait(changed, None if deadline is None else deadline - time.monotonic())
