"""Pushes each job's message to Redis at most once, whichever movers try it and however often they are killed.

A receipt for the job is stored together with its message. Receipts outlive the move, because another mover may have
listed the job before it was cancelled.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta
from typing import TYPE_CHECKING

from synod.celery._move.redis_broker import RedisBroker

if TYPE_CHECKING:
    from synod.models import Job

RECEIPT_LIFETIME = timedelta(days=7)

# Pushes each message ARGV[2i - 1] to the list KEYS[i], unless the set KEYS[1] has the receipt ARGV[2i - 2].
_PUBLISH = """
for i = 2, #KEYS do
  local receipt, message = ARGV[2 * i - 2], ARGV[2 * i - 1]
  if redis.call('SISMEMBER', KEYS[1], receipt) == 0 then
    redis.call('LPUSH', KEYS[i], message)
    redis.call('SADD', KEYS[1], receipt)
  end
end
redis.call('EXPIRE', KEYS[1], ARGV[1])
"""


@dataclass(frozen=True, kw_only=True)
class Copy:
    """A job's message for Redis."""

    job: Job
    list_name: str
    stored: bytes


class RedisPublisher:
    def __init__(self, broker: RedisBroker, queue: str) -> None:
        self._broker = broker
        self._receipts_key = broker.key(f"synod-move:receipts:{queue}")

    def published_among(self, jobs: list[Job]) -> set[str]:
        """Returns the ids of the jobs whose messages Redis has already got."""
        with self._broker.client.pipeline(transaction=False) as pipeline:
            for job in jobs:
                pipeline.sismember(self._receipts_key, _receipt(job))
            return {job.job_id for job, has_receipt in zip(jobs, pipeline.execute(), strict=True) if has_receipt}

    def publish(self, copies: list[Copy]) -> None:
        keys = [self._receipts_key, *(self._broker.key(copy.list_name) for copy in copies)]
        pairs = [value for copy in copies for value in (_receipt(copy.job), copy.stored)]
        self._broker.client.eval(_PUBLISH, len(keys), *keys, int(RECEIPT_LIFETIME.total_seconds()), *pairs)

    def withdraw(self, copy: Copy) -> bool:
        """Returns False if the message is no longer in its list."""
        return bool(self._broker.client.lrem(self._broker.key(copy.list_name), 1, copy.stored))


def _receipt(job: Job) -> str:
    """A job that somebody retries after its move is a new copy of its task."""
    return f"{job.job_id}@{(job.retried_at or job.submitted_at).timestamp()}"
