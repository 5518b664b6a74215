"""Tells which of a queue's jobs a pause holds back. Redis has no pauses, so they would run there at once."""

from __future__ import annotations

from typing import TYPE_CHECKING

import synod

if TYPE_CHECKING:
    from synod.models import Job, Queue, QueueKey


class Pauses:
    def __init__(self, queue: str) -> None:
        """Takes the queue's name in the cluster."""
        client = synod.default_client()
        self._queue = client.queues.get(queue)
        keys = [*client.queues.keys(queue).configured]
        for limit in self._queue.limits:
            keys += client.limits.keys(limit).configured
        self._paused_keys = {key.limit_key for key in keys if _is_paused(key)}

    def holding(self, job: Job) -> str | None:
        """Names what is paused, or returns None if the job may run."""
        if _is_paused(self._queue):
            return "its queue"
        if self._queue.paused_by_limit:
            return f"the limit {self._queue.paused_by_limit}"
        if (key := job.spec.get("limit_key")) in self._paused_keys:
            return f"its limit key {key}"
        return None


def _is_paused(subject: Queue | QueueKey) -> bool:
    return subject.paused or subject.paused_until is not None
