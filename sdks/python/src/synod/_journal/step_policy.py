"""A step's options `retry` and `timeout`, with the fields, defaults and limits of a job's retry policy."""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta

from synod._journal import limits
from synod._retries import DEFAULT_MAX_ATTEMPTS

_MAX_ATTEMPTS = 1_000
_MAX_INITIAL = timedelta(days=1)
_MAX_DELAY = timedelta(days=7)
# The handler may have seeded the shared generator, and must draw the same numbers from it in a replay.
_random = random.SystemRandom()


@dataclass(frozen=True, kw_only=True)
class StepPolicy:
    timeout: timedelta | None = None
    max_attempts: int = 1
    backoff: str = "exponential"
    initial_ms: int = 1_000
    max_ms: int = 3_600_000
    jitter_percent: int = 20
    not_retried_errors: Sequence[str] = ()

    def __post_init__(self) -> None:
        if not 1 <= self.max_attempts <= _MAX_ATTEMPTS:
            raise ValueError(f"retry.max_attempts must be from 1 to {_MAX_ATTEMPTS}")
        if not 0 <= self.jitter_percent <= 100:
            raise ValueError("retry.jitter_percent must be from 0 to 100")
        if self.initial_ms > limits.milliseconds(_MAX_INITIAL):
            raise ValueError("retry.initial can be at most one day")
        if self.max_ms > limits.milliseconds(_MAX_DELAY):
            raise ValueError(f"retry.max can be at most {_MAX_DELAY.days} days")

    @classmethod
    def parse(cls, retry: object, timeout: timedelta | None) -> StepPolicy:
        """Raises ValueError."""
        if timeout is not None:
            if problem := limits.duration_problem(timeout, "its timeout"):
                raise ValueError(problem)
            if timeout <= timedelta(0):
                raise ValueError("its timeout must be positive, or None")
        if retry is None:
            return cls(timeout=timeout)
        # A worker's processes import the client only if they use it.
        from synod.client._encode import encode

        fields = encode("RetryPolicy", retry, "retry")
        if fields.get("notRetriedExitCodes"):
            raise ValueError("a step has no exit code: use retry.not_retried_errors")
        return cls(
            timeout=timeout,
            max_attempts=fields.get("maxAttempts") or DEFAULT_MAX_ATTEMPTS,
            backoff=fields.get("backoff", cls.backoff),
            initial_ms=fields.get("initialMs", cls.initial_ms),
            max_ms=fields.get("maxMs") or cls.max_ms,
            jitter_percent=fields.get("jitterPercent", cls.jitter_percent),
            not_retried_errors=fields.get("notRetriedErrors", ()),
        )

    def delay_ms_after(self, tries: int, error_type: str | None = None) -> int | None:
        """Returns the back-off after that many failed tries, or None if the failure is final."""
        if tries >= self.max_attempts or error_type in self.not_retried_errors:
            return None
        factor: int = {"fixed": 1, "linear": tries, "exponential": 2 ** (tries - 1)}[self.backoff]
        delay_ms = min(self.initial_ms * factor, self.max_ms)
        return delay_ms - _random.randint(0, delay_ms * self.jitter_percent // 100)


def describe_failed_try(name: str, number: int, delay_ms: int | None) -> str:
    sequel = "was its last" if delay_ms is None else f"the next is in {delay_ms / 1000:g} s"
    return f"try {number} of step {name!r} failed, and {sequel}"
