"""What a test client makes of an attempt that called `Context.snooze`."""

from dataclasses import replace
from datetime import timedelta

from synod.models import Attempt, Job

_MAX_SNOOZES = 100
"""A test client skips the waits, so a handler that always snoozes would otherwise never let its test end."""


def with_snooze(job: Job, attempt: Attempt, delay: timedelta | None) -> Attempt:
    """Replaces the attempt's outcome, whatever the handler returned or raised after its call.

    `delay` is None if a durable wait has suspended the job. Such attempts don't count towards `_MAX_SNOOZES`, because
    the journal's limit on entries bounds them.
    """
    attempt = replace(attempt, snooze=delay, result=b"", error_type="", message="", stderr_tail=b"")
    if job.cancel_requested:
        return replace(attempt, state="cancelled")
    if job.spec.get("mode") == "atMostOnce":
        return _refused(attempt, "mode atMostOnce forbids running it again")
    if delay is not None and sum(it.snooze is not None for it in job.attempts) >= _MAX_SNOOZES:
        return _refused(attempt, f"a test client allows a job only {_MAX_SNOOZES} snoozes")
    return replace(attempt, state="snoozed", message="snoozed")


def _refused(attempt: Attempt, reason: str) -> Attempt:
    return replace(attempt, state="failed", error_type="SnoozeRefused", message=f"it asked to snooze, but {reason}")
