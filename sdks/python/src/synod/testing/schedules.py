"""The schedules of a test client, kept in memory."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Mapping
from datetime import datetime
from typing import Any
from urllib.parse import unquote

from typing_extensions import Unpack

from synod.client._async.calls import AsyncCalls
from synod.client._async.schedules import AsyncSchedules
from synod.client._decode import decode
from synod.client._large_payloads import with_inline_payloads
from synod.client._request import Request
from synod.client._sync.calls import Calls
from synod.client._sync.schedules import Schedules
from synod.errors import ConflictError, NotFoundError
from synod.models import JobSpec, ScheduleChange, ScheduleSpec
from synod.testing.jobs import needs_cluster
from synod.testing.limit_keys import check_limit_keys
from synod.testing.parameters import check_date, check_values
from synod.testing.steps import check_workflow
from synod.testing.time_zones import check_time_zone, read_time_zone
from synod.testing.validation import check_fields, check_options, invalid
from synod.testing.workflows import InMemoryWorkflows

_PATH = "/v1/schedules"
_TIMING_FIELDS = {
    "cron": {"cron": "expression", "timeZone": "timeZone", "dst": "dst"},
    "interval": {"everyMs": "everyMs", "offsetMs": "offsetMs"},
}
"""For each kind of timing, the fields of a request, and their names under `timing` in a response."""

Json = dict[str, Any]


class InMemorySchedules:
    """Answers the requests of `client.schedules` as a coordinator does. A schedule fires only when it is triggered."""

    def __init__(self, jobs: InMemoryWorkflows) -> None:
        self._jobs = jobs
        self._schedules: dict[str, Json] = {}
        self._revisions = itertools.count(1)
        self._triggered: dict[tuple[str, str], tuple[object, Json]] = {}
        """For each schedule and idempotency key, the values of the first trigger, and its answer."""
        self._lock = threading.Lock()

    def answer(self, request: Request) -> Json:
        """Returns the response's JSON. Raises NotImplementedError for any request that needs a cluster."""
        with self._lock:
            if request.path == _PATH:
                found = [schedule for _, schedule in sorted(self._schedules.items()) if _matches(schedule, request)]
                return {"schedules": found, "nextPageToken": "", "total": len(found)}
            if not request.path.startswith(f"{_PATH}/"):
                raise needs_cluster("this method")
            quoted_id, _, action = request.path.removeprefix(f"{_PATH}/").partition(":")
            return self._act(unquote(quoted_id), action or request.method, {**request.query, **(request.body or {})})

    def _act(self, schedule_id: str, action: str, arguments: Json) -> Json:
        schedule = self._schedules.get(schedule_id)
        if schedule is None and action != "PUT":
            raise NotFoundError(f"there is no schedule {schedule_id}", reason="SCHEDULE_UNKNOWN")
        if arguments.get("ifRevision") not in (None, schedule["revision"] if schedule else 0):
            raise ConflictError(f"the schedule {schedule_id} has another revision", reason="REVISION_MISMATCH")
        if schedule is None or action == "PUT":
            return self._set(schedule_id, arguments)

        match action:
            case "GET":
                return schedule
            case "DELETE":
                del self._schedules[schedule_id]
            case "pause" | "resume":
                reason = arguments.get("reason", "")
                schedule.update(paused=action == "pause", pauseReason=reason, revision=next(self._revisions))
            case "trigger":
                return self._trigger(schedule, arguments)
            case _:
                raise needs_cluster("this method")
        return {}

    def _set(self, schedule_id: str, arguments: Json) -> Json:
        given = with_inline_payloads(arguments["spec"])
        check_fields("SetScheduleRequest", {"scheduleId": schedule_id, "spec": given})
        spec = _with_timing(given)
        check_time_zone(_zone_of(spec))
        if "job" not in spec:
            raise invalid("spec.job", "is required")
        check_options(spec["job"], "scheduled", "spec.job.")
        check_workflow(decode(JobSpec, spec["job"]))
        if spec["job"].get("params") or spec["job"].get("paramValues"):
            raise invalid("spec.job.params", "does not belong here: declare parameters on the schedule")
        check_values([each for each in spec.get("params", ()) if "default" in each], {}, "spec.params")
        check_limit_keys(spec["job"], spec.get("params", ()), {}, "spec.job.")
        if _is_timed(spec) and any("default" not in parameter for parameter in spec.get("params", ())):
            raise invalid("spec.params", "need defaults, because the schedule has a timing")
        earlier = self._schedules.get(schedule_id)
        if earlier and earlier["spec"] == spec:
            return {"revision": earlier["revision"], "change": "unchanged"}
        schedule = earlier or {"scheduleId": schedule_id, "paused": arguments["paused"]}
        schedule.update(spec=spec, revision=next(self._revisions))
        self._schedules[schedule_id] = schedule
        return {"revision": schedule["revision"], "change": "updated" if earlier else "created"}

    def _trigger(self, schedule: Json, arguments: Json) -> Json:
        schedule_id, spec = schedule["scheduleId"], schedule["spec"]
        key = (schedule_id, arguments.get("idempotencyKey", ""))
        values = arguments.get("params", {})
        check_fields("TriggerScheduleRequest", {**arguments, "scheduleId": schedule_id})
        check_date(arguments.get("date") or None)
        check_values(spec.get("params", ()), values, "params")
        check_limit_keys(spec["job"], spec.get("params", ()), values, "spec.job.")
        content = (values, arguments.get("date"))
        if key in self._triggered:
            first_content, answer = self._triggered[key]
            if content != first_content:
                message = f"the idempotency key {key[1]!r} was used with other parameters or another date"
                raise ConflictError(message, reason="IDEMPOTENCY_KEY_REUSED")
            return {**answer, "replayed": True}

        overlap = arguments.get("overlap") or spec.get("overlap", "skip" if _is_timed(spec) else "allowAll")
        unfinished = [job for job in self._jobs.matching({"schedule": schedule_id}) if job.finished_at is None]
        if unfinished and overlap == "skip":
            return {"outcome": "skipped", "reason": "overlap"}
        if unfinished and overlap != "allowAll":
            raise needs_cluster(f"the overlap policy {overlap}")

        job = decode(JobSpec, {**spec["job"], "params": spec.get("params", []), "paramValues": values})
        job_id = self._jobs.submit_run(job, schedule_id, arguments.get("date") or _today(spec))
        answer = {"outcome": "fired", "reason": "due", "jobId": job_id}
        if arguments.get("idempotencyKey"):
            self._triggered[key] = (content, answer)
        return answer


def _matches(schedule: Json, request: Request) -> bool:
    """Whether a schedule matches the filter of a request for a list."""
    job = schedule["spec"]["job"]
    return (
        schedule["scheduleId"].startswith(request.query.get("prefix") or "")
        and request.query.get("queue") in (None, job.get("queue") or "default")
        and request.query.get("handler") in (None, job.get("handler", {}).get("handler"))
    )


class RecordedSchedules(Schedules):
    """A test client's `schedules`, which also lets the client learn the tasks that a schedule calls."""

    def __init__(self, calls: Calls, jobs: InMemoryWorkflows) -> None:
        super().__init__(calls, submitter="")
        self._jobs = jobs

    def set(
        self, schedule_id: str, *, paused: bool = False, if_revision: int | None = None, **spec: Unpack[ScheduleSpec]
    ) -> ScheduleChange:
        self._jobs.learn_tasks(spec.get("job"))
        return super().set(schedule_id, paused=paused, if_revision=if_revision, **spec)


class AsyncRecordedSchedules(AsyncSchedules):
    """A test client's `schedules`, which also lets the client learn the tasks that a schedule calls."""

    def __init__(self, calls: AsyncCalls, jobs: InMemoryWorkflows) -> None:
        super().__init__(calls, submitter="")
        self._jobs = jobs

    async def set(
        self, schedule_id: str, *, paused: bool = False, if_revision: int | None = None, **spec: Unpack[ScheduleSpec]
    ) -> ScheduleChange:
        self._jobs.learn_tasks(spec.get("job"))
        return await super().set(schedule_id, paused=paused, if_revision=if_revision, **spec)


def _with_timing(spec: Mapping[str, Any]) -> Json:
    """Groups the fields of a timing under `timing`, as a cluster's response does."""
    grouped = dict(spec)
    if "cron" not in spec and "everyMs" not in spec:
        return grouped
    for kind, names in _TIMING_FIELDS.items():
        if timing := {name: grouped.pop(given) for given, name in names.items() if given in grouped}:
            if "timing" in grouped:
                raise invalid("spec", "has two timings: give either `cron` or `every`")
            grouped["timing"] = {kind: timing}
    return grouped


def _is_timed(spec: Json) -> bool:
    return bool(spec.get("timing", {}).keys() & _TIMING_FIELDS.keys())


def _zone_of(spec: Json) -> str:
    return str(spec.get("timing", {}).get("cron", {}).get("timeZone") or spec.get("timeZone", ""))


def _today(spec: Json) -> str:
    return datetime.now(read_time_zone(_zone_of(spec))).date().isoformat()
