"""Refuses a submission that a unique key merges into the job that makes it."""

from collections.abc import Iterable, Sequence
from typing import Any

from synod._current_context import running_context
from synod.client._job_id import JobId
from synod.errors import OwnDuplicateError


def refuse_own_duplicate(job_ids: Sequence[JobId[Any]], policies: Iterable[object] | None = None) -> None:
    """Takes the answer to a submission, and each job's `on_duplicate`.

    An error must mean that nothing was submitted, so a batch with other jobs gets a warning. So does `drop`, which asks
    for this outcome. Without `policies`, the submission is a copy of the running job.
    """
    context = running_context.get()
    if context is None:
        return
    is_own = [job_id.duplicate and job_id == context.job_id for job_id in job_ids]
    if not any(is_own):
        return
    if policies is None:
        policies = [context.spec.get("on_duplicate")]
    message = (
        f"no job was added: the submission has the unique key of job {context.job_id}, which made it, and was "
        "dropped as its duplicate. To run again, call context.restart(), or submit with "
        'on_duplicate="keep" and without unique_for'
    )
    if all(is_own) and any(policy != "drop" for policy in policies):
        raise OwnDuplicateError(f'{message}. If it should be dropped, submit with on_duplicate="drop"')
    context._warn(message)
