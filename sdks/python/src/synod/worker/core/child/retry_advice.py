"""Tells the cluster what a handler's `retry_for` and `Context.retry` mean for a failed attempt."""

from __future__ import annotations

import math
from datetime import timedelta
from typing import TYPE_CHECKING

from synod._journal.limits import characters_in, shortened
from synod._retries import NO_TRY_LEFT, Retry, RetryRules
from synod.context import Context
from synod.worker.core.messages import Finished

if TYPE_CHECKING:
    from synod.models import RetryPolicy
    from synod.worker.generated import wire

# The cluster's limit on a message, and how much of it a note may take.
_MAX_MESSAGE_CHARACTERS = 2_000
_MAX_NOTE_CHARACTERS = 600


def with_retry_advice(failure: Finished, context: Context, error: BaseException) -> Finished:
    """Adds the advice to a failure, or a note on why the cluster can't do as the handler says."""
    rules, request = context.retry_rules, context.retry_request
    assert rules is not None, "the worker gives every context its rules"
    if context._retry_refusal not in (None, NO_TRY_LEFT):
        return with_note(failure, f"the handler asked for a retry, but {context._retry_refusal}")
    if request is None and rules.retry_for is None:
        return failure
    if request is None and not rules.retries(error):
        # The supervisor makes every failure of such a handler final, unless it comes with advice.
        return failure
    try:
        return failure._replace(retry_advice=_encode_advice(rules, request))
    except (AttributeError, KeyError, TypeError, ValueError) as problem:
        return with_note(failure, f"it is not retried, because the handler's option retry is invalid: {problem!r}")


def as_final(failure: Finished, context: Context) -> Finished:
    """Advises against any retry."""
    from synod.worker.generated import wire

    if context.retry_rules is None:
        return failure
    return failure._replace(retry_advice=wire.RetryAdvice(is_final=True).SerializeToString())


def _encode_advice(rules: RetryRules, request: Retry | None) -> bytes:
    # Most processes never need protobuf, which is slow to import.
    from synod.worker.generated import wire

    policy = rules.default_policy
    advice = wire.RetryAdvice(
        is_requested=request is not None,
        delay_ms=_milliseconds(request.delay if request else None),
        default_policy=None if policy is None else _encode_policy(policy),
    )
    return advice.SerializeToString()


def _encode_policy(policy: RetryPolicy) -> wire.RetryPolicy:
    from synod.worker.generated import wire

    backoffs = {"fixed": wire.BACKOFF_FIXED, "linear": wire.BACKOFF_LINEAR, "exponential": wire.BACKOFF_EXPONENTIAL}
    return wire.RetryPolicy(
        max_attempts=policy.get("max_attempts"),
        backoff=backoffs[policy.get("backoff") or "exponential"],
        initial_ms=_milliseconds(policy.get("initial")),
        max_ms=_milliseconds(policy.get("max")),
        jitter_percent=policy.get("jitter_percent"),
    )


def _milliseconds(duration: timedelta | None) -> int | None:
    return None if duration is None else math.ceil(duration / timedelta(milliseconds=1))


def with_note(failure: Finished, note: str) -> Finished:
    note = shortened(note, _MAX_NOTE_CHARACTERS)
    message = shortened(failure.error_message, _MAX_MESSAGE_CHARACTERS - characters_in(f" ({note})"))
    return failure._replace(error_message=f"{message} ({note})")
