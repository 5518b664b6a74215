"""Keeps handlers that wait for other jobs from blocking their worker."""

import logging
import time
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from synod.worker.core.attempt import Attempt
from synod.worker.core.safeguard import ExtraSlots, SupervisorSafeguard, Worker
from synod.worker.safeguards.extra_slots import NAME, Wait

_logger = logging.getLogger("synod.worker")

_MEMORY_SECONDS = 5
"""How long a wait counts after it was last reported, so that a handler can wait for its jobs one after another."""
_STALLED_SECONDS = 10
"""After this long, a wait for a job that hasn't started is reported as a possible deadlock."""
_MAX_EXTRA_SLOTS = 8
_MAX_CAPACITY = 10_000
"""The cluster refuses a worker with more slots."""


class WaitingHandlers(SupervisorSafeguard):
    """When handlers that wait hold all slots, asks for one more slot, and only for the handlers of the awaited jobs."""

    name = NAME

    def __init__(self, worker: Worker) -> None:
        self._worker = worker
        self._seen_waiting_at: WeakKeyDictionary[Attempt, float] = WeakKeyDictionary()
        self._stalled: WeakSet[Attempt] = WeakSet()
        self._needed_at: dict[str, float] = {}
        """For each of the worker's handlers, when an awaited job was last seen waiting for a slot."""

    def note_received(self, attempt: Attempt, note: tuple[Any, ...]) -> None:
        wait = Wait(*note)
        now = time.monotonic()
        self._seen_waiting_at[attempt] = now
        needed = [name for name in wait.ready_handlers if name in self._worker.handlers]
        self._needed_at.update(dict.fromkeys(needed, now))
        if wait.held_up_job_id is None or wait.seconds < _STALLED_SECONDS or attempt in self._stalled:
            return
        self._stalled.add(attempt)
        message = (
            f"Job {attempt.assignment.job_id} waits for job {wait.held_up_job_id}, which has not started "
            f"(safeguard {NAME}). If that job needs a slot, a limit or a key that waiting handlers hold, "
            "this is a deadlock. "
            f"See: synod job explain {wait.held_up_job_id}"
        )
        attempt.open_log().append(f"{message}\n".encode(), is_stderr=True)
        if needed:
            _logger.warning("%s", message)

    def tick(self) -> None:
        extra = self._needed_slots()
        if self._worker.offer(extra) and extra:
            _logger.warning(
                "All slots hold handlers that wait for other jobs, so jobs of %s run in an extra process "
                "(safeguard %s). This is slow: run those jobs on a worker of their own, or use a workflow.",
                ", ".join(extra.handlers),
                NAME,
            )

    def _needed_slots(self) -> ExtraSlots | None:
        """Returns None if the worker should offer its usual capacity and all handlers."""
        now = time.monotonic()
        needed = {name for name, seen_at in self._needed_at.items() if now - seen_at < _MEMORY_SECONDS}
        if not needed:
            return None
        attempts, capacity = self._worker.attempts(), self._worker.capacity
        waiting = [it for it, at in self._seen_waiting_at.items() if it in attempts and now - at < _MEMORY_SECONDS]
        if len(waiting) < capacity:
            return None
        # Another job of a handler that is waiting would probably wait too, so the other handlers go first.
        others = needed - {attempt.assignment.spec.handler.handler for attempt in waiting}
        size = min(len(waiting) + 1 - capacity, _MAX_EXTRA_SLOTS, _MAX_CAPACITY - capacity)
        return ExtraSlots(size, sorted(others or needed))
