"""Orders the events of a task that continues as a new job.

The new job is submitted while the old one still runs, and may even finish first. Monitors would then get the old job's
`task-retried` last, and show that state for ever.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from typing import TYPE_CHECKING

from synod.celery._event_record import Event
from synod.celery._messages import CONTINUES_LABEL

if TYPE_CHECKING:
    from synod.models import JobEvent

# The old job's end may never come: a task runs on after its job has given it up as lost.
_MAX_HOLD_SECONDS = 30


class Continuations:
    """Holds a new job's events back until the job that it continues has ended."""

    def __init__(self) -> None:
        self._held: dict[str, tuple[float, list[tuple[JobEvent, list[Event]]]]] = {}
        """By the old job's id: when the hold ends at the latest, and the events. The earliest hold comes first."""

    def in_order(self, cause: JobEvent, events: list[Event]) -> Iterator[Event]:
        """Takes the translation of `cause`, and yields the events that may be sent now."""
        old_job_id = cause.job.spec.get("labels", {}).get(CONTINUES_LABEL) if cause.job else None
        if old_job_id and cause.type == "jobSubmitted":
            self._held.setdefault(old_job_id, (time.monotonic() + _MAX_HOLD_SECONDS, []))
        if old_job_id in self._held:
            self._held[old_job_id][1].append((cause, events))
        else:
            yield from self._send(cause, events)

    def overdue(self) -> Iterator[Event]:
        while self._held and self._held[oldest := next(iter(self._held))][0] < time.monotonic():
            yield from self._release(oldest)

    def _send(self, cause: JobEvent, events: list[Event]) -> Iterator[Event]:
        yield from events
        if cause.type == "jobFinished" and cause.job_id in self._held:
            yield from self._release(cause.job_id)

    def _release(self, old_job_id: str) -> Iterator[Event]:
        for cause, events in self._held.pop(old_job_id)[1]:
            yield from self._send(cause, events)
