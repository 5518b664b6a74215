"""Holds back the end of an attempt that a stop signal has hit, until it is clear whether the worker stops."""

import asyncio
from contextlib import suppress
from weakref import WeakSet

from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.core.safeguard import SupervisorSafeguard
from synod.worker.generated import wire
from synod.worker.safeguards.interruptions import NAME

_MAX_QUOTED_CHARACTERS = 500


class Interruptions(SupervisorSafeguard):
    name = NAME

    def __init__(self, wait_seconds: float = 2) -> None:
        self._wait_seconds = wait_seconds
        self._stopping = asyncio.Event()
        self._hit: WeakSet[Attempt] = WeakSet()

    def note_received(self, attempt: Attempt, note: None) -> None:
        self._hit.add(attempt)

    def worker_stopping(self) -> None:
        self._stopping.set()

    async def attempt_ended(self, attempt: Attempt, end: wire.AttemptEnd) -> wire.AttemptEnd:
        if not self._was_hit(attempt, end):
            return end
        if not self._stopping.is_set():
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self._stopping.wait(), self._wait_seconds)
        if not self._stopping.is_set():
            return end
        detail = end.message[:_MAX_QUOTED_CHARACTERS] or "a program that it ran did not finish"
        return outcome.lost(f"the worker stopped, and its signal also hit the attempt (safeguard {NAME}): {detail}")

    def _was_hit(self, attempt: Attempt, end: wire.AttemptEnd) -> bool:
        if attempt in self._hit:
            is_handlers_outcome = end.outcome in (wire.ATTEMPT_STATE_FAILED, wire.ATTEMPT_STATE_SUCCEEDED)
            return is_handlers_outcome and not outcome.is_snooze(end)
        # A process that has crashed can send no note.
        return end.error_type == outcome.CRASH and (attempt.is_process_signalled or end.signal in ("SIGTERM", "SIGINT"))
