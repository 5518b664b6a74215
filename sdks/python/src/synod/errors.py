"""The errors that the client raises."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple

if TYPE_CHECKING:
    from synod.models import Attempt, Job

__all__ = [
    "ClientClosedError",
    "ConflictError",
    "DataLossError",
    "InvalidArgumentError",
    "JobFailedError",
    "NotFoundError",
    "OutOfRangeError",
    "PermissionDeniedError",
    "ResourceExhaustedError",
    "SynodError",
    "UnauthenticatedError",
    "UnavailableError",
    "WaitTimeoutError",
]


class _FieldAndDescription(NamedTuple):
    field: str
    description: str


class FieldViolation(_FieldAndDescription):
    """An invalid field of a request. It unpacks to `field` and `description`."""

    reason: str = ""
    """A stable code, such as `JOBS_TOO_LARGE`. Most violations have none."""


class SynodError(Exception):
    """The base class of this library's errors. All of them can be pickled.

    Attributes:
        code: A stable name for the kind of error.
        reason: The coordinator's more specific code, such as `REVISION_MISMATCH`. May be empty.
        violations: The invalid fields of the request.
        retry_after: How long the coordinator, or a proxy, asks callers to wait before they try again.
        may_have_taken_effect: Whether the call was a write whose outcome is unknown. It may even take effect later.
        idempotency_key: Set if the call may have taken effect, and has such a key. Repeat the call
            with this key to avoid a duplicate job.
    """

    code: ClassVar[str] = "internal"

    def __init__(
        self,
        message: str,
        *,
        reason: str = "",
        violations: Sequence[FieldViolation] = (),
        retry_after: timedelta | None = None,
    ) -> None:
        super().__init__(message)
        self.reason = reason
        self.violations = violations
        self.retry_after = retry_after
        self.may_have_taken_effect = False
        self.idempotency_key: str | None = None


class InvalidArgumentError(SynodError, ValueError):
    """An argument or a setting is invalid. `violations` names the fields."""

    code = "invalidArgument"

    @classmethod
    def for_field(cls, field: str, description: str) -> InvalidArgumentError:
        """Create the error for one invalid field."""
        return cls(f"{field}: {description}", violations=[FieldViolation(field, description)])

    @classmethod
    def for_wrong_type(cls, field: str, expected: str, value: object) -> InvalidArgumentError:
        """Create the error for a value of the wrong type. It names the type, but not the value, which may be secret."""
        return cls.for_field(field, f"must be {expected}, not {type(value).__name__}")


class UnavailableError(SynodError):
    """No coordinator served the call before the client's deadline."""

    code = "unavailable"


class NotFoundError(SynodError):
    """The job, schedule or queue doesn't exist."""

    code = "notFound"


class ConflictError(SynodError):
    """The current state or revision doesn't allow the change. `reason` says why."""

    code = "failedPrecondition"


class OwnDuplicateError(ConflictError):
    """A handler has submitted a job that was dropped as a duplicate of the handler's own job.

    It is not raised if the submitted job says `on_duplicate="drop"`. If the handler doesn't catch it, its job is not
    retried, because another try would be refused too.
    """


class DataLossError(SynodError):
    """The value store has lost or changed a value. `reason` is `VALUE_MISSING` or `VALUE_DAMAGED`."""

    code = "dataLoss"


class OutOfRangeError(SynodError):
    """The events after a cursor are no longer kept."""

    code = "outOfRange"


class ResourceExhaustedError(SynodError):
    """A limit was reached, or the cluster stayed overloaded until the client's deadline."""

    code = "resourceExhausted"


class UnauthenticatedError(SynodError):
    """The token is missing or invalid, or a TLS certificate was not accepted."""

    code = "unauthenticated"


class PermissionDeniedError(SynodError):
    """The caller's role or queues don't allow the call."""

    code = "permissionDenied"


class ClientClosedError(SynodError):
    """The client was used after it had been closed."""

    code = "closed"


class WaitTimeoutError(SynodError, TimeoutError):
    """The job `job_id` did not finish within the `timeout` of a wait. It is not cancelled."""

    code = "waitTimedOut"

    def __init__(self, message: str, *, job_id: str = "") -> None:
        super().__init__(message)
        self.job_id = job_id


class RemoteTraceback(Exception):
    """The cause of a `JobFailedError`. It makes Python print the worker's traceback too."""


class JobFailedError(SynodError):
    """A job failed, was cancelled or expired.

    Python prints the handler's traceback above this error's own traceback, as its cause.

    Attributes:
        job: The job's record. `job.state` is the outcome.
        failed_child: For a workflow or an array, a step or task that failed. The next two
            attributes then describe that child job.
        error_type: The name of the exception that the handler raised, such as `KeyError`.
        traceback: The end of the last attempt's stderr, which holds a handler's traceback.
    """

    code = "jobFailed"

    def __init__(self, job: Job, failed_child: Job | None = None) -> None:
        super().__init__(_describe_job(job))
        self.job = job
        self.failed_child = failed_child
        attempt = _failed_attempt(failed_child or job)
        self.error_type = attempt.error_type if attempt else ""
        if (clean_up := (failed_child or job).clean_up) and clean_up.failure:
            self.error_type = clean_up.failure.type
        self.traceback = attempt.stderr_tail.decode(errors="replace").rstrip() if attempt else ""
        if attempt and self.traceback:
            self.__cause__ = RemoteTraceback(f"on worker {attempt.worker_id}\n{self.traceback}")

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.job, self.failed_child), self.__dict__


def _failed_attempt(job: Job) -> Attempt | None:
    """If the job has cleaned up, its last attempt is not the one that failed it."""
    if job.state == "failed" and not job.clean_up and job.attempts and job.attempts[-1].state != "succeeded":
        return job.attempts[-1]
    return None


def _describe_job(job: Job) -> str:
    outcome = "was cancelled" if job.state == "cancelled" else str(job.state)
    tries = sum(attempt.state != "snoozed" for attempt in job.attempts)
    if job.state == "failed" and tries > 1 and not job.clean_up:
        outcome += f" after {tries} attempts"

    if job.parts and job.state != "cancelled":
        cause = job.parts.failure
    elif job.signal and job.signal.rejected:
        cause = f"rejected: {job.signal.reason}" if job.signal.reason else "rejected"
    elif attempt := _failed_attempt(job):
        cause = _describe_attempt(attempt)
    else:
        cause = job.cancel_reason
    return f"job {job.job_id} {outcome}: {cause}" if cause else f"job {job.job_id} {outcome}"


def _describe_attempt(attempt: Attempt) -> str:
    ending = attempt.signal if attempt.exit_code is None else f"exit status {attempt.exit_code}"
    message = attempt.message or ending or attempt.state
    # Python workers already start the message with the error's type.
    return message if message.startswith(attempt.error_type) else f"{attempt.error_type}: {message}"
