"""Calls the listeners of `on_attempt` for a test client."""

from dataclasses import replace
from datetime import timedelta
from typing import cast

from synod.context import Context
from synod.hooks import events
from synod.hooks.bridge import Bridge
from synod.models import Attempt


def notify_listeners(context: Context, attempt: Attempt, *, is_retried: bool) -> None:
    if attempt.state == "succeeded" and context._open_journal().clean_up.has_begun:
        attempt = replace(attempt, state="cancelled")
    if attempt.state not in events.observed_outcomes():
        return
    started_at, finished_at = attempt.started_at, attempt.finished_at
    event = events.AttemptEvent(
        job_id=context.job_id,
        attempt=context.attempt,
        handler=context.handler,
        queue=context.spec["queue"],
        labels=dict(context.spec.get("labels", {})),
        outcome=cast(events.Outcome, attempt.state),
        duration=finished_at - started_at if started_at and finished_at else timedelta(0),
        is_last_try=not is_retried if attempt.state == "failed" else context.is_last_try,
        error_type=attempt.error_type,
        message="" if attempt.state == "snoozed" else attempt.message,
        payload_text=context.payload_text,
        result_text=attempt.result.decode(errors="replace"),
    )
    events.notify(event, lambda awaitable: Bridge().wait_for(lambda: awaitable))
