"""The client's methods for schedules."""

from collections.abc import AsyncIterator, Sequence
from datetime import datetime

from typing_extensions import Unpack

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._request import Request, key_or_random, path_of


class AsyncSchedules:
    """Manages schedules. This is `client.schedules`.

    With `if_revision`, a change raises `ConflictError` unless the schedule still has that revision.
    """

    def __init__(self, calls: AsyncCalls, submitter: str) -> None:
        self._calls = calls
        self._submitter = submitter

    async def set(
        self,
        schedule_id: str,
        *,
        paused: bool = False,
        if_revision: int | None = None,
        **spec: Unpack[models.ScheduleSpec],
    ) -> models.ScheduleChange:
        """Create or replace a schedule. Setting the same definition again changes nothing.

        ```python
        await client.schedules.set("nightly", cron="30 2 * * *", time_zone="Europe/Berlin", job=report.job(7))
        await client.schedules.set("often", every=timedelta(minutes=5), job=report.job(1))
        ```
        """
        encoded = encode("ScheduleSpec", spec)
        body = {
            "spec": encoded,
            "paused": paused,
            "ifRevision": if_revision,
            "submitter": self._submitter,
        }
        request = Request("PUT", path_of("schedules", schedule_id), body, specs=[encoded.get("job")])
        return decode(models.ScheduleChange, await self._calls.send_patiently(request))

    async def get(self, schedule_id: str) -> models.Schedule:
        """Return a schedule with its recent firings."""
        return decode(models.Schedule, await self._calls.send(Request("GET", path_of("schedules", schedule_id))))

    async def list(
        self, *, prefix: str | None = None, queue: str | None = None, handler: str | None = None
    ) -> AsyncIterator[models.Schedule]:
        """Iterate over the schedules. The arguments select them by the start of their id, and by their job."""
        query = {"prefix": prefix, "queue": queue, "handler": handler}
        async for schedule in self._calls.paginate(Request("GET", "/v1/schedules", query=query), "schedules"):
            yield decode(models.Schedule, schedule)

    async def count(self, *, prefix: str = "", queue: str | None = None, handler: str | None = None) -> int:
        """Count the schedules that `list` yields for the same arguments, with one request."""
        query = {"prefix": prefix, "queue": queue, "handler": handler, "pageSize": 1}
        page = await self._calls.send(Request("GET", "/v1/schedules", query=query))
        return int(page["total"])

    async def delete(self, schedule_id: str, *, if_revision: int | None = None) -> models.ScheduleDeletion:
        """Delete a schedule. The result's `warnings` name the runs that still wait for it, and now fail."""
        request = Request("DELETE", path_of("schedules", schedule_id), query={"ifRevision": if_revision})
        return decode(models.ScheduleDeletion, await self._calls.send_patiently(request))

    async def pause(
        self, schedule_id: str, *, reason: str = "", if_revision: int | None = None
    ) -> models.SchedulePause:
        """Stop a schedule from firing by itself. The result's `warnings` name the runs that then wait in vain."""
        body = {"reason": reason, "ifRevision": if_revision}
        send = self._calls.send if if_revision is None else self._calls.send_patiently
        request = Request("POST", path_of("schedules", schedule_id, ":pause"), body)
        return decode(models.SchedulePause, await send(request))

    async def resume(self, schedule_id: str, *, if_revision: int | None = None) -> None:
        """Let a paused schedule fire again."""
        request = Request("POST", path_of("schedules", schedule_id, ":resume"), {"ifRevision": if_revision})
        await self._calls.send_patiently(request)

    async def trigger(self, schedule_id: str, **options: Unpack[models.TriggerOptions]) -> models.TriggerResult:
        """Fire a schedule now, even if it is paused."""
        key = options.get("idempotency_key")
        path = path_of("schedules", schedule_id, ":trigger")
        request = Request("POST", path, encode("TriggerOptions", options), idempotency_key=key)
        send = self._calls.send if key else self._calls.send_once
        return decode(models.TriggerResult, await send(request))

    async def backfill(self, schedule_id: str, **options: Unpack[models.BackfillOptions]) -> models.BackfillResult:
        """Fire a schedule for each of its times in a past period, including both ends.

        Give `from_time` and `to_time` as datetimes, or `from_` and `through` as text, such as `2026-05-31`.
        `missing=True` leaves out the times that have a successful run, and `max_running` lets several run at once.
        `downstream=True` also runs again what this makes outdated, and `dry_run=True` only returns the plan.

        It fires all times, or is refused whole. A backfill that a coordinator has left half done goes on at another.
        """
        key = options.get("idempotency_key")
        is_dry_run = options.get("dry_run", False)
        if not is_dry_run:
            key = options["idempotency_key"] = key_or_random(key)
        request = Request(
            "POST",
            path_of("schedules", schedule_id, ":backfill"),
            encode("BackfillOptions", options),
            idempotency_key=key,
            # A search for missing times can be slow, and a new try would start it from the beginning.
            min_try_seconds=self._calls.deadline_seconds / 2,
            is_dry_run=is_dry_run,
        )
        return decode(models.BackfillResult, await self._calls.send(request))

    async def days(self, schedule_id: str, **days: Unpack[models.DaysOptions]) -> models.ScheduleDays:
        """Return how each of a schedule's times stands, day by day. A single day also lists its times and runs.

        Give the days as `from_` and `through`, such as `2026-05-31`. The default is today and the 30 days before.
        """
        request = Request("GET", path_of("schedules", schedule_id, "/days"), query=encode("DaysOptions", days))
        return decode(models.ScheduleDays, await self._calls.send(request))

    async def dependents(self, schedule_id: str, **days: Unpack[models.DependentsOptions]) -> models.Dependents:
        """Return the schedules that wait for this schedule, and those of their runs that have used the given days.

        Give the days as `from_` and `through`, such as `2026-05-31`. Running a day again makes such runs outdated.
        """
        path = path_of("schedules", schedule_id, "/dependents")
        request = Request("GET", path, query=encode("DependentsOptions", days))
        return decode(models.Dependents, await self._calls.send(request))

    async def preview(self, **options: Unpack[models.PreviewOptions]) -> Sequence[datetime]:
        """Return the next times of a schedule (`schedule_id`), or of a timing such as `cron="0 9 * * MON"`."""
        request = Request("POST", "/v1/schedules:preview", encode("PreviewOptions", options), is_dry_run=True)
        return decode(models.SchedulePreview, await self._calls.send(request)).nominal
