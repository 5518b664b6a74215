"""Lists the jobs of the application's tasks."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

import synod
from synod.celery._messages import task_labels
from synod.celery._revocations import UNSTARTED

if TYPE_CHECKING:
    from synod.models import Job, JobState

UNFINISHED: list[JobState] = [*UNSTARTED, "assigned", "running"]


def list_tasks(queue: str, states: list[JobState]) -> Iterable[Job]:
    """Takes the cluster's name for the queue. The jobs have no payloads."""
    client = synod.default_client()
    return client.list(queue=queue, labels=task_labels(), states=states, view="summary", page_size=1_000)
