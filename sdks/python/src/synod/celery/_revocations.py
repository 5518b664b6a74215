"""Revokes tasks and purges queues."""

from __future__ import annotations

import re
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any

import synod
from synod.celery._cluster import queue_prefix
from synod.celery._messages import queue_name, task_labels
from synod.worker.core.termination import reason_with

if TYPE_CHECKING:
    from synod.models import JobFilter, JobSpec, JobState

UNSTARTED: list[JobState] = ["waiting", "ready"]
PURGED = "its queue was purged through Celery"
REVOKED = "revoked"

# The module `signal` lacks this name for a sender on Windows.
_SIGKILL = 9

_MAX_ID_CHARACTERS = 256
# The cluster's limit on the unique keys in one submission, and in one filter.
_IDS_PER_REQUEST = 1_000

REVOCATION_LIFETIME = timedelta(hours=3)
"""As long as Celery's own workers remember a revocation."""


def revocations_queue() -> str:
    return queue_name("celery.revoked")


def revocation_handler() -> synod.Handler[Any, None]:
    """Each queue prefix has a handler of its own, so that only the application's own workers get its revocations."""
    declare = synod.handler(
        f"celery.revocation/{queue_prefix()}" if queue_prefix() else "celery.revocation",
        queue=revocations_queue(),
        delay=REVOCATION_LIFETIME,
        on_duplicate="replace",
        priority=1_000,
        retry={"max_attempts": 12},
    )
    return declare(_end_revocation)


def _end_revocation() -> None:
    """A task id is revoked while this job waits. When the job runs, it cancels the tries that are still to come.

    Celery discards a revoked task as soon as it is sent. Here a task is checked only at its turn, which a long
    countdown puts off until the revocation is gone.
    """
    client = synod.default_client()
    job = client.get(synod.current_context().job_id)
    client.cancel_many(
        unique_key=job.spec["unique_key"],
        labels=task_labels(),
        states=UNSTARTED,
        # A revocation that has moved from Redis may last longer.
        until=job.spec.get("run_at") or job.submitted_at + REVOCATION_LIFETIME,
        reason=REVOKED,
    )


def revoke(task_ids: Iterable[str], *, terminate_with: int | None) -> None:
    states: list[JobState] = [*UNSTARTED, "assigned", "running"] if terminate_with else UNSTARTED
    reason = reason_with(terminate_with) if terminate_with else REVOKED
    force = terminate_with == _SIGKILL
    unrecorded: list[str] = []
    for batch in _batches_of(task_ids):
        try:
            # A task may be sent only later, as the next task of a chain or as a retry.
            record_revocations(batch)
        except synod.ResourceExhaustedError:
            unrecorded += batch
        _cancel_tasks({"unique_keys": batch, "states": states}, reason=reason, force=force)
    # A full cluster still cancels tasks, which may have made room.
    record_revocations(unrecorded)


def record_revocations(task_ids: Iterable[str], *, until: datetime | None = None) -> None:
    """Submits a revocation job for each id. It lasts for the usual time, unless `until` is given."""
    template: JobSpec = {**revocation_handler().job(limit_key="").spec, "on_duplicate": "replace"}
    if until is not None:
        del template["delay"]
        template["run_at"] = until
    for batch in _batches_of(task_ids):
        synod.default_client().submit_many(template | {"unique_key": task_id} for task_id in batch)


def can_be_key(task_id: str) -> bool:
    """The cluster refuses a task with any other id, so that needs no revocation."""
    return 0 < len(task_id) <= _MAX_ID_CHARACTERS and not re.search(r"[\x00-\x1f\x7f]", task_id)


def _batches_of(task_ids: Iterable[str]) -> list[list[str]]:
    keys = list(dict.fromkeys(filter(can_be_key, task_ids)))
    return [keys[first : first + _IDS_PER_REQUEST] for first in range(0, len(keys), _IDS_PER_REQUEST)]


def is_revoked(task_id: str) -> bool:
    return any(synod.default_client().list(queue=revocations_queue(), unique_key=task_id, states=["waiting"]))


def purge(queue: str) -> int:
    """Cancels the queue's tasks that have not started, and returns their number."""
    return _cancel_tasks({"queue": queue_name(queue), "states": UNSTARTED}, reason=PURGED)


def _cancel_tasks(conditions: JobFilter, *, reason: str, force: bool = False) -> int:
    """Cancels the jobs of all the application's tasks that meet the conditions, and returns their number."""
    conditions = conditions | {"labels": task_labels()}
    cancelled, cursor = 0, None
    while True:
        result = synod.default_client().cancel_many(reason=reason, force=force, cursor=cursor, **conditions)
        cancelled += len(result.job_ids)
        if not (cursor := result.next_cursor):
            return cancelled
