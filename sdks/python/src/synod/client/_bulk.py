"""Checks which jobs a bulk action selects, so that an unset variable never selects more than its caller meant."""

from collections.abc import Iterable, Mapping
from typing import Any

from synod.client._encode import encode
from synod.client._request import Request
from synod.client._schema import FIELDS
from synod.errors import InvalidArgumentError

OMITTED: Any = ...
"""The default of an argument such as `job_ids`, which tells one that was left out from a variable that is None."""

_SWITCHES = ("child_jobs", "awaiting_signal", "needs_attention")
"""For these fields of a filter, None means False."""


def bulk_action(
    action: str,
    job_ids: Iterable[str] | None,
    conditions: Mapping[str, object],
    deadline_seconds: float,
    **fields: object,
) -> Request:
    """Create the request that applies an action, such as `cancel`, to many jobs.

    A try gets half of the call's time, because a search can be slow, and a new try would start it from the beginning.
    """
    body = {**_encode_selection(job_ids, conditions), **fields}
    return Request(
        "POST", f"/v1/jobs:{action}", body, min_try_seconds=deadline_seconds / 2, is_dry_run=bool(fields.get("dryRun"))
    )


def selected_ids(job_ids: Iterable[str] | None, conditions: Mapping[str, object]) -> list[str] | None:
    """Check a selection, and return the ids that it is limited to, or None if only the conditions select."""
    return _encode_selection(job_ids, conditions).get("jobIds")


def _encode_selection(job_ids: Iterable[str] | None, conditions: Mapping[str, object]) -> dict[str, Any]:
    job_filter = encode("JobFilter", conditions)
    for name in conditions:
        if name not in _SWITCHES and job_filter.get(FIELDS["JobFilter"][name].json_name) in (None, "", []):
            problem = "is empty or None, which would select more jobs: give a value, or leave it out"
            raise InvalidArgumentError.for_field(name, problem)

    if isinstance(job_ids, str):
        raise InvalidArgumentError("job_ids must be a list of ids, not one str")
    if job_ids is None and not _has_condition(job_filter):
        problem = "is None, and nothing else selects jobs: say which jobs, by their ids or by conditions"
        raise InvalidArgumentError.for_field("job_ids", problem)
    if job_ids is None or job_ids is OMITTED:
        return {"filter": job_filter}
    return {"jobIds": list(job_ids), "filter": job_filter}


def _has_condition(job_filter: Mapping[str, object]) -> bool:
    """Whether a filter leaves out any job. `childJobs` doesn't: it selects the same work by its child jobs."""
    return any(name != "childJobs" and value is not False and value != {} for name, value in job_filter.items())
