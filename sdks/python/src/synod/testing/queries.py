"""The methods of a test client that build on its list of jobs."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from typing import cast

from synod.client._progress import Progress, ProgressReader
from synod.errors import InvalidArgumentError
from synod.models import BulkResult, Job, JobCount, JobCounts, JobFilter, JobGrouping, ListOptions, LogChunk, SkippedJob
from synod.testing.clean_ups import InMemoryCleanUps
from synod.testing.jobs import InMemoryJobs, needs_cluster

_GROUP_KEYS: Mapping[str, Callable[[Job], str]] = {
    "state": lambda job: job.state,
    "queue": lambda job: job.spec["queue"],
    "schedule": lambda job: job.schedule_id,
}


def count_jobs(jobs: InMemoryJobs, conditions: JobFilter, group_by: JobGrouping | None) -> JobCounts:
    matching = jobs.matching(cast(ListOptions, conditions))
    if group_by is None:
        return JobCounts(total=len(matching))
    if group_by not in _GROUP_KEYS:
        raise needs_cluster(f"counting by {group_by}")
    counts = Counter(map(_GROUP_KEYS[group_by], matching)).most_common()
    return JobCounts(total=len(matching), groups=[JobCount(key=key, count=count) for key, count in counts])


def cancel_jobs(
    jobs: InMemoryCleanUps, job_ids: list[str] | None, conditions: JobFilter, reason: str, *, force: bool, dry_run: bool
) -> BulkResult:
    matching = jobs.matching(cast(ListOptions, conditions))
    if job_ids is None and not any(conditions.values()) and not dry_run:
        raise InvalidArgumentError("say which jobs to cancel, by their ids or by conditions")
    unfinished = [job.job_id for job in matching if job.finished_at is None and (force or not job.cancel_requested)]
    chosen = [job_id for job_id in unfinished if job_ids is None or job_id in job_ids]
    if not dry_run:
        for job_id in chosen:
            jobs.cancel(job_id, reason, force=force)
    why = "it is not an unfinished job that meets the conditions"
    skipped = [SkippedJob(job_id=job_id, reason=why) for job_id in job_ids or () if job_id not in chosen]
    return BulkResult(job_ids=chosen, skipped=skipped)


def progress_of(jobs: InMemoryJobs, job_id: str, *, all_attempts: bool) -> Iterator[Progress]:
    """Yields the progress updates in the logs of the finished attempts of a job, and of its child jobs."""
    unvisited = [jobs.get(job_id)]
    while unvisited:
        job = unvisited.pop()
        if job.parts is not None:
            unvisited += reversed(jobs.matching({"parent": job.job_id}))
        part = job.job_id.removeprefix(job_id).removeprefix(".") or None
        for attempt in job.attempts if all_attempts else job.attempts[-1:]:
            chunk = LogChunk(attempt=attempt.attempt, stream="stdout", data=attempt.stdout_tail, part=part)
            yield from ProgressReader().feed(chunk)
