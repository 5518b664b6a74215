"""Tells the failures that a stop of the worker has caused from those of the job.

A service manager may send its signal to every process of the worker, in any order. The worker's own processes survive
it, but a program that a handler runs doesn't. The handler may then fail before the supervisor has got its signal.
A handler that ignores the program's exit status returns normally instead, and that success is just as suspect.
"""

import re
from typing import NamedTuple

from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.generated import wire

# How long a failure waits for the supervisor's signal: with a sign that there was a signal, and without one.
_LONG_WAIT_SECONDS = 2
_SHORT_WAIT_SECONDS = 0.25
# How `subprocess` and shells report these signals.
_MENTIONS_SIGNAL = re.compile(r"\bSIG(TERM|INT)\b|(?<![\w.-])(-15|-2|143|130)(?![\w-]|\.\d)")


class _Failure(NamedTuple):
    attempt: Attempt
    end: wire.AttemptEnd
    failed_at: float


class SuspectFailures:
    """Holds back the failures of attempts that a signal could have hit, until their cause is clear."""

    def __init__(self) -> None:
        self.is_worker_signalled = False
        self._failures: list[_Failure] = []

    def attempts(self) -> list[Attempt]:
        return [failure.attempt for failure in self._failures]

    def hold(self, attempt: Attempt, end: wire.AttemptEnd, now: float) -> bool:
        """Returns False if the end is not suspect, and can be reported at once."""
        is_handlers_outcome = end.outcome in (wire.ATTEMPT_STATE_FAILED, wire.ATTEMPT_STATE_SUCCEEDED)
        if not attempt.is_exposed or not is_handlers_outcome or outcome.is_snooze(end):
            return False
        self._failures.append(_Failure(attempt, end, now))
        return True

    def take_decided(self, now: float) -> list[tuple[Attempt, wire.AttemptEnd]]:
        decided = []
        failures, self._failures = self._failures, []
        for failure in failures:
            attempt, end, failed_at = failure
            has_sign = attempt.is_process_signalled or _MENTIONS_SIGNAL.search(end.message) is not None
            if has_sign and self.is_worker_signalled:
                decided.append((attempt, outcome.of_interruption(end)))
            elif now - failed_at >= (_LONG_WAIT_SECONDS if has_sign else _SHORT_WAIT_SECONDS):
                decided.append((attempt, end))
            else:
                self._failures.append(failure)
        return decided
