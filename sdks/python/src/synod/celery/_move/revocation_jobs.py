"""Reads and writes the application's revocations in the cluster, many at a time."""

from collections.abc import Iterable
from datetime import datetime, timezone

import synod
from synod.celery._revocations import REVOCATION_LIFETIME, UNSTARTED, can_be_key, record_revocations, revocations_queue


class RevocationJobs:
    def __init__(self) -> None:
        client = synod.default_client()
        jobs = client.list(queue=revocations_queue(), states=UNSTARTED, view="summary", page_size=1_000)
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
        needed = sorted(it for it in task_ids if can_be_key(it) and (self._ends.get(it) or start) < end)
        record_revocations(needed, until=end)
        self._ends |= dict.fromkeys(needed, end)
