"""Makes a crash or the job's timeout fail the running tries of steps with `retry`, instead of the attempt.

The supervisor does this, because the process that ran the tries may be gone.
"""

import time

from synod._journal.step_policy import describe_failed_try
from synod.worker.core import outcome
from synod.worker.core.attempt import Attempt
from synod.worker.generated import wire


def fail_open_tries(attempt: Attempt, end: wire.AttemptEnd) -> list[wire.JournalWrite]:
    """Logs the tries that this end has failed, and returns the writes that record them."""
    if end.outcome == wire.ATTEMPT_STATE_TIMED_OUT and not _starts_clean_up(attempt, end):
        error = wire.JournalError(type="timedOut", message="the job's timeout has ended the try")
    elif end.error_type == outcome.CRASH:
        error = wire.JournalError(type=end.error_type, message=end.message)
    else:
        return []
    writes = []
    for name, started in attempt.open_tries.items():
        delay_ms = started.delay_ms_after(error.type)
        line = f"{describe_failed_try(name, started.number, delay_ms)}: {error.type}: {error.message}\n"
        attempt.open_log().append(line.encode(), is_stderr=False)
        duration_ms = max(0, round((time.monotonic() - started.started_at) * 1000))
        step = wire.StepOutcome(duration_ms=duration_ms, error=error, tries=started.number, retry_in_ms=delay_ms)
        writes.append(wire.JournalWrite(name=name, step=step))
    return writes


def _starts_clean_up(attempt: Attempt, end: wire.AttemptEnd) -> bool:
    """If neither a step nor the job has a try left, the timeout is the job's final one, which starts its clean-up."""
    assignment = attempt.assignment
    has_clean_up = assignment.spec.clean_up_timeout_ms > 0 and not assignment.cleans_up
    is_final = end.retry_advice.is_final or assignment.tries_left == 1 or "timedOut" in assignment.not_retried_errors
    ends_step = any(started.delay_ms_after("timedOut") is None for started in attempt.open_tries.values())
    return has_clean_up and is_final and ends_step
