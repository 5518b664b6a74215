"""The filters of a test client's lists, counts and bulk actions."""

from collections.abc import Callable, Mapping
from typing import Any

from synod.client._encode import encode
from synod.models import Job, ListOptions
from synod.testing.jobs import needs_cluster
from synod.testing.parameters import check_date
from synod.testing.validation import check_fields, invalid

_CONDITIONS: Mapping[str, Callable[[Job, Any], bool]] = {
    "states": lambda job, states: job.state in states,
    "queue": lambda job, queue: job.spec["queue"] == queue,
    "handler": lambda job, name: "handler" in job.spec and job.spec["handler"]["handler"] == name,
    "labels": lambda job, labels: labels.items() <= job.spec.get("labels", {}).items(),
    "unique_key": lambda job, key: job.spec.get("unique_key") == key,
    "unique_keys": lambda job, keys: job.spec.get("unique_key") in keys,
    "limit_key": lambda job, key: job.spec.get("limit_key") == key,
    "schedule": lambda job, schedule_id: job.schedule_id == schedule_id,
    "date": lambda job, date: job.date == date,
    "since": lambda job, time: job.submitted_at >= time,
    "until": lambda job, time: job.submitted_at < time,
    "parent": lambda job, parent: parent == (job.called_by.job_id if job.called_by else job.parent),
    "child_jobs": lambda job, _: job.parts is None and "workflow" not in job.spec and "array" not in job.spec,
    "awaiting_signal": lambda job, _: _awaits_signal(job),
    # No run is outdated here, because no run waits for another.
    "outdated": lambda job, _: False,
}
# `InMemoryCleanUps` applies `needs_attention`, because a `Job` doesn't say which messages were sent to its key.
_SUPPORTED = {*_CONDITIONS, "needs_attention", "oldest_first", "page_size", "view"}
_SELECTING_CHILDREN = ("parent", "child_jobs", "awaiting_signal", "needs_attention")


def _awaits_signal(job: Job) -> bool:
    if job.wait_reason != "select" or job.journal is None:
        return job.wait_reason == "signal"
    return any(entry.name == job.journal.waits_for and entry.signals for entry in job.journal.entries)


def check_filter(options: ListOptions) -> None:
    check_fields("ListJobsRequest", encode("ListOptions", options))
    check_date(options.get("date"))
    if options.get("handler") == "":
        raise invalid("handler", "is empty: give a name, or leave it out")
    if options.get("awaiting_signal") and set(options.get("states") or ()) - {"waiting"}:
        raise invalid("states", "can only be waiting for jobs that await a signal: leave it out")
    given = {name for name, value in options.items() if value or (name == "prioritized" and value is not None)}
    if unsupported := given - _SUPPORTED:
        raise needs_cluster(f"listing by {min(unsupported)}")


def matches(job: Job, options: Mapping[str, Any]) -> bool:
    """A child job must be given with the schedule and the date of its run."""
    if job.parent is not None and not any(map(options.get, _SELECTING_CHILDREN)):
        return False
    return all(holds(job, options[name]) for name, holds in _CONDITIONS.items() if options.get(name))
