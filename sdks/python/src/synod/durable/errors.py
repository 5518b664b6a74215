"""The exceptions of durable steps and waits."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any


class DurableStepError(BaseException):
    """A durable call was misused, or exceeds a limit. The job fails for good, even if the handler catches this.

    It passes through `except Exception`, so that a mistake in the code doesn't start a compensation.
    """


class HandlerEnded(BaseException):
    """Ends a thread or a task that makes a durable call after its handler has returned or raised."""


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
