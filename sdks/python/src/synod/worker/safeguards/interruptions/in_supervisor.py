"""Holds back the end of an attempt that a stop signal has hit, until it is clear whether the worker stops."""

import time

from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.core.safeguard import SupervisorSafeguard
from synod.worker.generated import wire
from synod.worker.safeguards.interruptions import NAME

_WAIT_SECONDS = 2
_MAX_QUOTED_CHARACTERS = 500


class Interruptions(SupervisorSafeguard):
    name = NAME

    def __init__(self) -> None:
        self._is_stopping = False
        self._hit: set[Attempt] = set()
        self._ended_at: dict[Attempt, float] = {}

    def note_received(self, attempt: Attempt, note: None) -> None:
        self._hit.add(attempt)

    def worker_stopping(self) -> None:
        self._is_stopping = True

    def attempt_ended(self, attempt: Attempt, end: wire.AttemptEnd) -> wire.AttemptEnd | None:
        if attempt not in self._hit and not (end.error_type == outcome.CRASH and _has_died_of_signal(attempt, end)):
            return end
        is_handlers_outcome = end.outcome in (wire.ATTEMPT_STATE_FAILED, wire.ATTEMPT_STATE_SUCCEEDED)
        is_suspect = is_handlers_outcome and not outcome.is_snooze(end)
        now = time.monotonic()
        if is_suspect and not self._is_stopping and now - self._ended_at.setdefault(attempt, now) < _WAIT_SECONDS:
            return None
        self._hit.discard(attempt)
        self._ended_at.pop(attempt, None)
        if not (is_suspect and self._is_stopping):
            return end
        detail = end.message[:_MAX_QUOTED_CHARACTERS] or "a program that it ran did not finish"
        return outcome.lost(f"the worker stopped, and its signal also hit the attempt (safeguard {NAME}): {detail}")


def _has_died_of_signal(attempt: Attempt, crash: wire.AttemptEnd) -> bool:
    """A process that has crashed can send no note."""
    return attempt.is_process_signalled or crash.signal in ("SIGTERM", "SIGINT")
