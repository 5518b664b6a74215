"""Keeps handlers that wait for other jobs from blocking their worker. See ADR 0053."""

import logging
import time
from collections.abc import Collection, Iterable
from typing import NamedTuple

from synod.worker.core.attempt import Attempt
from synod.worker.core.messages import Waiting

_logger = logging.getLogger("synod.worker")

_MEMORY_SECONDS = 5
"""How long a wait counts after it was last reported, so that a handler can wait for its jobs one after another."""
_STALLED_SECONDS = 10
"""After this long, a wait for a job that hasn't started is reported as a possible deadlock."""
_MAX_EXTRA_SLOTS = 8
_MAX_CAPACITY = 10_000
"""The cluster refuses a worker with more slots."""


class ExtraSlots(NamedTuple):
    """What a worker offers beyond its capacity."""

    size: int
    handlers: list[str]
    """The sorted names of the only handlers for which the worker takes jobs while it has extra slots."""


class WaitingHandlers:
    """When handlers that wait hold all slots, asks for one more slot, and only for the handlers of the awaited jobs."""

    def __init__(self, capacity: int) -> None:
        self.handlers: Collection[str] = ()
        """The worker's handlers, once they are loaded."""
        self._capacity = capacity
        self._needed_at: dict[str, float] = {}
        """For each of the worker's handlers, when an awaited job was last seen waiting for a slot."""

    def record(self, attempt: Attempt, wait: Waiting) -> None:
        now = time.monotonic()
        attempt.seen_waiting_at = now
        needed = [name for name in wait.ready_handlers if name in self.handlers]
        self._needed_at.update(dict.fromkeys(needed, now))
        if wait.held_up_job_id is None or wait.seconds < _STALLED_SECONDS or attempt.has_reported_stall:
            return
        attempt.has_reported_stall = True
        message = (
            f"Job {attempt.assignment.job_id} waits for job {wait.held_up_job_id}, which has not started. If that job "
            "needs a slot, a limit or a key that waiting handlers hold, this is a deadlock. "
            f"See: synod job explain {wait.held_up_job_id}"
        )
        attempt.open_log().append(f"{message}\n".encode(), is_stderr=True)
        if needed:
            _logger.warning("%s", message)

    def extra_slots(self, attempts: Iterable[Attempt]) -> ExtraSlots | None:
        """Returns None if the worker should offer its usual capacity and all handlers."""
        now = time.monotonic()
        needed = {name for name, seen_at in self._needed_at.items() if now - seen_at < _MEMORY_SECONDS}
        if not needed:
            return None
        waiting = [attempt for attempt in attempts if now - attempt.seen_waiting_at < _MEMORY_SECONDS]
        if len(waiting) < self._capacity:
            return None
        # Another job of a handler that is waiting would probably wait too, so the other handlers go first.
        others = needed - {attempt.assignment.spec.handler.handler for attempt in waiting}
        size = min(len(waiting) + 1 - self._capacity, _MAX_EXTRA_SLOTS, _MAX_CAPACITY - self._capacity)
        return ExtraSlots(size, sorted(others or needed))
