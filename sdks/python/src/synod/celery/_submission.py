"""Submits the jobs of tasks."""

from __future__ import annotations

from typing import TYPE_CHECKING

import synod
from synod._limit_keys import without_default_key

if TYPE_CHECKING:
    from synod.models import JobSpec


def submit_jobs(specs: list[JobSpec]) -> list[str]:
    """Returns the jobs' ids once all of them are durable."""
    client = synod.default_client()
    # Each task got its key when it was published.
    with without_default_key():
        # A single submission leaves a coordinator that hangs sooner than a batch does.
        return [client.submit(specs[0])] if len(specs) == 1 else list(client.submit_many(specs))
