"""Decides whether a failed attempt is retried. The cluster has the last word, and follows the same rules."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import timedelta
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from synod.models import RetryPolicy

ErrorClasses = tuple[type[BaseException], ...]

DEFAULT_MAX_ATTEMPTS = 3
"""The default of a retry policy's `max_attempts`."""
_POLICY_OF_LAST_RESORT: RetryPolicy = {"max_attempts": 4}
"""Applies if neither the job nor its handler has a policy. Celery's default is three retries too."""

NO_TRY_LEFT = "the job has no try left"


class Retry(BaseException):
    """Raised by `Context.retry` to leave the handler. It passes through `except Exception`."""

    def __init__(self, delay: timedelta | None = None, error: BaseException | None = None) -> None:
        super().__init__(delay, error)
        self.delay = delay
        self.error = error

    def __str__(self) -> str:
        return "the handler asked for a retry"


class RetryRefused(Exception):
    """Raised by `Context.retry` if the job can't be retried, and there is no other error to fail it with."""


class SoftTimeout(Exception):
    """Raised inside a handler that has run for its `soft_timeout`. The handler may catch it, and return a result."""

    def __init__(self, message: str = "the handler has run for its soft_timeout") -> None:
        super().__init__(message)


class JobTries(NamedTuple):
    """What the cluster says about a job's tries when it assigns an attempt."""

    failures: int
    tries_left: int
    """Includes this attempt. It is 1 for a job without a policy."""
    has_policy: bool
    not_retried_errors: Sequence[str] = ()
    is_at_most_once: bool = False


@dataclass(frozen=True)
class RetryRules:
    """Combines a job's tries with the options of its handler."""

    job: JobTries
    retry_for: ErrorClasses | None = None
    handler_policy: RetryPolicy | None = None

    @property
    def default_policy(self) -> RetryPolicy | None:
        """The policy for `retry_for` and `Context.retry`, if the job has none of its own."""
        if self.job.has_policy:
            return None
        return _POLICY_OF_LAST_RESORT if self.handler_policy is None else self.handler_policy

    @property
    def refusal(self) -> str | None:
        """Why the job can't be retried on the handler's behalf, or None if it can."""
        if self.job.is_at_most_once:
            return "mode atMostOnce forbids running the job again"
        return None if self._tries_left() > 1 else NO_TRY_LEFT

    @cached_property
    def is_last_try(self) -> bool:
        if self.retry_for is not None:
            return self.refusal is not None
        return self.job.tries_left == 1

    def retries(self, error: BaseException) -> bool:
        """Whether the job runs again after its handler has raised `error`, without asking for a retry."""
        not_retried = (self.default_policy or {}).get("not_retried_errors") or self.job.not_retried_errors
        if self.is_last_try or type(error).__name__ in not_retried:
            return False
        return self.retry_for is None or self.lists(error)

    def lists(self, error: BaseException) -> bool:
        """Whether `retry_for` covers the error. It covers a group if it covers all errors in that group."""
        if isinstance(error, self.retry_for or ()):
            return True
        return is_group(error) and all(map(self.lists, getattr(error, "exceptions", ())))

    def _tries_left(self) -> int:
        policy = self.default_policy
        if policy is None:
            return self.job.tries_left
        return (policy.get("max_attempts") or DEFAULT_MAX_ATTEMPTS) - self.job.failures


def is_group(error: BaseException) -> bool:
    """Also recognizes the backport of exception groups that libraries use on Python 3.10."""
    return any(base.__name__ == "BaseExceptionGroup" for base in type(error).__mro__)


def checked_retry_for(given: object) -> ErrorClasses | None:
    if given is None:
        return None
    classes = tuple(given) if isinstance(given, Iterable) else (given,)
    if not all(isinstance(it, type) and issubclass(it, BaseException) for it in classes):
        raise TypeError(f"retry_for takes exception classes, such as (OSError,), not {given!r}")
    return classes


def checked_soft_timeout(given: object, timeout: object) -> timedelta | None:
    if given is None:
        return None
    if not isinstance(given, timedelta):
        raise TypeError(f"soft_timeout must be a timedelta, such as timedelta(seconds=30), not {given!r}")
    if given <= timedelta(0):
        raise ValueError(f"soft_timeout must be positive, not {given}")
    if isinstance(timeout, timedelta) and timedelta(0) < timeout <= given:
        raise ValueError(f"soft_timeout ({given}) must be shorter than timeout ({timeout})")
    return given
