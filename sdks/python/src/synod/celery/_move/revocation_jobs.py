"""Reads and writes the application's revocations in the cluster, many at a time."""

import re
from collections.abc import Iterable
from datetime import datetime, timezone

import synod
from synod.celery._move.batches import MAX_TASKS
from synod.celery._revocations import REVOCATION_LIFETIME, UNSTARTED, revocation_handler, revocations_queue
from synod.models import JobSpec

_MAX_ID_CHARACTERS = 256


class RevocationJobs:
    def __init__(self) -> None:
        self._client = synod.default_client()
        jobs = self._client.list(queue=revocations_queue(), states=UNSTARTED, view="summary", page_size=1_000)
        # The reports of cancellations wait in this queue too, and have no key.
        self._ends = {job.spec["unique_key"]: job.waits_until for job in jobs if "unique_key" in job.spec}
        self._read_at = datetime.now(timezone.utc)

    @property
    def task_ids(self) -> set[str]:
        """Includes the revocations that are due, because their jobs have yet to cancel the tasks' remaining tries."""
        return set(self._ends)

    def record(self, task_ids: Iterable[str], *, since: datetime | None = None) -> None:
        """Revokes the ids for the usual time from now, or from a later time `since`. It shortens no revocation."""
        start = max(since or self._read_at, self._read_at)
        end = start + REVOCATION_LIFETIME
        needed = sorted(it for it in task_ids if _can_be_key(it) and (self._ends.get(it) or start) < end)
        template: JobSpec = {**revocation_handler().job(limit_key="").spec, "run_at": end, "on_duplicate": "replace"}
        del template["delay"]
        for first in range(0, len(needed), MAX_TASKS):
            batch = needed[first : first + MAX_TASKS]
            self._client.submit_many(template | {"unique_key": task_id} for task_id in batch)
        self._ends |= dict.fromkeys(needed, end)


def _can_be_key(task_id: str) -> bool:
    """The cluster refuses a task with any other id, so that needs no revocation."""
    return 0 < len(task_id) <= _MAX_ID_CHARACTERS and not re.search(r"[\x00-\x1f\x7f]", task_id)
