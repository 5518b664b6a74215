"""The methods of a test client that build on its list of jobs."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import cast

from synod.client._progress import Progress, ProgressReader, progress_before
from synod.errors import InvalidArgumentError, NotFoundError
from synod.models import BulkResult, Job, JobCount, JobCounts, JobFilter, JobGrouping, ListOptions, LogChunk, SkippedJob
from synod.testing.clean_ups import InMemoryCleanUps
from synod.testing.jobs import needs_cluster

_GROUP_KEYS: Mapping[str, Callable[[Job], str]] = {
    "state": lambda job: job.state,
    "queue": lambda job: job.spec["queue"],
    "schedule": lambda job: job.schedule_id,
}


def count_jobs(jobs: InMemoryCleanUps, conditions: JobFilter, group_by: JobGrouping | None) -> JobCounts:
    matching = jobs.matching(cast(ListOptions, conditions))
    if group_by is None:
        return JobCounts(total=len(matching))
    if group_by not in _GROUP_KEYS:
        raise needs_cluster(f"counting by {group_by}")
    if group_by == "schedule":
        matching = [jobs.get(job.job_id.partition(".")[0]) for job in matching]
    keys = map(_GROUP_KEYS[group_by], matching)
    counts = sorted(Counter(keys).items(), key=lambda group: (-group[1], group[0]))
    return JobCounts(total=len(matching), groups=[JobCount(key=key, count=count) for key, count in counts])


def cancel_jobs(
    jobs: InMemoryCleanUps, job_ids: list[str] | None, conditions: JobFilter, reason: str, *, force: bool, dry_run: bool
) -> BulkResult:
    selected = _selected(jobs, job_ids, conditions, "cancel", dry_run=dry_run)
    chosen = [job.job_id for job in selected if job.finished_at is None and (force or not job.cancel_requested)]
    if not dry_run:
        for job_id in chosen:
            jobs.cancel(job_id, reason, force=force)
    return _bulk_result(chosen, job_ids, "it is not an unfinished job that meets the conditions")


def delete_jobs(
    jobs: InMemoryCleanUps, job_ids: list[str] | None, conditions: JobFilter, *, dry_run: bool
) -> BulkResult:
    selected = _selected(jobs, job_ids, conditions, "delete", dry_run=dry_run)
    if any(job.parent for job in selected):
        raise needs_cluster("deleting a child job")
    chosen = [job.job_id for job in selected if job.finished_at is not None]
    if not dry_run:
        for job_id in chosen:
            jobs.delete(job_id)
    return _bulk_result(chosen, job_ids, "it is not a finished job that meets the conditions")


def _selected(
    jobs: InMemoryCleanUps, job_ids: list[str] | None, conditions: JobFilter, action: str, *, dry_run: bool
) -> list[Job]:
    matching = jobs.matching(cast(ListOptions, conditions))
    if job_ids is None:
        if not any(conditions.values()) and not dry_run:
            raise InvalidArgumentError(f"say which jobs to {action}, by their ids or by conditions")
        return matching
    named = []
    for job_id in dict.fromkeys(job_ids):
        with suppress(NotFoundError):
            named.append(jobs.get(job_id))
    return [job for job in named if jobs.is_match(job.job_id, {**conditions, "parent": job.parent})]


def _bulk_result(chosen: list[str], job_ids: list[str] | None, why: str) -> BulkResult:
    skipped = [SkippedJob(job_id=job_id, reason=why) for job_id in job_ids or () if job_id not in chosen]
    return BulkResult(job_ids=chosen, skipped=skipped)


def progress_of(jobs: InMemoryCleanUps, job_id: str, *, all_attempts: bool) -> Iterator[Progress]:
    """Yields the progress updates in the logs of the finished attempts of a job, and of its child jobs."""
    unvisited = [jobs.get(job_id)]
    while unvisited:
        job = unvisited.pop()
        if job.parts is not None:
            unvisited += reversed(jobs.matching({"parent": job.job_id}))
        part = job.job_id.removeprefix(job_id).removeprefix(".") or None
        if not all_attempts and job.attempts and (earlier := progress_before(job, job.attempts[-1].attempt)):
            yield replace(earlier, part=part)
        for attempt in job.attempts if all_attempts else job.attempts[-1:]:
            chunk = LogChunk(attempt=attempt.attempt, stream="stdout", data=attempt.stdout_tail, part=part)
            yield from ProgressReader().feed(chunk)
