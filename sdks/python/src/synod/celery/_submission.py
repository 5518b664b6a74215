"""Submits the jobs of tasks, also to a cluster below feature level 16, which refuses the duplicate policy `allow`."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

import synod
from synod.celery._errors import as_broker_errors

if TYPE_CHECKING:
    from synod.models import JobSpec

# How long a sender assumes that its cluster has not been upgraded.
_REFUSAL_SECONDS = 60

_refused_until: WeakKeyDictionary[object, float] = WeakKeyDictionary()
"""For each client, a time of `time.monotonic`."""


def submit_jobs(specs: list[JobSpec]) -> list[str]:
    """Returns the jobs' ids once all of them are durable."""
    client = synod.default_client()
    if time.monotonic() >= _refused_until.get(client, 0):
        try:
            return list(_submit(specs))
        except synod.SynodError as error:
            if not _refuses_policy(error):
                raise
            _refused_until[client] = time.monotonic() + _REFUSAL_SECONDS
    return _submit_to_older_cluster([spec.copy() for spec in specs])


def _submit_to_older_cluster(specs: list[JobSpec]) -> list[str]:
    """A job goes without its unique key if a waiting job has the same one."""
    for spec in specs:
        del spec["on_duplicate"]
    job_ids = _submit(specs)
    for index, spec in enumerate(specs):
        if job_ids[index].duplicate:
            del spec["unique_key"]
            with as_broker_errors(is_repeatable=len(specs) == 1):
                job_ids[index] = synod.default_client().submit(spec)
    return list(job_ids)


def _submit(specs: list[JobSpec]) -> list[synod.JobId[Any]]:
    client = synod.default_client()
    # A single submission leaves a coordinator that hangs sooner than a batch does.
    return [client.submit(specs[0])] if len(specs) == 1 else client.submit_many(specs)


def _refuses_policy(error: synod.SynodError) -> bool:
    fields = (violation.field for violation in error.violations)
    return error.reason == "FEATURE_LEVEL_TOO_LOW" or any(field.endswith("on_duplicate") for field in fields)
