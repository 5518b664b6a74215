"""The entries that a task's tries leave in its job's journal. `_tries` explains them."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from kombu.utils import json

from synod.celery._messages import TaskMessage

if TYPE_CHECKING:
    from synod.models import Job, JournalEntry

START_PREFIX = "start of try "


def start_entry(number: int) -> str:
    return f"{START_PREFIX}{number}"


def try_entry(number: int) -> str:
    return f"try {number}"


def crash_entry(number: int) -> str:
    return f"crash of {try_entry(number)}"


def changes_between(message: TaskMessage, following: TaskMessage) -> str:
    """Returns the value of a try's entry, which says how the next try's message differs.

    The value has the whole message if the body has changed. Otherwise it has only the headers that have changed.
    """
    if following.body != message.body:
        return str(json.dumps({"message": vars(following)}))
    headers = {name: value for name, value in following.headers.items() if value != message.headers.get(name)}
    return str(json.dumps({"headers": headers, "is_redelivered": following.is_redelivered}))


def with_changes(message: TaskMessage, recorded: str) -> TaskMessage:
    """Takes a result of `changes_between`, and returns the next try's message."""
    changes = json.loads(recorded)
    if "message" in changes:
        return TaskMessage(**changes["message"])
    return replace(message, headers=message.headers | changes["headers"], is_redelivered=changes["is_redelivered"])


def has_to_run_again(job: Job, start: JournalEntry) -> bool:
    """Whether a try with a recorded start and no end runs again, even if its task has no `acks_late`."""
    was_retried_by_hand = job.retried_at is not None and job.retried_at > start.started_at
    # A supervisor reports this error type if the task's process has ended or was stopped before the try began.
    has_not_begun = any(it.attempt == start.attempt and it.error_type == "notStarted" for it in job.attempts)
    return was_retried_by_hand or has_not_begun
