"""Revokes tasks and purges queues."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any

import synod
from synod.celery._cluster import queue_prefix
from synod.celery._messages import queue_name, task_labels
from synod.worker.core.termination import reason_with

if TYPE_CHECKING:
    from synod.models import JobState

UNSTARTED: list[JobState] = ["waiting", "ready"]
PURGED = "its queue was purged through Celery"
REVOKED = "revoked"

# The module `signal` lacks this name for a sender on Windows.
_SIGKILL = 9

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


def revoke(task_id: str, *, terminate_with: int | None) -> None:
    client = synod.default_client()
    # The task may be sent only later, as the next task of a chain or as a retry.
    client.submit(revocation_handler().job(unique_key=task_id, limit_key=""))
    states: list[JobState] = [*UNSTARTED, "assigned", "running"] if terminate_with else UNSTARTED
    reason = reason_with(terminate_with) if terminate_with else REVOKED
    force = terminate_with == _SIGKILL
    client.cancel_many(unique_key=task_id, labels=task_labels(), states=states, reason=reason, force=force)


def is_revoked(task_id: str) -> bool:
    return any(synod.default_client().list(queue=revocations_queue(), unique_key=task_id, states=["waiting"]))


def purge(queue: str) -> int:
    """Cancels the queue's tasks that have not started, and returns their number."""
    purged, cursor = 0, None
    while True:
        result = synod.default_client().cancel_many(
            queue=queue_name(queue), labels=task_labels(), states=UNSTARTED, reason=PURGED, cursor=cursor
        )
        purged += len(result.job_ids)
        if not (cursor := result.next_cursor):
            return purged
