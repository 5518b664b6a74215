"""The warning about a submission that a unique key merges into the job that makes it."""

from synod._current_context import running_context


def warn_if_own_job(duplicate_id: str) -> None:
    """Takes the id with which a submission was answered as a duplicate."""
    context = running_context.get()
    if context is not None and context.job_id == duplicate_id:
        context._warn(
            f"no job was added: the submission has the unique key of job {duplicate_id}, which made it, and was "
            'dropped as its duplicate. To run again, call context.restart(), or submit with on_duplicate="keep"'
        )
