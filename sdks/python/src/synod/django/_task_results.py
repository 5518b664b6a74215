"""Describes Synod's jobs as the results of Django's Tasks API."""

from __future__ import annotations

import builtins
import json
import re
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.conf import settings
from django.utils import timezone

from synod.django._tasks_api import Task, TaskError, TaskResult, TaskResultStatus
from synod.errors import JobFailedError
from synod.models import Attempt, Job

_STATUSES = {
    "running": TaskResultStatus.RUNNING,
    "succeeded": TaskResultStatus.SUCCESSFUL,
    "failed": TaskResultStatus.FAILED,
    "cancelled": TaskResultStatus.FAILED,
    "expired": TaskResultStatus.FAILED,
}
_CLASS_LINE = re.compile(rb"\[raised (\S+)\]$", re.MULTILINE)
_TAIL_BYTES = 4_096
"""How much of an attempt's stderr a worker puts into the job's record."""

TRACEBACK_LINE = "[the task has failed]"
"""The line of stderr that separates a task's own output from the traceback, which the worker writes after it."""


@dataclass
class Call:
    """A job's payload. It has all that a worker needs for a result, because a worker's token can't read jobs."""

    args: list[Any]
    kwargs: dict[str, Any]
    backend: str = "default"
    queue_name: str | None = None
    priority: int | None = None
    run_after: datetime | None = None
    enqueued_at: datetime | None = None


def new_result(task: Task[Any, Any], call: Call, job_id: str) -> TaskResult[Any]:
    """The result of a job that has not started."""
    return TaskResult(
        task=task.using(
            backend=call.backend, queue_name=call.queue_name, priority=call.priority, run_after=call.run_after
        ),
        id=str(job_id),
        status=TaskResultStatus.READY,
        enqueued_at=call.enqueued_at,
        started_at=None,
        last_attempted_at=None,
        finished_at=None,
        args=call.args,
        kwargs=call.kwargs,
        backend=call.backend,
        errors=[],
        worker_ids=[],
    )


def update(result: TaskResult[Any], **fields: Any) -> None:
    """Results are frozen, and Django's own backends change them in this way too."""
    for name, value in fields.items():
        object.__setattr__(result, name, value)


def update_from_job(result: TaskResult[Any], job: Job) -> None:
    started = [attempt for attempt in job.attempts if attempt.started_at or attempt.finished_at]
    errors = [_error_of(attempt) for attempt in job.attempts if attempt.state in ("failed", "timedOut")]
    status = _STATUSES.get(job.state, TaskResultStatus.READY)
    if status == TaskResultStatus.FAILED and not errors:
        errors = [TaskError(exception_class_path=class_path(JobFailedError), traceback=str(JobFailedError(job)))]
    value = job.attempts[-1].result if job.state == "succeeded" and job.attempts else b""
    update(
        result,
        status=status,
        enqueued_at=result.enqueued_at or _project_time(job.submitted_at),
        started_at=_start_of(started[0]) if started else None,
        last_attempted_at=_start_of(started[-1]) if started else None,
        finished_at=_project_time(job.finished_at),
        errors=errors,
        worker_ids=[attempt.worker_id for attempt in started],
        _return_value=json.loads(value) if value else None,
    )


def class_path(cls: type) -> str:
    return f"{cls.__module__}.{cls.__qualname__}"


def class_line(error: BaseException) -> str:
    """The line with which a failed attempt ends its output. The attempt's record has only the class's bare name."""
    return f"[raised {class_path(type(error))}]"


def _error_of(attempt: Attempt) -> TaskError:
    if paths := _CLASS_LINE.findall(attempt.stdout_tail):
        path = paths[-1].decode(errors="replace")
    elif hasattr(builtins, attempt.error_type):
        path = f"builtins.{attempt.error_type}"
    else:
        path = class_path(JobFailedError)
    has_raised = bool(paths) or b"Traceback (most recent call last):" in attempt.stderr_tail
    return TaskError(exception_class_path=path, traceback=_traceback_of(attempt) if has_raised else attempt.message)


def _traceback_of(attempt: Attempt) -> str:
    _, separator, text = attempt.stderr_tail.decode(errors="replace").rpartition(f"{TRACEBACK_LINE}\n")
    if separator or len(attempt.stderr_tail) != _TAIL_BYTES:
        return text or attempt.message
    # A traceback starts with the causes, so they are cut off first. The message still names them.
    return f"{attempt.message}\n[the start of the traceback is only in the job's log]\n{text}"


def _start_of(attempt: Attempt) -> datetime | None:
    return _project_time(attempt.started_at or attempt.assigned_at)


def _project_time(time: datetime | None) -> datetime | None:
    return time if time is None or settings.USE_TZ else timezone.make_naive(time, timezone.get_default_timezone())
