"""What a test client makes of an attempt that called `Context.snooze`."""

from dataclasses import replace

from synod.context import Context
from synod.models import Attempt, Job

_MAX_SNOOZES = 100
"""A test client skips the waits, so a handler that always snoozes would otherwise never let its test end."""
_MAX_RESTARTS = 10_000
"""The same holds for a handler that always restarts."""


def with_snooze(job: Job, attempt: Attempt, context: Context) -> Attempt:
    """Replaces the attempt's outcome, whatever the handler returned or raised after its call.

    Durable waits don't count towards `_MAX_SNOOZES`, because the journal's limit on entries bounds them.
    """
    is_restart = context._open_journal().restart_payload is not None
    delay = None if is_restart or context.suspended_on else context.snoozed_for
    attempt = replace(attempt, snooze=delay, result=b"", error_type="", message="", stderr_tail=b"")
    if job.cancel_requested and context.cancelled:
        return replace(attempt, state="cancelled")
    if job.spec.get("mode") == "atMostOnce":
        return _refused(attempt, "mode atMostOnce forbids running it again")
    if delay is not None and sum(it.snooze is not None for it in job.attempts) >= _MAX_SNOOZES:
        return _refused(attempt, f"a test client allows a job only {_MAX_SNOOZES} snoozes")
    if is_restart and job.journal and (job.journal.restarts or 0) >= _MAX_RESTARTS:
        message = f"a test client allows a job only {_MAX_RESTARTS} restarts: let the test end the loop"
        return replace(attempt, state="failed", error_type="DurableStepError", message=message)
    return replace(attempt, state="snoozed", message="snoozed")


def _refused(attempt: Attempt, reason: str) -> Attempt:
    return replace(attempt, state="failed", error_type="SnoozeRefused", message=f"it asked to snooze, but {reason}")
