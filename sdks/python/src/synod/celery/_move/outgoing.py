"""Finds the message that a waiting job would hand to Celery next. The job's payload has only its first try."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import TYPE_CHECKING, Any

from kombu.utils import json

import synod
from synod.celery._messages import TaskMessage
from synod.celery._move.errors import Stays
from synod.celery._try_entries import crash_entry, has_to_run_again, start_entry, try_entry, with_changes

if TYPE_CHECKING:
    from synod.models import Job

# A retry's job becomes due a moment after the time in the retry's message, since the worker reports only a delay.
_SAME_TIME = timedelta(seconds=1)

REVOKED_EXPIRY = "2000-01-01T00:00:00+00:00"


def next_message(job: Job, app: Any, priority_sign: int) -> TaskMessage:
    """Includes what somebody has changed in the job: its time and its priority. Raises Stays if there is no message."""
    try:
        message = TaskMessage.of_job(job)
    except (synod.NotFoundError, synod.DataLossError):
        raise Stays("the value store no longer has its arguments") from None
    except (KeyError, TypeError, ValueError):
        raise Stays("its job's payload is not a message of Celery") from None
    message = _with_due_time(_after_recorded_tries(message, job, app), job)
    if (priority := job.spec.get("priority", 0)) != message.job_priority:
        properties = message.properties | {"priority": max(priority_sign * priority, 0)}
        message = replace(message, job_priority=priority, properties=properties)
    return message


def as_revoked(message: TaskMessage) -> TaskMessage:
    """Redis keeps no revocations, but any worker reports a task that has expired as revoked."""
    return replace(message, headers=message.headers | {"eta": None, "expires": REVOKED_EXPIRY})


def _after_recorded_tries(message: TaskMessage, job: Job, app: Any) -> TaskMessage:
    entries = {entry.name: entry for entry in job.journal.entries} if job.journal else {}
    number = 1
    while (end := entries.get(crash_entry(number)) or entries.get(try_entry(number))) and end.state == "succeeded":
        message = with_changes(message, json.loads(end.value))
        number += 1
    start = entries.get(start_entry(number))
    task = app.tasks.get(message.headers["task"])
    has_acks_late = task is not None and task.acks_late
    if start is None and end is None:
        # The first try of a task with acks_late records no start.
        was_lost = number == 1 and has_acks_late and any(attempt.state == "lost" for attempt in job.attempts)
        return replace(message, is_redelivered=True) if was_lost else message
    has_crashed = try_entry(number) in entries and entries[try_entry(number)].state == "failed"
    if (start and has_to_run_again(job, start)) or (has_acks_late and not has_crashed):
        return replace(message, is_redelivered=True)
    raise Stays("it has already run, and its process or worker died. Start a synod-worker, which tells Celery of that")


def _with_due_time(message: TaskMessage, job: Job) -> TaskMessage:
    eta = message.eta
    if job.waits_until:
        if eta is None or abs(job.waits_until - eta) > _SAME_TIME:
            return replace(message, headers=message.headers | {"eta": job.waits_until.isoformat()})
        return message
    # An attempt that was lost after it recorded a retry has not told the cluster of the retry's countdown.
    was_lost = bool(job.attempts) and job.attempts[-1].state == "lost"
    if eta and eta > datetime.now(timezone.utc) and not was_lost:
        return replace(message, headers=message.headers | {"eta": None})
    return message
