"""Hands the cluster's revocations over to Celery's workers on Redis, which are the only place for them there."""

import synod
from synod.celery._messages import task_labels
from synod.celery._move.outgoing import REVOKED_EXPIRY
from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_messages import parse, task_id_of
from synod.celery._move.redis_workers import RedisWorkers
from synod.celery._move.report import Report
from synod.celery._move.revocation_jobs import RevocationJobs

START_A_WORKER = "Start the application's workers on Redis, and run the command again"


class ClusterRevocations:
    def __init__(self, broker: RedisBroker, queues: list[str]) -> None:
        self._broker = broker
        self._queues = queues
        self.task_ids = RevocationJobs().task_ids
        self.untold_ids = self.task_ids
        """The revoked ids that no worker on Redis is known to have."""

    def tell(self, workers: RedisWorkers, *, is_dry_run: bool) -> None:
        """Workers that start later get the revocations from those that run now."""
        has_worker = bool(self.task_ids) and not workers.consumed_queues().isdisjoint(self._queues)
        if has_worker and (is_dry_run or workers.revoke(sorted(self.task_ids))):
            self.untold_ids = set()

    def list_untold(self, report: Report) -> None:
        """Lists the revocations that a worker on Redis would still need."""
        if self.untold_ids:
            reason = f"it is a revocation, which on Redis only a running worker can keep. {START_A_WORKER}"
            for task_id in sorted(self._unsent_ids() | self._ids_live_on_redis()):
                report.stays("revoked", task_id, reason)

    def _unsent_ids(self) -> set[str]:
        client = synod.default_client()
        # Most revocations have cancelled their task, and need no request of their own.
        cancelled = client.list(labels=task_labels(), states=["cancelled"], view="summary", page_size=1_000)
        others = self.untold_ids.difference(job.spec.get("unique_key") for job in cancelled)
        return {task_id for task_id in others if not client.count(unique_key=task_id, labels=task_labels()).total}

    def _ids_live_on_redis(self) -> set[str]:
        """These tasks were revoked after they had moved."""
        live = set()
        for queue in self._queues:
            for message in map(parse, self._broker.messages(queue)):
                task_id = task_id_of(message)
                if task_id in self.untold_ids and message["headers"].get("expires") != REVOKED_EXPIRY:
                    live.add(task_id)
        return live
