"""Decides which end the worker reports for an attempt."""

import signal
from dataclasses import dataclass

from synod._journal.entries import ValueProblem
from synod._value_limits import MAX_INLINE_RESULT_BYTES
from synod.worker.core.attempt import StopCause
from synod.worker.core.messages import Finished
from synod.worker.core.values.value import Value
from synod.worker.generated import wire

CRASH = "ProcessCrashed"
"""The error type of an attempt whose process has died."""

# Leaves room for a note within the cluster's limit on a message.
_LOSS_MESSAGES = {
    "lease_lapsed": "no coordinator acknowledged a heartbeat in time",
    "outdated": "the cluster has given the attempt up",
    "evicted": "drained",
    "stopped": "the worker stopped",
}


@dataclass(frozen=True)
class ProcessExit:
    code: int
    """The exit status, or the negated number of the fatal signal."""
    killed_by_watchdog: bool = False

    @property
    def signal_name(self) -> str:
        try:
            return signal.Signals(-self.code).name
        except ValueError:
            return f"SIG{-self.code}"

    def __str__(self) -> str:
        if self.code >= 0:
            return f"exited with status {self.code}"
        if self.code == -signal.SIGKILL:
            return "was killed by SIGKILL, which usually means that it ran out of memory"
        return f"was killed by {self.signal_name}"


def of_handler(finished: Finished, cause: StopCause | None) -> wire.AttemptEnd:
    """A handler that was asked to stop may return half a result. Only a cancelled job keeps that result."""
    if finished.snooze_ms is not None:
        # A snooze frees the worker, which is all that a drain or a shutdown asks for.
        if cause is not None and cause not in ("evicted", "stopped"):
            return of_stop(cause)
        if finished.restart_payload is not None:
            restart = wire.Restart(payload=finished.restart_payload)
            return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, restart=restart)
        if finished.waits_for_value_store is not None:
            return of_store_wait(finished.waits_for_value_store)
        if finished.suspended_on is not None:
            return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, suspended_on=finished.suspended_on)
        end = wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, snooze_ms=finished.snooze_ms)
        if finished.held_by_patch is not None:
            end.error_type, end.message = "heldByPatch", finished.held_by_patch
        return end
    has_failed = finished.error_type is not None
    if cause == "timed_out" or (cause and finished.saw_stop and (has_failed or cause != "cancelled")):
        return of_stop(cause)
    if finished.loss is not None:
        return lost(finished.loss)
    if has_failed:
        return wire.AttemptEnd(
            outcome=wire.ATTEMPT_STATE_FAILED,
            error_type=finished.error_type,
            message=finished.error_message,
            retry_advice=None if finished.retry_advice is None else wire.RetryAdvice.FromString(finished.retry_advice),
            progress_value=finished.progress_value,
            expected_error=finished.is_error_expected or None,
        )
    return wire.AttemptEnd(
        outcome=wire.ATTEMPT_STATE_SUCCEEDED, result=finished.result, progress_value=finished.progress_value
    )


def is_snooze(end: wire.AttemptEnd) -> bool:
    """Whether the attempt asks to run again later. It is reported with the outcome FAILED, but is no failure."""
    return end.HasField("snooze_ms") or bool(end.suspended_on) or end.HasField("restart") or end.waits_for_value_store


def names_large_value(end: wire.AttemptEnd) -> bool:
    """Whether the end needs the result or the restart payload that the handler has handed over."""
    return end.outcome == wire.ATTEMPT_STATE_SUCCEEDED or end.HasField("restart")


def of_upload(
    end: wire.AttemptEnd, stored: Value | ValueProblem, cause: StopCause | None, *, is_child_job: bool
) -> wire.AttemptEnd:
    """Completes an end whose result or restart payload has been uploaded, or replaces it if the upload was given up."""
    if isinstance(stored, ValueProblem):
        return of_store_wait(stored.of_storing("the result").message) if cause is None else of_stop(cause)
    ref = end.restart.payload_ref if end.HasField("restart") else end.result_ref
    ref.sha256, ref.size_bytes = stored.sha256, stored.size_bytes
    # A step or an item keeps a result that it has stored only for its workflow.
    if is_child_job and end.HasField("result_ref") and stored.size_bytes <= MAX_INLINE_RESULT_BYTES:
        end.result = b"".join(stored.chunks)
    return end


def of_store_wait(message: str) -> wire.AttemptEnd:
    return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_FAILED, waits_for_value_store=True, message=message)


def apply_retry_for(end: wire.AttemptEnd) -> None:
    """Makes a failure final unless the child has advised a retry. So a timeout or a crash is always final."""
    has_failed = end.outcome in (wire.ATTEMPT_STATE_FAILED, wire.ATTEMPT_STATE_TIMED_OUT)
    if has_failed and not is_snooze(end) and not end.HasField("retry_advice"):
        end.retry_advice.is_final = True


def of_stop(cause: StopCause, detail: str = "") -> wire.AttemptEnd:
    if cause == "cancelled":
        return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_CANCELLED, message=detail)
    if cause == "timed_out":
        return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_TIMED_OUT, message=detail)
    return lost(_LOSS_MESSAGES[cause])


def of_crash(process_exit: ProcessExit) -> wire.AttemptEnd:
    end = wire.AttemptEnd(
        outcome=wire.ATTEMPT_STATE_FAILED, error_type=CRASH, message=f"the handler's process {process_exit}"
    )
    if process_exit.code >= 0:
        end.exit_code = process_exit.code
    else:
        end.signal = process_exit.signal_name
    return end


def lost(message: str) -> wire.AttemptEnd:
    return wire.AttemptEnd(outcome=wire.ATTEMPT_STATE_LOST, message=message)
