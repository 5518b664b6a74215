"""The exceptions of durable steps and waits."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any


class DurableStepError(BaseException):
    """A durable call was misused, or exceeds a limit. The job fails for good, even if the handler catches this.

    It passes through `except Exception`, so that a mistake in the code doesn't start a compensation.
    """


class ValueLost(DurableStepError):
    """A stored value that the attempt needs is missing, damaged or expired. `error_type` says which."""

    def __init__(self, message: str, error_type: str = "") -> None:
        super().__init__(message)
        self.error_type = error_type


class HandlerEnded(BaseException):
    """Ends a thread or a task that makes a durable call after its handler has returned or raised."""


class StepFailed(Exception):
    """A step with `retry` or `timeout` has used its last try. The exception is the same in every replay.

    Attributes:
        error_name: The class name of the last try's exception, or `timedOut`.
        message: That exception's message.
        data: That exception's attributes, as far as they are small JSON values that don't look like credentials.
    """

    def __init__(self, step_name: str, error_name: str, message: str, data: Mapping[str, Any], tries: int) -> None:
        super().__init__(step_name, error_name, message, data, tries)
        self.step_name = step_name
        self.error_name = error_name
        self.message = message
        self.data = data
        self.tries = tries

    def __str__(self) -> str:
        tries = "1 try" if self.tries == 1 else f"{self.tries} tries"
        return f"the step {self.step_name!r} failed after {tries}: {self.error_name}: {self.message}"


class SignalRejected(Exception):
    """The signal that the handler waited for was a rejection. `reason` is what its sender wrote, and may be empty."""

    def __init__(self, message: str, reason: str = "") -> None:
        super().__init__(message)
        self.reason = reason


class SignalTimedOut(Exception):
    """No signal came within the `timeout` of `wait_for_signal`."""


@dataclass(frozen=True, kw_only=True)
class CallOutcome:
    """How one called job has ended."""

    job_id: str
    state: str
    """The job's final state, such as `succeeded` or `failed`."""
    result: Any = None
    error_type: str = ""
    """Set if the job didn't succeed, or if its result doesn't fit into the caller's journal."""
    message: str = ""


class CallFailed(Exception):
    """A called job didn't succeed. `outcomes` describes every job of the call, in the order of the call."""

    def __init__(self, message: str, outcomes: Sequence[CallOutcome] = ()) -> None:
        super().__init__(message)
        self.outcomes = outcomes
