"""Refuses a submission that a unique key merges into the job that makes it."""

from collections.abc import Sequence
from typing import Any

from synod._current_context import running_context
from synod.client._job_id import JobId
from synod.errors import OwnDuplicateError


def refuse_own_duplicate(job_ids: Sequence[JobId[Any]]) -> None:
    """Takes the answer to a submission.

    An error must mean that nothing was submitted, so a batch with other jobs gets a warning.
    """
    context = running_context.get()
    if context is None:
        return
    is_own = [job_id.duplicate and job_id == context.job_id for job_id in job_ids]
    if not any(is_own):
        return
    message = (
        f"no job was added: the submission has the unique key of job {context.job_id}, which made it, and was "
        'dropped as its duplicate. To run again, call context.restart(), or submit with on_duplicate="keep"'
    )
    if all(is_own):
        raise OwnDuplicateError(message)
    context._warn(message)
