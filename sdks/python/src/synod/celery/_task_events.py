"""Translates the cluster's events about jobs into Celery's events about tasks.

An event carries its job as it is when the event is sent, which may be much later. So what has happened is taken from
the event, and the job supplies only what no longer changes: the task's message, and attempts that have finished.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from synod.celery._event_record import Event, read_record
from synod.celery._messages import SENT_EVENT_PROPERTY, task_labels
from synod.celery._task_description import describe_task, inline_payload
from synod.worker.core.termination import signal_in

if TYPE_CHECKING:
    from synod.models import Attempt, Job, JobEvent

JOB_EVENT_TYPES = ["jobSubmitted", "jobReopened", "attemptStarted", "attemptFinished", "jobRetried", "jobFinished"]

PLACEHOLDER = "waiting@synod"
"""Receives each task, because no worker has it yet."""

_FINAL_TYPES = {"task-succeeded", "task-failed", "task-revoked", "task-rejected"}


class TaskEvents:
    """Takes each job's events in their order."""

    def __init__(self) -> None:
        self._started: set[str] = set()
        """The jobs for whose running attempt `task-started` has been sent."""
        self._ended: dict[str, tuple[int, str]] = {}
        """A job's attempt that has just finished, and its node. The next event tells whether the job goes on."""

    def translate(self, event: JobEvent, node: str) -> list[Event]:
        """`node` is the name of the event's worker. Only `attemptFinished` may come without its job."""
        if event.type == "attemptFinished":
            self._ended = {event.job_id: (event.attempt, node)}
            if event.attempt_state == "snoozed":
                self._ended.clear()
                self.forget(event.job_id)
            return []
        assert event.job is not None, "the listener leaves out the events of jobs that are gone"
        if event.type == "attemptStarted":
            events = self._of_start(event.job, event.attempt, node)
        elif event.type in ("jobRetried", "jobFinished"):
            events = self._of_end(event.job, event)
        else:
            events = _of_submission(event.job)
        if not events:
            return []
        # Each event names its task, because the listener may have started after the task was sent.
        shared = {"hostname": PLACEHOLDER, "timestamp": event.time.timestamp()} | describe_task(event.job)
        return [shared | fields for fields in events]

    def forget(self, job_id: str) -> None:
        self._started.discard(job_id)

    def _of_start(self, job: Job, number: int, node: str) -> list[Event]:
        attempt = _attempt(job, number)
        # A finished attempt is reported with its end, which shows whether the task has run in it at all.
        if not _was_sent(job) or attempt is None or attempt.started_at is None or attempt.finished_at:
            return []
        self._started.add(job.job_id)
        return [{"type": "task-started", "hostname": node, "timestamp": attempt.started_at.timestamp()}]

    def _of_end(self, job: Job, event: JobEvent) -> list[Event]:
        number, node = self._ended.pop(job.job_id, (0, PLACEHOLDER))
        attempt = _attempt(job, number)
        events = _events_of_attempt(job, attempt, event)
        for fields in events:
            fields["hostname"] = PLACEHOLDER if fields["type"] == "task-received" else node
            if fields["type"] == "task-succeeded":
                fields |= {"result": None, "runtime": _runtime(attempt)}
        types = [fields["type"] for fields in events]
        if attempt and attempt.started_at and attempt.finished_at:
            last_at_start = types.index("task-started") if "task-started" in types else -1
            for index, fields in enumerate(events):
                fields["timestamp"] = (
                    attempt.started_at if index <= last_at_start else attempt.finished_at
                ).timestamp()
        if job.job_id in self._started and "task-started" in types:
            del events[types.index("task-started")]
        self.forget(job.job_id)
        return events


def _of_submission(job: Job) -> list[Event]:
    if not _was_sent(job):
        return []
    message = inline_payload(job)
    headers = message.get("headers", {})
    fields = {"retries": headers.get("retries", 0), "eta": headers.get("eta"), "expires": headers.get("expires")}
    received = {"type": "task-received"} | fields
    if message.get("properties", {}).get(SENT_EVENT_PROPERTY):
        return [{"type": "task-sent", "hostname": headers.get("origin") or PLACEHOLDER} | fields, received]
    return [received]


def _events_of_attempt(job: Job, attempt: Attempt | None, event: JobEvent) -> list[Event]:
    """`attempt` is None if the job has ended without one, or no longer keeps it."""
    recorded = read_record(attempt) if attempt else None
    if not recorded and not _was_sent(job):
        return []
    events = _unrecorded_events(attempt, event) if recorded is None else recorded
    if events and events[-1]["type"] in _FINAL_TYPES:
        return events
    return events + _final_events(job, attempt, event, has_record=recorded is not None)


def _unrecorded_events(attempt: Attempt | None, event: JobEvent) -> list[Event]:
    """The attempt has stored no events, as after a plain success, or if it was cut off."""
    if attempt is None or attempt.started_at is None:
        return []
    events: list[Event] = [{"type": "task-started"}]
    if attempt.state == "failed" and event.type == "jobRetried":
        events += [{"type": "task-retried"} | _error_of(attempt), {"type": "task-received"}]
    return events


def _final_events(job: Job, attempt: Attempt | None, event: JobEvent, *, has_record: bool) -> list[Event]:
    if event.job_state == "succeeded":
        # A record without a success means that the task was ignored, or that it continues as another job.
        return [] if has_record else [{"type": "task-succeeded"}]
    if event.job_state is None:
        return []
    if event.job_state == "failed" and not (attempt and attempt.error_type == "TaskRevokedError"):
        return [{"type": "task-failed"} | _error_of(attempt)]
    was_running = bool(attempt and attempt.state == "cancelled" and attempt.started_at)
    signal_number = signal_in(job.cancel_reason) if was_running else None
    expired = event.job_state == "expired" or bool(attempt and attempt.message == "TaskRevokedError: expired")
    return [{"type": "task-revoked", "terminated": was_running, "signum": signal_number, "expired": expired}]


def _error_of(attempt: Attempt | None) -> Event:
    """Exporters read the error's class from a text that looks like its `repr`."""
    if attempt is None:
        return {"exception": "UnknownError('the job no longer keeps this attempt')", "traceback": None}
    kind = attempt.error_type or ("WorkerLostError" if attempt.state == "lost" else "TimeLimitExceeded")
    text = attempt.message.removeprefix(f"{kind}: ")
    return {"exception": f"{kind}({text!r})", "traceback": attempt.stderr_tail.decode(errors="replace") or None}


def _was_sent(job: Job) -> bool:
    """Whether Celery has sent the job. The task of any other job, such as a schedule's, gets its id from its worker."""
    if "handler" not in job.spec or not task_labels().items() <= job.spec.get("labels", {}).items():
        return False
    return "unique_key" in job.spec or "headers" in inline_payload(job)


def _attempt(job: Job, number: int) -> Attempt | None:
    return next((attempt for attempt in job.attempts if attempt.attempt == number), None)


def _runtime(attempt: Attempt | None) -> float:
    if attempt is None or attempt.started_at is None or attempt.finished_at is None:
        # celery-exporter exits on a run time of None.
        return 0.0
    # The cluster counts in milliseconds, and Flower leaves a run time of 0 out of its histogram.
    return max((attempt.finished_at - attempt.started_at).total_seconds(), 0.001)
